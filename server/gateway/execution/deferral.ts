/**
 * `@defer`: the answer without the deferred fragments comes first, then the fragments. Other fields of the first answer must not change in
 * between, so both parts belong to one log index.
 */
import { GraphQLError, Kind, OperationTypeNode, getDirectiveValues, visit } from 'graphql';
import type {
  DocumentNode,
  ExecutionResult,
  FieldNode,
  FragmentSpreadNode,
  InlineFragmentNode,
  SelectionSetNode,
} from 'graphql';
import * as is from '#consensus/collections/checks.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import { CompiledDocument, type CompiledOperation } from '../documents/compiled-document.ts';
import { fragmentOf } from '../documents/root-fields.ts';
import { documentBytes } from '../memory/estimates.ts';
import { variableValuesOf } from './compiled-inputs.ts';
import type { OperationRequest } from './operation-plan.ts';

/** A result in the format that Apollo Client, Relay and urql read (the draft of incremental delivery of 2022-08-24). */
export interface IncrementalResult extends ExecutionResult {
  readonly hasNext?: boolean;
  readonly incremental?: readonly {
    readonly path: readonly (string | number)[];
    readonly label?: string;
    readonly data: Readonly<Record<string, unknown>> | null;
    readonly errors?: readonly GraphQLError[];
  }[];
}

type Fragment = FragmentSpreadNode | InlineFragmentNode;
/** The deferred fragments, each with its label. */
type Labels = ReadonlyMap<Fragment, string | null>;

/**
 * Answers a query with deferred fragments. Null: the operation is answered in one piece. This is always so for mutations and for the results
 * of subscriptions. `execute` never rejects.
 */
export function answerInParts(
  request: OperationRequest,
  execute: (request: OperationRequest) => MaybePromise<ExecutionResult>,
): AsyncGenerator<IncrementalResult, void, void> | null {
  const { operation } = request;
  if (!operation.document.mayDefer || operation.type !== OperationTypeNode.QUERY) return null;
  const labels = labelsIn(request);
  return labels.size === 0 ? null : incrementalResults(request, labels, execute);
}

/**
 * Yields the answer without the deferred fragments first, then the fragments. They come from a second answer, to the whole query at one log
 * index. If that answer contradicts what was sent first, the deferred part fails with BUSY, so a client never sees data of two log indexes.
 */
async function* incrementalResults(
  request: OperationRequest,
  labels: Labels,
  execute: (request: OperationRequest) => MaybePromise<ExecutionResult>,
): AsyncGenerator<IncrementalResult, void, void> {
  const parts = (answer: unknown): readonly DeferredPart[] => partsIn(request.operation, labels, answer);
  // Random values of the first execution are used again in the second.
  const shared = { ...request, settled: new Map() };
  const begun = await execute({ ...shared, operation: withoutFragments(request.operation, labels) });
  if (begun.data === undefined || begun.data === null) return yield begun;
  yield { ...begun, hasNext: true };
  // The first answer stays in memory, to be compared with the second.
  request.memory?.resize('kept', request.memory.bytesOf('answer'));
  request.memory?.resize('answer', 0);
  const whole = await execute(shared);
  const { data, extensions } = whole;
  const sent = { ...(extensions === undefined ? {} : { extensions }), hasNext: false };
  // The values of root fields that do not read the graph, such as `cluster`, belong to no log index and may differ each time.
  const volatile = new Set(
    request.operation.rootFields.flatMap((field) => (field.readsGraph ? [] : field.responseKey)),
  );
  const isTrueYet = is.record(data) && holds(data, begun.data, volatile);
  const found = isTrueYet ? parts(data).filter((part) => Object.keys(part.data).length > 0) : parts(begun.data);
  if (found.length === 0) return yield sent;
  const errors = newErrors(whole, begun);
  const incremental = isTrueYet
    ? found.map((part) => ({ ...named(part), data: part.data, ...errorsAt(part, errors) }))
    : found.map((part, nth) => ({
        ...named(part),
        data: null,
        ...(nth > 0 ? {} : { errors: errors.length > 0 ? errors : [changed()] }),
      }));
  yield { ...sent, incremental };
}

function named({ path, label }: DeferredPart) {
  return { path, ...(label === null ? {} : { label }) };
}

function errorsAt({ path, data }: DeferredPart, errors: readonly GraphQLError[]) {
  const within = errors.filter(({ path: at = [] }) => {
    const key = at[path.length];
    return path.every((each, position) => at[position] === each) && (key === undefined || Object.hasOwn(data, key));
  });
  return within.length === 0 ? {} : { errors: within };
}

/** The errors of the second answer that the first one did not report. */
function newErrors(
  { errors = [] }: ExecutionResult,
  { errors: before = [] }: ExecutionResult,
): readonly GraphQLError[] {
  const known = new Set(before.map(({ path }) => path?.join('.')));
  return errors.filter(({ path }) => !known.has(path?.join('.')));
}

function changed(): GraphQLError {
  const error = new GraphError('BUSY', 'the graph changed before the deferred part was read; try again');
  return new GraphQLError(error.message, { extensions: { code: error.code } });
}

