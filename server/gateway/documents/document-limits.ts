/**
 * Limits on a document. They are checked before validation, whose time grows with the square of the document's size. Fragments are counted
 * wherever they are spread, so that a few lines cannot stand for millions of fields.
 */
import {
  GraphQLError,
  Kind,
  OperationTypeNode,
  type DocumentNode,
  type FragmentDefinitionNode,
  type SelectionSetNode,
} from 'graphql';

/** Tokens of a document. The input of a large batch belongs in variables. */
export const documentTokensMax = 10_000;
/** Comments do not count as tokens, but the parser makes an object for each. */
export const documentLinesMax = 50_000;
/** Fields of a document, counted where fragments are spread. */
export const documentFieldsMax = 2_000;
/** Fields in one selection set, and aliases in a document. With either, a client could repeat one field as often as it likes. */
export const documentBreadthMax = 500;
export const documentAliasesMax = 500;
/** The longest alias. It is written for each object of the answer, and for each error below it. */
export const aliasCharactersMax = 1_000;
/** Mutations in a document. They run one after the other. */
export const mutationsPerDocumentMax = 100;

interface Size {
  readonly fields: number;
  readonly depth: number;
  readonly aliases: number;
  /** Characters of the longest alias. */
  readonly longestAlias: number;
  /** Fields of the outermost selection set. */
  readonly outermost: number;
  /** Fields of the largest selection set. */
  readonly breadth: number;
}

/** The errors of a document that is too large. There are none if it may be validated. */
export function documentLimitErrors(document: DocumentNode, depthMax: number): readonly GraphQLError[] {
  const fragments = new Map<string, FragmentDefinitionNode>();
  for (const definition of document.definitions)
    if (definition.kind === Kind.FRAGMENT_DEFINITION) fragments.set(definition.name.value, definition);
  const sizes = new Map<string, Size>();
  let fields = 0;
  let aliases = 0;
  for (const definition of document.definitions) {
    if (definition.kind !== Kind.OPERATION_DEFINITION && definition.kind !== Kind.FRAGMENT_DEFINITION) continue;
    const size = sizeOf(definition.selectionSet, fragments, sizes);
    fields += size.fields;
    if (fields > documentFieldsMax)
      return [limitExceeded(`The document selects more than ${documentFieldsMax} fields.`)];
    if (size.depth > depthMax)
      return [limitExceeded(`The document is ${size.depth} fields deep; at most ${depthMax} are allowed.`)];
    aliases += size.aliases;
    if (aliases > documentAliasesMax)
      return [limitExceeded(`The document holds more than ${documentAliasesMax} aliases.`)];
    if (size.longestAlias > aliasCharactersMax)
      return [limitExceeded(`The document holds an alias of more than ${aliasCharactersMax} characters.`)];
    if (size.breadth > documentBreadthMax)
      return [limitExceeded(`The document selects more than ${documentBreadthMax} fields side by side.`)];
    const isMutation =
      definition.kind === Kind.OPERATION_DEFINITION && definition.operation === OperationTypeNode.MUTATION;
    if (isMutation && size.outermost > mutationsPerDocumentMax)
      return [
        limitExceeded(`The document holds more than ${mutationsPerDocumentMax} mutations; \`batch\` takes more.`),
      ];
  }
  return [];
}

function sizeOf(
  selectionSet: SelectionSetNode,
  fragments: ReadonlyMap<string, FragmentDefinitionNode>,
  sizes: Map<string, Size>,
): Size {
  const size = { ...nothing };
  for (const selection of selectionSet.selections) {
    const isField = selection.kind === Kind.FIELD;
    const inner =
      selection.kind === Kind.FRAGMENT_SPREAD
        ? fragmentSize(selection.name.value, fragments, sizes)
        : selection.selectionSet === undefined
          ? nothing
          : sizeOf(selection.selectionSet, fragments, sizes);
    const alias = isField ? selection.alias?.value.length : undefined;
    size.fields += inner.fields + Number(isField);
    size.depth = Math.max(size.depth, inner.depth + Number(isField));
    size.aliases += inner.aliases + Number(alias !== undefined);
    size.longestAlias = Math.max(size.longestAlias, inner.longestAlias, alias ?? 0);
    size.outermost += isField ? 1 : inner.outermost;
    size.breadth = Math.max(size.breadth, inner.breadth);
  }
  return { ...size, breadth: Math.max(size.breadth, size.outermost) };
}

const nothing = { fields: 0, depth: 0, aliases: 0, longestAlias: 0, outermost: 0, breadth: 0 };

/** Measures each fragment once. A fragment that contains itself counts as empty there; validation rejects it later. */
function fragmentSize(
  name: string,
  fragments: ReadonlyMap<string, FragmentDefinitionNode>,
  sizes: Map<string, Size>,
): Size {
  const known = sizes.get(name);
  if (known !== undefined) return known;
  const fragment = fragments.get(name);
  if (fragment === undefined) return nothing;
  sizes.set(name, nothing);
  const size = sizeOf(fragment.selectionSet, fragments, sizes);
  sizes.set(name, size);
  return size;
}

export function limitExceeded(message: string, details: object = {}): GraphQLError {
  const http = { status: 400, spec: true };
  return new GraphQLError(message, { extensions: { code: 'LIMIT_EXCEEDED', ...details, http } });
}
