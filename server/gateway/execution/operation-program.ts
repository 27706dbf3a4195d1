/**
 * An operation compiled once. For each selection set, a program holds the steps of its fields, with arguments, response names and the
 * completion of their types prepared in advance. So it answers from memory in a fraction of the time that graphql-js takes, and with the
 * same result, errors included. A selection set is compiled for an object type when the first object of that type is read.
 */
import {
  getDirectiveValues,
  getNamedType,
  GraphQLError,
  GraphQLIncludeDirective,
  GraphQLInt,
  GraphQLSkipDirective,
  isAbstractType,
  isCompositeType,
  isLeafType,
  isListType,
  isNonNullType,
  isSpecifiedScalarType,
  isUnionType,
  Kind,
  SchemaMetaFieldDef,
  TypeMetaFieldDef,
  visit,
  type DocumentNode,
  type FieldNode,
  type GraphQLAbstractType,
  type GraphQLField,
  type GraphQLLeafType,
  type GraphQLObjectType,
  type GraphQLOutputType,
  type GraphQLSchema,
  type OperationDefinitionNode,
  type SelectionNode,
  type SelectionSetNode,
} from 'graphql';
import type { Entity, JsonValue } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { inputBytes, inputBytesMax } from '#server/graph/input-size.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { repeatedVariables } from '../documents/input-limits.ts';
import { isPromise, withEnd, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { compiledValueBytes, type DocumentMemory } from '../documents/document-memory.ts';
import { documentBytes } from '../memory/estimates.ts';
import { fragmentOf } from '../documents/root-fields.ts';
import type { FieldInfo, Resolver } from '../resolvers/resolver.ts';
import {
  compileArguments,
  compileVariables,
  variableValuesOf,
  type Inputs,
  type Variables,
} from './compiled-inputs.ts';
import { nulled, objectsPerClockReading, ProgramRun } from './program-run.ts';
import type { CachedParts, Complete, FieldArguments, ProgramResult, Readable, RunParts, Slot } from './program-run.ts';

export interface OperationProgram {
  /** Checks their size before anything else. */
  variables(values: ProgramInput['variableValues']): Variables;
  /** Returns errors if the variables are invalid. */
  start(input: ProgramInput): StartedProgram | readonly GraphQLError[];
}

export interface ProgramInput {
  readonly rootValue: unknown;
  readonly context: OperationContext;
  readonly variableValues: Readonly<Record<string, unknown>> | null | undefined;
  readonly parts: CachedParts | null;
}

interface Step extends Readable, Slot {
  readonly responseName: string;
  /** How long reading it may take, in objects (`ProgramRun.isLate`). 0: it is never postponed. */
  readonly weight: number;
}

/** The fields that are selected on the objects of one type. */
interface Selected {
  readonly steps: readonly Step[];
  /** The memory that one object takes in the answer, without its values. */
  readonly bytes: number;
  /** An assignment to `__proto__` creates a member only on an object without a prototype. V8 is slower with these. */
  readonly hasProto: boolean;
}

const objectBytes = 32;
const fieldBytes = 32;
const itemBytes = 16;
const uncountedArgumentBytesMax = 1_024;

/** The document must be valid. `memory`: that of the document, which counts what is compiled. */
export function compileOperation(
  schema: GraphQLSchema,
  document: DocumentNode,
  operation: OperationDefinitionNode,
  memory: Pick<DocumentMemory, 'keep'> = { keep: () => true },
): OperationProgram {
  const readVariables = compileVariables(schema, operation.variableDefinitions ?? [], repeatedVariables(document));
  const conditions = conditionsIn(document);
  /** They differ in what `@skip` and `@include` leave out. */
  const variants = new Map<string, Selected>();
  const keep = (bytes: number): boolean => {
    const isKept = memory.keep(bytes);
    if (!isKept) variants.clear();
    return isKept;
  };
  const selectedBy = (variables: Inputs, context: OperationContext): Selected => {
    const variant =
      conditions.length === 0 ? '' : conditions.map((name) => (variables[name] === true ? 1 : 0)).join('');
    let selected = variants.get(variant);
    if (selected !== undefined) return selected;
    const root = schema.getRootType(operation.operation);
    if (!root) throw new GraphQLError(`The schema has no ${operation.operation}.`, { nodes: operation });
    // The compiler outlives the request, so it gets no other variables.
    const deciding = Object.fromEntries(conditions.map((name) => [name, variables[name]]));
    const compiler = new Compiler({ schema, document, variables: deciding, keep });
    selected = compiler.select(root, [operation.selectionSet], context);
    if (keep(documentBytes.operation + conditions.length * documentBytes.value)) variants.set(variant, selected);
    return selected;
  };
  return {
    variables: (values) => readVariables(values ?? nothing),
    start: ({ rootValue, variableValues, context, parts }) => {
      const { coerced: variables, errors } = readVariables(variableValues ?? nothing);
      if (errors !== undefined) return errors;
      return new StartedProgram(selectedBy(variables, context), rootValue ?? nothing, {
        context,
        variables,
        args: [],
        parts,
      });
    },
  };
}

const noVariables = variableValuesOf({});

/** The variables on which `@skip` and `@include` depend. */
const conditionsIn = oncePer((document: DocumentNode): readonly string[] => {
  const names = new Set<string>();
  visit(document, {
    [Kind.DIRECTIVE]: ({ name, arguments: given = [] }) => {
      if (name.value !== 'skip' && name.value !== 'include') return;
      for (const { value } of given) if (value.kind === Kind.VARIABLE) names.add(value.name.value);
    },
  });
  return [...names];
});

let lastSelection = 0;

/** Numbers the selection sets whose parts are cached. */
export function newSelection(): number {
  return ++lastSelection;
}

/** Parts are not cached if the JSON of their variables is longer. */
const partVariablesLengthMax = 128;
/** For how many sets of values a selection set remembers its number. */
const partVariantsMax = 16;

/** A selection set has one number for each set of values of these variables. Null: its parts are not cached. */
function selectionsBy(names: readonly string[], keep: Keep): (variables: Inputs) => number | null {
  if (names.length === 0) {
    const selection = newSelection();
    return () => selection;
  }
  const selections = new Map<string, number | null>();
  keep(documentBytes.field + names.length * documentBytes.value);
  let paidFor = 0;
  return oncePer((variables: Inputs) => {
    const text = JSON.stringify(Object.fromEntries(names.map((name) => [name, variables[name]])));
    if (text.length > partVariablesLengthMax) return null;
    const known = selections.get(text);
    if (known === undefined && selections.size === partVariantsMax) selections.clear();
    if (known === undefined && selections.size === paidFor) {
      if (!keep(documentBytes.value)) return null;
      paidFor += 1;
    }
    // Values that differ in each request, such as the id of the client, get no number.
    const selection = known === undefined ? null : (known ?? newSelection());
    selections.set(text, selection);
    return selection;
  });
}

const nothing = {};

/** A program with its variables. */
export class StartedProgram {
  readonly #selected: Selected;
  readonly #source: unknown;
  readonly #parts: RunParts;
  /** The present run, if there is one. A run that ends early leaves postponed fields, for which no fill may wait. */
  #run: ProgramRun | null = null;

  constructor(selected: Selected, source: unknown, parts: RunParts) {
    this.#selected = selected;
    this.#source = source;
    this.#parts = parts;
  }

  /** Executes the root fields of a mutation, one after the other. `run` reads their results. Never rejects. */
  async act(): Promise<void> {
    const run = new ProgramRun(this.#parts);
    for (const { read, isRequired } of this.#selected.steps) {
      try {
        await read(this.#source, run);
      } catch {
        // `run` gets the same failure again, and reports it at its path.
        if (isRequired) return;
      }
    }
  }

  /** Executes these root fields of a query, all at once. `run` reads their results and failures. */
  async actTogether(responseNames: ReadonlySet<string>): Promise<void> {
    const run = new ProgramRun(this.#parts);
    const steps = this.#selected.steps.filter(({ responseName }) => responseNames.has(responseName));
    await Promise.allSettled(steps.map(async ({ read }) => read(this.#source, run)));
  }

  /** Throws or rejects with `oversized` or `noMemory` if the answer would be too large. `onLate`: called if the run goes on in later macrotasks. */
  run(onLate?: () => void): MaybePromise<ProgramResult> {
    const run = (this.#run = new ProgramRun(this.#parts, onLate));
    return withEnd(
      () => run.result(this.#answer(run)),
      () => (this.#run = null),
    );
  }

  /** The data of the answer. Null if a field has failed that must not be null. */
  #answer(run: ProgramRun): ProgramResult['data'] {
    try {
      return answerOf(this.#selected, this.#source, run);
    } catch (error) {
      if (error === nulled) return null;
      throw error;
    }
  }

  /** Whether the run waits for a time slice, in which it may find more that is missing. */
  get isFindingMore(): boolean {
    return this.#run?.hasWork ?? false;
  }

  /** The field for which the run looks something up now. */
  get askingField(): FieldNode | undefined {
    return this.#run?.askingField;
  }
}

function measured(values: Inputs, info: FieldInfo): FieldArguments {
  return { values, info, bytes: inputBytes(values) };
}

function answerOf(selected: Selected, source: unknown, run: ProgramRun): Readonly<Record<string, unknown>> {
  const { steps, bytes, hasProto } = selected;
  const answer = (hasProto ? Object.create(null) : {}) as Record<string, unknown>;
  const { unfinished } = run;
  run.addBytes(bytes);
  // A closure in this loop would take memory for every field.
  for (const step of steps) {
    const { responseName: key, weight } = step;
    const before = unfinished.length;
    let hasFailed = false;
    try {
      if (weight > 0 && run.isLate(weight))
        answer[key] = run.postpone({ slot: step, holder: answer, key }, run.read.bind(run, step, source));
      else {
        const value = run.read(step, source);
        answer[key] = isPromise(value)
          ? run.wait({ slot: step, holder: answer, key }, value)
          : step.complete(value, run);
      }
    } catch (error) {
      answer[key] = run.fail(error, step.nodes);
      hasFailed = true;
    }
    if (unfinished.length > before) run.locate(before, [key], Number(step.isRequired));
    if (hasFailed && step.isRequired) throw nulled;
  }
  return answer;
}

/** Counts memory that stays with the document. False: the document is full. */
type Keep = DocumentMemory['keep'];

interface CompilerOptions {
  readonly schema: GraphQLSchema;
  readonly document: DocumentNode;
  /** Those of `@skip` and `@include`. */
  readonly variables: Inputs;
  readonly keep: Keep;
}

class Compiler {
  readonly #schema: GraphQLSchema;
  readonly #document: DocumentNode;
  readonly #variables: Inputs;
  readonly #keep: Keep;
  /** By type and selection sets. Without it, an interface within an interface would be compiled for each pair of types. */
  readonly #objects = new Map<string, Selected>();
  readonly #numbers = new Map<SelectionSetNode, number>();
  #slots = 0;

  constructor({ schema, document, variables, keep }: CompilerOptions) {
    this.#schema = schema;
    this.#document = document;
    this.#variables = variables;
    this.#keep = keep;
  }

  /** The operation that needs the selection pays for it until it ends. Throws `noMemory`. */
  select(type: GraphQLObjectType, selectionSets: readonly SelectionSetNode[], context: OperationContext): Selected {
    const fields = new Map<string, FieldNode[]>();
    for (const selectionSet of selectionSets) this.#collect(type, selectionSet, fields);
    let compiledBytes = documentBytes.selection;
    for (const nodes of fields.values())
      compiledBytes += documentBytes.field + nodes.length * itemBytes + compiledValueBytes(nodes[0]?.arguments);
    context.run.memory?.addLoaded(compiledBytes);
    this.#keep(compiledBytes);
    const steps = [...fields].flatMap(([responseName, nodes]) => this.#step(type, responseName, nodes) ?? []);
    // The names count as well, since they are written for each object.
    const bytes = steps.reduce((sum, { responseName }) => sum + fieldBytes + responseName.length, objectBytes);
    return { steps, bytes, hasProto: fields.has('__proto__') };
  }

  /** Collects the fields that are selected on an object of this type, in the order of the answer. */
  #collect(type: GraphQLObjectType, { selections }: SelectionSetNode, fields: Map<string, FieldNode[]>): void {
    for (const selection of selections) {
      if (!this.#isIncluded(selection)) continue;
      if (selection.kind === Kind.FIELD) {
        const responseName = selection.alias?.value ?? selection.name.value;
        fields.getOrInsert(responseName, []).push(selection);
        continue;
      }
      const fragment =
        selection.kind === Kind.INLINE_FRAGMENT ? selection : fragmentOf(this.#document, selection.name.value);
      const condition = fragment?.typeCondition?.name.value ?? type.name;
      if (fragment !== undefined && this.#isOf(type, condition)) this.#collect(type, fragment.selectionSet, fields);
    }
  }

  #isIncluded(selection: SelectionNode): boolean {
    if (!selection.directives?.length) return true;
    const skip = getDirectiveValues(GraphQLSkipDirective, selection, variableValuesOf(this.#variables));
    const include = getDirectiveValues(GraphQLIncludeDirective, selection, variableValuesOf(this.#variables));
    return skip?.['if'] !== true && include?.['if'] !== false;
  }

  #isOf(type: GraphQLObjectType, condition: string): boolean {
    if (condition === type.name) return true;
    const wanted = this.#schema.getType(condition);
    return isAbstractType(wanted) && this.#schema.isSubType(wanted, type);
  }

  #step(type: GraphQLObjectType, responseName: string, nodes: readonly FieldNode[]): Step | null {
    const node = nodes[0];
    const name = node?.name.value ?? '';
    if (name === '__typename') {
      const read = (): string => type.name;
      return { responseName, nodes, read, complete: (value) => value, isRequired: true, weight: 0 };
    }
    const field = this.#fieldOf(type, name);
    if (node === undefined || field === undefined) return null;
    const selectionSets = nodes.flatMap(({ selectionSet }) => selectionSet ?? []);
    const site = { type, name, nodes };
    const complete = this.#complete(field.type, selectionSets, site);
    // Of an edge, only its node is the same in other lists.
    const isOfEdge = name === 'node' && type !== this.#schema.getQueryType();
    return {
      responseName,
      nodes,
      read: this.#read(field, node, responseName),
      complete: isOfEdge ? this.#item(field.type, selectionSets, complete) : complete,
      isRequired: isNonNullType(field.type),
      // Conditions, and the counts and lists that follow from them, may take milliseconds.
      weight:
        field.args.length > 0 || name === 'totalCount' ? objectsPerClockReading : Math.min(1, selectionSets.length),
    };
  }

  #fieldOf(type: GraphQLObjectType, name: string): GraphQLField<unknown, unknown> | undefined {
    if (type === this.#schema.getQueryType()) {
      if (name === SchemaMetaFieldDef.name) return SchemaMetaFieldDef;
      if (name === TypeMetaFieldDef.name) return TypeMetaFieldDef;
    }
    return type.getFields()[name];
  }

  #read(field: GraphQLField<unknown, unknown>, node: FieldNode, key: string): Step['read'] {
    const { name } = field;
    const path = { prev: undefined, key, typename: undefined };
    const info: FieldInfo = {
      schema: this.#schema,
      path,
      fieldNodes: [node],
      variableValues: noVariables,
      keep: this.#keep,
    };
    const resolve = field.resolve as Resolver | undefined;
    if (resolve === undefined) return (source, { context }) => memberOf(source, name, context);
    if (field.args.length === 0) return (source, { context }) => resolve(source, nothing, context, info);
    const readArguments = compileArguments(field, node);
    // The mutations of a document run one after the other, and must tell of their commits.
    const isCounted = field !== this.#schema.getMutationType()?.getFields()[name];
    const resolveWith = (given: FieldArguments, source: unknown, run: ProgramRun): unknown => {
      if (isCounted && given.bytes > uncountedArgumentBytesMax) run.addArguments(given);
      if (given.bytes <= inputBytesMax) return resolve(source, given.values, run.context, given.info);
      throw new GraphError('TOO_LARGE', `the arguments of ${name} take more than ${inputBytesMax} bytes`);
    };
    if (!(node.arguments ?? []).some(({ value }) => holdsVariable(value))) {
      // All operations get the same object. It is frozen, which tells a resolver that it may keep what follows from it.
      let given: FieldArguments | undefined;
      return (source, run) =>
        resolveWith((given ??= measured(Object.freeze(readArguments(nothing)), info)), source, run);
    }
    const slot = this.#slots++;
    return (source, run) => {
      const { args, variables } = run;
      const given = (args[slot] ??= measured(readArguments(variables), {
        ...info,
        variableValues: variableValuesOf(variables),
      }));
      return resolveWith(given, source, run);
    };
  }

  #complete(stated: GraphQLOutputType, selectionSets: readonly SelectionSetNode[], site: FieldSite): Complete {
    const type = isNonNullType(stated) ? stated.ofType : stated;
    const absent: Absent = (value) => {
      if (value instanceof Error) throw value;
      if (type === stated) return null;
      throw new Error(`Cannot return null for non-nullable field ${site.type.name}.${site.name}.`);
    };
    if (isLeafType(type)) return leaf(type, absent);
    if (isListType(type)) {
      const item = this.#item(type.ofType, selectionSets, this.#complete(type.ofType, selectionSets, site));
      const slot = { complete: item, isRequired: isNonNullType(type.ofType), nodes: site.nodes };
      const complete = listCompleter(slot, Math.min(1, selectionSets.length));
      return (value, run) => (isAbsent(value) ? absent(value) : complete(value, run));
    }
    if (isAbstractType(type)) {
      const selectedOf = this.#abstract(type, selectionSets);
      return (value, run) => (isAbsent(value) ? absent(value) : answerOf(selectedOf(value, run), value, run));
    }
    let selected: Selected | undefined;
    return (value, run) =>
      isAbsent(value) ? absent(value) : answerOf((selected ??= this.#object(type, selectionSets, run)), value, run);
  }

  /** Entities with lists of their own are parts of many answers (`answer-parts.ts`). */
  #item(type: GraphQLOutputType, selectionSets: readonly SelectionSetNode[], complete: Complete): Complete {
    const named = getNamedType(type);
    const isEntity = isCompositeType(named) && !isUnionType(named) && named.getFields()['version'] !== undefined;
    const variables = isEntity ? this.#variablesOfPart(selectionSets) : null;
    if (variables === null) return complete;
    const selectionOf = selectionsBy(variables, this.#keep);
    return (value, run) => {
      if (run.parts === null || typeof (value as Partial<Entity> | null)?.id !== 'number') return complete(value, run);
      const selection = selectionOf(run.variables);
      return selection === null ? complete(value, run) : run.parts.complete(selection, value as Entity, run, complete);
    };
  }

  /** The names of the variables in the selection sets. Null: they select no object. */
  #variablesOfPart(selectionSets: readonly SelectionSetNode[]): readonly string[] | null {
    const sets = [...selectionSets];
    let hasLists = false;
    const variables = new Set<string>();
    const seen = new Set<string>();
    for (const set of sets)
      visit(set, {
        [Kind.FIELD]: ({ selectionSet }) => void (hasLists ||= selectionSet !== undefined),
        [Kind.VARIABLE]: ({ name }) => void variables.add(name.value),
        [Kind.FRAGMENT_SPREAD]: ({ name: { value: name } }) => {
          const fragment = seen.has(name) ? undefined : fragmentOf(this.#document, name);
          seen.add(name);
          if (fragment !== undefined) sets.push(fragment.selectionSet);
        },
      });
    return hasLists ? [...variables] : null;
  }

  #object(type: GraphQLObjectType, selectionSets: readonly SelectionSetNode[], run: ProgramRun): Selected {
    const name = `${type.name} ${selectionSets.map((set) => this.#numberOf(set)).join()}`;
    let selected = this.#objects.get(name);
    if (selected === undefined) this.#objects.set(name, (selected = this.select(type, selectionSets, run.context)));
    return selected;
  }

  #numberOf(set: SelectionSetNode): number {
    return this.#numbers.getOrInsert(set, this.#numbers.size);
  }

  #abstract(type: GraphQLAbstractType, selectionSets: readonly SelectionSetNode[]) {
    const objects = new Map<unknown, Selected>();
    // Those of `executableSchema` read only the value.
    const resolveType = type.resolveType as ((value: unknown) => unknown) | undefined;
    return (value: unknown, run: ProgramRun): Selected => {
      const name = resolveType?.(value);
      let selected = objects.get(name);
      if (selected === undefined) {
        const possible = this.#schema.getPossibleTypes(type).find((each) => each.name === name);
        if (possible === undefined) throw new Error(`a value of ${type.name} has none of its types`);
        objects.set(name, (selected = this.#object(possible, selectionSets, run)));
      }
      return selected;
    };
  }
}

/** The field that a value belongs to. */
interface FieldSite {
  readonly type: GraphQLObjectType;
  readonly name: string;
  readonly nodes: readonly FieldNode[];
}

function memberOf(source: unknown, name: string, context: OperationContext): unknown {
  const value = (source as Readonly<Record<string, unknown>>)[name];
  return typeof value === 'function'
    ? (value as (...given: unknown[]) => unknown).call(source, nothing, context)
    : value;
}

function holdsVariable(value: NonNullable<FieldNode['arguments']>[number]['value']): boolean {
  switch (value.kind) {
    case Kind.VARIABLE:
      return true;
    case Kind.LIST:
      return value.values.some(holdsVariable);
    case Kind.OBJECT:
      return value.fields.some((field) => holdsVariable(field.value));
    default:
      return false;
  }
}

/** Completes null or an error. It throws unless the answer is null. */
type Absent = (value: unknown) => null;

function isAbsent(value: unknown): boolean {
  return value === null || value === undefined || value instanceof Error;
}

/** `weight`: that of an item, as of a `Step`. */
function listCompleter(slot: Slot, weight: number): Complete {
  const { complete, isRequired, nodes } = slot;
  return (list, run) => {
    const items: unknown[] = [];
    const { unfinished } = run;
    const values = list as readonly unknown[];
    // Objects count themselves.
    if (weight === 0) run.addBytes(values.length * itemBytes);
    for (const value of values) {
      const before = unfinished.length;
      const key = items.length;
      let hasFailed = false;
      try {
        if (isPromise(value)) items.push(run.wait({ slot, holder: items, key }, value));
        else if (weight > 0 && run.isLate(weight))
          items.push(run.postpone({ slot, holder: items, key }, constant(value)));
        else items.push(complete(value, run));
      } catch (error) {
        items.push(run.fail(error, nodes));
        hasFailed = true;
      }
      if (unfinished.length > before) run.locate(before, [key], Number(isRequired));
      if (hasFailed && isRequired) throw nulled;
    }
    return items;
  };
}

function constant(value: unknown): () => unknown {
  return () => value;
}

function leaf(type: GraphQLLeafType, absent: Absent): Complete {
  const serialize: Complete = (value, run) => {
    if (isAbsent(value)) return absent(value);
    const written: unknown = type.coerceOutputValue(value);
    if (written === null || written === undefined) throw new Error(`${type.name} cannot hold ${String(value)}`);
    if (typeof written === 'string') run.addText(written);
    if (typeof written !== 'object') return written;
    // The schema's scalars write nothing but JSON.
    run.addJson(written as JsonValue);
    // The value may belong to the cache.
    return run.context.ownsData ? JSON.parse(JSON.stringify(written)) : written;
  };
  if (type === GraphQLInt)
    return (value, run) => (typeof value === 'number' && (value | 0) === value ? value : serialize(value, run));
  const isText = isSpecifiedScalarType(type) && ['String', 'ID'].includes(type.name);
  // Nearly every leaf is a string, which needs no conversion.
  if (!isText) return serialize;
  return (value, run) => {
    if (typeof value !== 'string') return serialize(value, run);
    // Short texts are within the bytes of their field, so that most texts cost nothing here.
    if (value.length > fieldBytes) run.addText(value);
    return value;
  };
}
