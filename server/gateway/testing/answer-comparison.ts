import { isDeepStrictEqual } from 'node:util';
import { getNamedType, type ExecutionResult } from 'graphql';
import type { NodeService } from '#server/cluster/node-service.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { DocumentCache } from '../documents/document-cache.ts';
import { ResponseCache } from '../execution/response-cache.ts';
import { BotControl } from '#server/modules/bot/bot-control.ts';
import { CompiledDocument } from '../documents/compiled-document.ts';
import { OperationExecutor } from '../execution/operation-executor.ts';
import type { OperationRequest } from '../execution/operation-plan.ts';
import { fieldDocuments } from './field-documents.ts';
import { randomSelection } from './random-selection.ts';
import { RandomChanges, type Send } from './random-changes.ts';
import { declarations, noCounters, recordingLog, schema } from './test-gateway.ts';
import { MemoryBudget } from '../memory/memory-budget.ts';

/** Queries for random entities or for the state of the cluster. Two fresh answers to them may differ. */
const unsteady = /\{ (cluster|random\w+)\b/;
const narrowQueriesMax = 60;
const narrowFields = [
  'user(id: $one)',
  'user(handle: "x")',
  'node(id: $one)',
  'association(from: $one, type: "friend", to: $other)',
  'search(text: "x")',
  'mostConnected(first: 2)',
  'users(first: 2)',
];

/**
 * A query for every field of the schema, and random queries with few fields, whose answers change less often. They take the variables of
 * `fieldDocuments`. `draw`: a random whole number below `max`.
 */
function comparedQueries(draw: (max: number) => number): readonly string[] {
  const broad = fieldDocuments(schema).flatMap(({ operation, text }) => (operation === 'query' ? [text] : []));
  const narrow = Array.from({ length: narrowQueriesMax }, () => {
    const call = narrowFields[draw(narrowFields.length)] ?? '';
    const field = schema.getQueryType()?.getFields()[/^\w+/.exec(call)?.[0] ?? ''];
    if (field === undefined) throw new Error(`there is no query ${call}`);
    const text = `{ ${call} { ${randomSelection(schema, getNamedType(field.type), { draw }, 3)} } }`;
    const variables = ['$first: Int = 1', '$one: ID!', '$other: ID!'].filter((each) =>
      text.includes(each.split(':')[0] ?? ''),
    );
    return `query ${variables.length === 0 ? '' : `(${variables.join(', ')})`} ${text}`;
  });
  return [...broad, ...narrow].filter((text) => !unsteady.test(text));
}

/** Changes the graph at random, and compares answers of these nodes after each change. Returns the differences of the first change that has any. */
export async function compareWhileChanging(
  nodes: readonly AnswerComparison[],
  options: {
    /** A whole number below `max`. */
    readonly draw: (max: number) => number;
    readonly changes: number;
    readonly queriesPerChange: number;
  },
): Promise<readonly string[]> {
  const { draw, changes, queriesPerChange } = options;
  const graph = new RandomChanges(draw);
  const queries = comparedQueries(draw);
  const differences: string[] = [];
  for (let change = 0; change < changes && differences.length === 0; change++) {
    await graph.next(nodes[draw(nodes.length)]?.send ?? refuse);
    for (let query = 0; query < queriesPerChange; query++) {
      const text = queries[draw(queries.length)] ?? '';
      const variables = { one: graph.users[draw(2)], other: graph.users[draw(2)], present: graph.users[0] };
      const named = Object.entries(variables).filter(([name]) => text.includes(`$${name}`));
      for (const node of nodes) {
        const difference = await node.difference(text, Object.fromEntries(named), graph.commit);
        if (difference !== null) differences.push(difference);
      }
    }
  }
  return differences;
}

function refuse(): never {
  throw new Error('there is no node to write to');
}

/** Whole numbers from a seed, by the generator mulberry32. */
export function drawer(seed: number): (max: number) => number {
  let state = seed;
  return (max) => {
    state = (state + 0x6d2b_79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * max);
  };
}

/** Asks one node the same query twice: once with its response cache, once without. */
export class AnswerComparison {
  readonly #cached: OperationExecutor;
  readonly #fresh: OperationExecutor;
  readonly #documents = new DocumentCache({ schema, depthMax: 16 });
  /** How many of the compared answers were cached. */
  again = 0;

  constructor(service: NodeService, responseCache: ResponseCache) {
    const options = { service, declarations, moduleServices: [new BotControl()] };
    const more = { costMax: 1e12, log: recordingLog(), counters: noCounters };
    this.#cached = new OperationExecutor({ budget: new MemoryBudget(Infinity), ...options, ...more, responseCache });
    this.#fresh = new OperationExecutor({
      budget: new MemoryBudget(Infinity),
      ...options,
      ...more,
      responseCache: new ResponseCache(0),
    });
  }

  /** How the answers differ. Null if they are equal, or belong to different log indexes. */
  async difference(
    text: string,
    variableValues: Readonly<Record<string, unknown>>,
    atLeast: LogIndex,
  ): Promise<string | null> {
    const request = this.#request(text, variableValues, atLeast);
    // As JSON, the answer may consist of cached parts.
    const cached = await this.#cached.execute({ ...request, asText: true });
    const fresh = await this.#fresh.execute(request);
    const [before, now] = [cached, fresh].map(reportOf);
    if (before?.index !== now?.index) return null;
    if (before?.runs === 0) this.again += 1;
    const [one = '', other = ''] = [cached, fresh].map(({ data, errors }) =>
      JSON.stringify({ data, errors: errors?.map(({ message }) => message) }),
    );
    if (one === other || isDeepStrictEqual(JSON.parse(one), JSON.parse(other))) return null;
    return `${text} ${JSON.stringify(variableValues)} at ${now?.index}: ${one} instead of ${other}`;
  }

  /** Sends a mutation to the node. */
  readonly send: Send = async (text, variableValues) => {
    const { data } = await this.#fresh.execute(this.#request(text, variableValues, 0 as LogIndex));
    return (Object.values(data ?? {})[0] ?? null) as Awaited<ReturnType<Send>>;
  };

  #request(text: string, variableValues: Readonly<Record<string, unknown>>, atLeast: LogIndex): OperationRequest {
    const document = this.#documents.compile(text);
    if (!(document instanceof CompiledDocument)) throw document[0];
    const { signal } = new AbortController();
    const operation = document.operation(null);
    return { client: 'tester', role: 'operate', requestId: 'r1', signal, operation, variableValues, atLeast };
  }
}

function reportOf({ extensions }: ExecutionResult): { readonly index: string; readonly runs: number } | undefined {
  return extensions?.['instaface'] as { readonly index: string; readonly runs: number } | undefined;
}
