/** The edits that can be advised, and their trial on a copy of the schema. */
import { Kind } from 'graphql';
import type { ConstDirectiveNode, DefinitionNode, FieldDefinitionNode } from 'graphql';
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import {
  directiveOf,
  directiveText,
  directiveValue,
  locatedAt,
  rightsIn,
  givenValue,
  textsIn,
} from '#server/declarations/type-nodes.ts';
import { memberText, valueText } from '#server/declarations/input-values.ts';
import { fieldsFrom } from '#server/declarations/typed/generated-nodes.ts';

/** An edit of the rules. */
export type Edit =
  /** Adds directives to a field. */
  | { readonly kind: 'protect'; readonly place: string; readonly directives: string }
  /** Puts other paths in the place of a grant. Without any, it removes the grant. */
  | { readonly kind: 'replace'; readonly grant: StatedGrant; readonly paths: readonly string[] }
  /** Gives a grant another condition, in a directive of its own. */
  | {
      readonly kind: 'limit';
      readonly grant: StatedGrant;
      readonly argument: 'where' | 'after';
      readonly condition: string;
    }
  /** Replaces the path of a grant, and removes the `where` of its directive. */
  | { readonly kind: 'inline-where'; readonly grant: StatedGrant; readonly path: string };

/** One path of an `@access` or a `@right`. */
export interface StatedGrant {
  /** The type or field, such as `Club.owner`. */
  readonly place: string;
  /** Such as `update`, or `the right editor`. */
  readonly right: string;
  readonly path: string;
  /** What follows the path in the text of its clause. Set only if the rule has this path twice. */
  readonly conditions?: string;
}

/** States the stored name of something, in place of the names that it states so far. */
export interface NameEdit {
  /** A type, a field such as `Note.author`, or a value of an enum. */
  readonly place: string;
  readonly directive: 'was' | 'association';
  readonly names: Readonly<Record<string, string>>;
}

export function wasEdit(place: string, name: string): NameEdit {
  return { place, directive: 'was', names: { name } };
}

type Directives = readonly ConstDirectiveNode[];
type Fields = readonly FieldDefinitionNode[];
type Editable = Pick<FieldDefinitionNode, 'name' | 'directives' | 'loc'>;

/**
 * Returns a function that reads the whole schema again with some edits. Its result is null if they give an error, or if the trials are used up.
 * `repeatedFor`: the fields of interfaces that the type of an edit gets first. Without them, what it has from an interface stays.
 */
export function boundedTrials<Tried extends Edit | NameEdit>(
  { readEdited }: Pick<SchemaDeclarations, 'readEdited'>,
  trialsMax: number,
  repeatedFor: (edit: Tried) => Fields = () => [],
): (edits: readonly Tried[]) => Declarations | null {
  const tried = new Map<string, Declarations | null>();
  return (edits) => {
    const key = JSON.stringify(edits);
    const withAll = (start: DefinitionNode) =>
      edits.reduce((each, edit) => withEdit(each, edit, repeatedFor(edit)), start);
    if (!tried.has(key) && tried.size < trialsMax) tried.set(key, readEdited(withAll));
    return tried.get(key) ?? null;
  };
}

function withEdit(definition: DefinitionNode, edit: Edit | NameEdit, repeated: Fields): DefinitionNode {
  const [type, member = null] = ('grant' in edit ? edit.grant : edit).place.split('.');
  const changed = <Node extends Editable>(node: Node): Node => ({ ...node, directives: directivesAfter(node, edit) });
  const atMember = <Node extends Editable>(node: Node): Node => (node.name.value === member ? changed(node) : node);
  if (definition.kind === Kind.ENUM_TYPE_DEFINITION || definition.kind === Kind.ENUM_TYPE_EXTENSION)
    return definition.name.value === type
      ? { ...definition, values: (definition.values ?? []).map(atMember) }
      : definition;
  if (!hasFields(definition) || definition.name.value !== type) return definition;
  const isObject = definition.kind === Kind.OBJECT_TYPE_DEFINITION;
  if (member === null && 'names' in edit) return isObject ? changed(definition) : definition;
  const directives = (definition.directives ?? []).flatMap((each) =>
    'grant' in edit && directiveText(each, 'field') === member ? edited(each, edit) : each,
  );
  const fields = [...(definition.fields ?? []), ...(isObject ? repeated : [])];
  return { ...definition, directives, fields: fields.map(atMember) };
}