/** Whether the answer still contains all of `sent`, unchanged. */
function holds(answer: unknown, sent: unknown, except: ReadonlySet<string> = new Set()): boolean {
  if (Array.isArray(sent))
    return (
      Array.isArray(answer) &&
      answer.length === sent.length &&
      sent.every((item, position) => holds(answer[position], item))
    );
  if (!is.record(sent)) return Object.is(answer, sent);
  return is.record(answer) && Object.keys(sent).every((key) => except.has(key) || holds(answer[key], sent[key]));
}

function withoutFragments(operation: CompiledOperation, fragments: Labels): CompiledOperation {
  const { definition, document, firstParts } = operation;
  const name = [...fragments.keys()].map(({ loc }) => loc?.start).join();
  let first = firstParts.get(name);
  if (first === undefined) {
    let copiedBytes = documentBytes.operation + name.length;
    const node: DocumentNode = visit(document.node, {
      enter: (each) => (fragments.has(each as Fragment) ? null : undefined),
      // At most all nodes are copied, but not their locations.
      leave: () => void (copiedBytes += documentBytes.node / 4),
    });
    first = new CompiledDocument(document.schema, node, document.memory).operation(definition.name?.value ?? null);
    if (document.memory.keep(copiedBytes)) firstParts.set(name, first);
  }
  return first;
}

/** There are none if the variables are invalid: the first execution then reports what is wrong. */
function labelsIn({ operation, variableValues }: OperationRequest): Labels {
  const { definition, document } = operation;
  const labels = new Map<Fragment, string | null>();
  const directive = document.schema.getDirective('defer');
  const variables = operation.program.variables(variableValues);
  if (!directive || variables.errors !== undefined) return labels;
  const look = (node: Fragment): void => {
    const given = getDirectiveValues(directive, node, variableValuesOf(variables.coerced)) as Given | undefined;
    if (given?.if === true) labels.set(node, given.label ?? null);
  };
  for (const each of document.node.definitions)
    if (each === definition || each.kind === Kind.FRAGMENT_DEFINITION)
      visit(each, { [Kind.FRAGMENT_SPREAD]: look, [Kind.INLINE_FRAGMENT]: look });
  return labels;
}

interface Given {
  readonly if: boolean | null;
  readonly label?: string | null;
}

interface DeferredPart {
  readonly label: string | null;
  readonly path: readonly (string | number)[];
  /** Empty if the fragment does not apply to the type of this object, or if the answer was made without the deferred fragments. */
  readonly data: Readonly<Record<string, unknown>>;
}

/** Walks through the document and an answer to it in parallel. */
function partsIn(
  { definition, document }: CompiledOperation,
  labels: Labels,
  answer: unknown,
): readonly DeferredPart[] {
  const found: DeferredPart[] = [];
  const visit = (set: SelectionSetNode, value: unknown, path: readonly (string | number)[]): void => {
    if (Array.isArray(value)) {
      for (const [position, item] of value.entries()) visit(set, item, [...path, position]);
      return;
    }
    if (!is.record(value)) return;
    for (const selection of set.selections) {
      if (selection.kind === Kind.FIELD) {
        const key = aliasOrName(selection);
        if (selection.selectionSet !== undefined) visit(selection.selectionSet, value[key], [...path, key]);
        continue;
      }
      const within = setOf(document.node, selection);
      const label = labels.get(selection);
      if (label === undefined) visit(within, value, path);
      else found.push({ label, path, data: selected(document.node, [within], value) as DeferredPart['data'] });
    }
  };
  visit(definition.selectionSet, answer, []);
  return found;
}

/** The part of a value that these selection sets select. The value may hold more. */
function selected(document: DocumentNode, sets: readonly SelectionSetNode[], value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => selected(document, sets, item));
  if (sets.length === 0 || !is.record(value)) return value;
  const asked = new Map<string, SelectionSetNode[]>();
  const collect = ({ selections }: SelectionSetNode): void => {
    for (const selection of selections) {
      if (selection.kind !== Kind.FIELD) {
        collect(setOf(document, selection));
        continue;
      }
      const key = aliasOrName(selection);
      asked.set(key, [...(asked.get(key) ?? []), ...(selection.selectionSet ? [selection.selectionSet] : [])]);
    }
  };
  for (const set of sets) collect(set);
  const found = [...asked].filter(([key]) => Object.hasOwn(value, key));
  // Unlike an assignment, `Object.fromEntries` creates a member of any name, including `__proto__`.
  return Object.fromEntries(found.map(([key, within]) => [key, selected(document, within, value[key])]));
}

function setOf(document: DocumentNode, fragment: Fragment): SelectionSetNode {
  const found = fragment.kind === Kind.INLINE_FRAGMENT ? fragment : fragmentOf(document, fragment.name.value);
  if (found === undefined) throw new Error('a document that is not validated');
  return found.selectionSet;
}

function aliasOrName({ alias, name }: FieldNode): string {
  return (alias ?? name).value;
}
