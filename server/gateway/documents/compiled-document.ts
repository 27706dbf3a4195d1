import { Kind, OperationTypeNode, getOperationAST, visit } from 'graphql';
import type { DocumentNode, GraphQLSchema, OperationDefinitionNode, GraphQLError } from 'graphql';
import { clientRoles, type ClientRole } from '#server/config/config.ts';
import { badRequest } from '../client-errors.ts';
import { compileOperation, type OperationProgram } from '../execution/operation-program.ts';
import type { FieldTraits } from '../resolvers/resolver.ts';
import { responseKeyOf, rootFields } from './root-fields.ts';
import { estimateCost, type CostEstimate } from './operation-cost.ts';
import { documentBytes } from '../memory/estimates.ts';
import { compact, compiledValueBytes, DocumentMemory } from './document-memory.ts';

/** A valid document, with all that is determined once for every request with its text. `DocumentCache` creates and keeps it. */
export class CompiledDocument {
  readonly schema: GraphQLSchema;
  readonly node: DocumentNode;
  /** Whether it contains `@defer` at all. */
  readonly mayDefer: boolean;
  /** The names of all fields that it selects, of whatever type. */
  readonly fieldNames = new Set<string>();
  /** Requests keep a document in memory, also if it is not cached. */
  readonly memory: DocumentMemory;
  readonly #operations = new Map<OperationDefinitionNode, CompiledOperation>();

  /** `memory`: that of the document from which this one is derived. */
  constructor(schema: GraphQLSchema, node: DocumentNode, memory = new DocumentMemory(compact(node))) {
    this.schema = schema;
    this.node = node;
    this.memory = memory;
    let mayDefer = false;
    visit(node, {
      [Kind.DIRECTIVE]: ({ name }) => void (mayDefer ||= name.value === 'defer'),
      [Kind.FIELD]: ({ name }) => void this.fieldNames.add(name.value),
    });
    this.mayDefer = mayDefer;
  }

  get text(): string {
    return this.node.loc?.source.body ?? '';
  }

  /** The operation that a request selects. Throws GraphQLError if there is none. */
  operation(name: string | null): CompiledOperation {
    const definition = getOperationAST(this.node, name);
    if (definition === null || definition === undefined) throw noOperation(name);
    let operation = this.#operations.get(definition);
    if (operation === undefined) {
      operation = new CompiledOperation(this, definition);
      if (this.memory.keep(operation.bytes)) this.#operations.set(definition, operation);
    }
    return operation;
  }
}

interface RootField {
  readonly responseKey: string;
  readonly role: ClientRole;
  readonly readsGraph: boolean;
  readonly isAsync: boolean;
  readonly canBeLive: boolean;
  /** `__typename`, or a field of introspection. */
  readonly isMeta: boolean;
}

export class CompiledOperation {
  readonly document: CompiledDocument;
  readonly definition: OperationDefinitionNode;
  readonly rootFields: readonly RootField[];
  /** The response keys of its async fields. */
  readonly asyncFields: ReadonlySet<string>;
  readonly neededRole: ClientRole;
  /** False if no root field reads the graph. Such an operation needs no read session, so the cluster can be watched whatever has failed. */
  readonly readsGraph: boolean;
  /** The number of objects that the answer may hold. */
  readonly cost: CostEstimate;
  readonly program: OperationProgram;
  /** Its memory before any selection set is compiled. */
  readonly bytes: number;
  /** The operation without its deferred fragments, by the locations of these fragments (`deferral.ts`). */
  readonly firstParts = new Map<string, CompiledOperation>();

  constructor(document: CompiledDocument, definition: OperationDefinitionNode) {
    const { schema, node } = document;
    this.document = document;
    this.definition = definition;
    const fields = schema.getRootType(definition.operation)?.getFields() ?? {};
    const usualRole = definition.operation === OperationTypeNode.MUTATION ? 'write' : 'read';
    this.rootFields = [...rootFields(definition.selectionSet, node)].map((field) => {
      // `executableSchema` has put our resolvers there.
      const { resolve, subscribe = resolve } = fields[field.name.value] ?? {};
      const traits = (subscribe ?? {}) as FieldTraits;
      const { role = usualRole, readsGraph = true, isAsync = false, canBeLive = readsGraph && !isAsync } = traits;
      const isMeta = field.name.value.startsWith('__');
      return { responseKey: responseKeyOf(field), role, readsGraph: readsGraph && !isMeta, isAsync, canBeLive, isMeta };
    });
    this.asyncFields = new Set(this.rootFields.flatMap(({ isAsync, responseKey }) => (isAsync ? responseKey : [])));
    const needs = (role: ClientRole): boolean => this.rootFields.some((field) => field.role === role);
    this.neededRole = clientRoles.findLast(needs) ?? 'read';
    this.readsGraph = this.rootFields.some(({ readsGraph }) => readsGraph);
    this.cost = estimateCost({ schema, document: node, operation: definition });
    this.program = compileOperation(schema, node, definition, document.memory);
    this.bytes =
      documentBytes.operation +
      this.rootFields.length * documentBytes.value +
      compiledValueBytes(definition.variableDefinitions);
  }

  get type(): OperationTypeNode {
    return this.definition.operation;
  }
}

function noOperation(name: string | null): GraphQLError {
  return badRequest(
    name === null
      ? 'The document must contain an operation. If it contains several, choose one with `operationName`.'
      : `The document contains no operation named ${JSON.stringify(name.slice(0, 100))}.`,
  );
}