export function hasFields(definition: DefinitionNode) {
  return (
    definition.kind === Kind.OBJECT_TYPE_DEFINITION ||
    definition.kind === Kind.OBJECT_TYPE_EXTENSION ||
    definition.kind === Kind.INTERFACE_TYPE_DEFINITION ||
    definition.kind === Kind.INTERFACE_TYPE_EXTENSION
  );
}

function directivesAfter(node: Editable, edit: Edit | NameEdit): Directives {
  const { directives = [] } = node;
  if ('grant' in edit) return directives.flatMap((each) => edited(each, edit));
  if ('directives' in edit) return [...directives, ...parseDirectives(edit.directives, node)];
  const written = directiveOf(node, edit.directive);
  const kept = written?.arguments?.filter(({ name }) => name.value === 'onDelete' || name.value === 'properties');
  return [
    ...directives.filter((each) => each !== written),
    ...parseDirectives(namesText(edit, kept?.map(memberText)), node),
  ];
}

/** Such as `@was(name: "title")`. */
export function namesText({ directive, names }: NameEdit, kept: readonly string[] = []): string {
  const stated = Object.entries(names).map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  return `@${directive}(${[...stated, ...kept].join(', ')})`;
}

function edited(directive: ConstDirectiveNode, edit: Exclude<Edit, { kind: 'protect' }>): Directives {
  const { grant } = edit;
  const name = directive.name.value;
  const isNamed = name === 'right' && grant.right === `the right ${directiveText(directive, 'name')}`;
  if (!isNamed && name !== 'access') return [directive];
  const right = isNamed ? 'who' : grant.right;
  const lists = listsOf(directive, grant);
  const paths = lists.get(right);
  if (!paths?.includes(grant.path) || !hasConditionsOf(directive, grant)) return [directive];
  const others = new Map(directive.arguments?.map((each) => [each.name.value, valueText(each.value)]));
  for (const each of rightsIn(directive)) others.delete(each);
  if (edit.kind === 'inline-where') others.delete('where');
  const instead = edit.kind === 'replace' ? edit.paths : edit.kind === 'inline-where' ? [edit.path] : [];
  const left = paths.flatMap((path) => (path === grant.path ? instead : path));
  if (left.length > 0) lists.set(right, left);
  else lists.delete(right);
  const texts = lists.size > 0 ? [writtenDirective(name, lists, others)] : [];
  if (edit.kind === 'limit')
    texts.push(writtenDirective(name, new Map([[right, [grant.path]]]), others.set(edit.argument, edit.condition)));
  return parseDirectives(texts.join(' '), directive);
}

/** The paths of each right. If the grant is one of the three that `write` stands for at a type, these take its place. */
function listsOf(directive: ConstDirectiveNode, grant: StatedGrant): Map<string, readonly string[]> {
  const changes = ['create', 'update', 'delete'];
  const lists = new Map<string, readonly string[]>();
  for (const right of rightsIn(directive)) {
    const value = givenValue(directive, right);
    if (value === undefined) continue;
    const paths = textsIn(value);
    const isSplit = right === 'write' && changes.includes(grant.right) && paths.includes(grant.path);
    for (const each of isSplit ? changes : [right]) lists.set(each, [...(lists.get(each) ?? []), ...paths]);
  }
  return lists;
}

function hasConditionsOf(directive: ConstDirectiveNode, { conditions, right }: StatedGrant): boolean {
  const words = { where: 'where', caller: 'if the caller has', ...(right === 'update' && { after: 'after' }) };
  const texts = Object.entries(words).map(([argument, word]) => {
    const value = directiveValue(directive, argument);
    return value ? ` ${word} ${valueText(value)}` : '';
  });
  return conditions === undefined || conditions === texts.join('');
}

function writtenDirective(
  name: string,
  lists: ReadonlyMap<string, readonly string[]>,
  others: ReadonlyMap<string, string>,
): string {
  const texts = [
    ...[...lists].map(([right, paths]) => `${right}: ${JSON.stringify(paths)}`),
    ...[...others].flatMap(([key, text]) => (key === 'after' && !lists.has('update') ? [] : `${key}: ${text}`)),
  ];
  return `@${name}(${texts.join(', ')})`;
}

/** The directives get the location of `at`, so that they count as the app's. */
function parseDirectives(text: string, at: Pick<DefinitionNode, 'loc'>): Directives {
  return fieldsFrom(`any: Int ${text}`).flatMap((field) => locatedAt(at.loc, field).directives ?? []);
}
