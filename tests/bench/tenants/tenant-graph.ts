import { start, type Graph, type GraphResult } from '#server/embedded/start.ts';
import { operationsMax } from '#server/graph/limits.ts';
import { waitFor } from '#tests/support/wait.ts';
import { association, readMsMax } from '../support/app-graph.ts';
import { withIntentions } from '#tests/support/intentions.ts';
import { schemaOf } from './app-schema.ts';
import type { App } from './draw-app.ts';
import { dateOf, strangersOf, type Tenant, type Thing } from './draw-tenant.ts';

const materializeMsMax = 300_000;
const env = {
  INSTAFACE_RESPONSE_CACHE: '0',
  INSTAFACE_PRELOAD_PERCENT: '100',
  INSTAFACE_CACHE_BYTES_MAX: '1 GiB',
  INSTAFACE_READ_DEADLINE_MS: String(readMsMax),
  INSTAFACE_DATABASE_TIMEOUT_MS: String(readMsMax),
};

export interface Request {
  readonly person: Thing;
  readonly document: string;
  /** They name entities by `ref` at each place that takes an id, behind an `@`. */
  readonly variables: Readonly<Record<string, unknown>>;
}

interface ClusterState {
  readonly cluster: {
    readonly commitIndex: string;
    readonly database: { readonly materializedIndex: string };
    readonly nodes: readonly { readonly cache: { readonly databaseFetches: number } }[];
  };
}

/** A graph in this process that holds some tenants of an app. It fits into its cache, and caches no answers. */
export class TenantGraph implements AsyncDisposable {
  readonly #graph: Graph;
  /** By `ref`. */
  readonly #ids = new Map<string, string>();

  /** `followers` is the number of strangers who follow the celebrity. */
  static async start(app: App, tenants: readonly Tenant[], followers = 0): Promise<TenantGraph> {
    const schema = withIntentions(schemaOf(app), { social: false });
    const graph = new TenantGraph(await start({ schema, social: false, memory: true, env }));
    try {
      const all = [...tenants.flatMap(({ things }) => things), ...strangersOf(tenants, followers)];
      await graph.#write(all.toSorted((one, other) => one.day - other.day));
      await waitFor(
        'the database to have every commit',
        async () => {
          const { commitIndex, database } = await graph.#state();
          return database.materializedIndex === commitIndex;
        },
        materializeMsMax,
      );
      return graph;
    } catch (error) {
      await graph.#graph.stop();
      throw error;
    }
  }

  private constructor(graph: Graph) {
    this.#graph = graph;
  }

  /** Fills in the ids, and returns a function that sends the request. So only the sending is measured. */
  prepare({ person, document, variables }: Request): () => Promise<GraphResult> {
    const withIds = Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, this.#withIds(value)]));
    return () => this.#graph.execute(document, withIds, { subject: person.ref });
  }

  /** The SQL statements that reads have sent so far. An operator asks, because the answers for a person hide such figures. */
  async statements(): Promise<number> {
    return (await this.#state()).nodes.reduce((sum, { cache }) => sum + cache.databaseFetches, 0);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#graph.stop();
  }

  async #state(): Promise<ClusterState['cluster']> {
    const query = '{ cluster { commitIndex database { materializedIndex } nodes { cache { databaseFetches } } } }';
    return (await this.#graph.query<ClusterState>(query)).cluster;
  }

  #withIds(value: unknown): unknown {
    if (typeof value === 'string') return value.startsWith('@') ? this.#ids.get(value.slice(1)) : value;
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((each) => this.#withIds(each));
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.#withIds(each)]));
  }

  /** Writes the things in their order, each in one commit with its associations. */
  async #write(things: readonly Thing[]): Promise<void> {
    const operations: object[] = [];
    const positions = new Map<string, number>();
    const idOf = ({ ref }: Thing): string => this.#ids.get(ref) ?? `#${positions.get(ref)}`;
    const commit = async (): Promise<void> => {
      const { batch } = await this.#graph.mutate<{ batch: { ids: readonly string[] } }>(
        'mutation ($input: BatchInput!) { batch(input: $input) { ids } }',
        { input: { operations: operations.splice(0) } },
      );
      for (const [ref, position] of positions) this.#ids.set(ref, batch.ids[position] ?? '');
      positions.clear();
    };
    for (const thing of things) {
      const { ref, type, properties, links } = thing;
      if (operations.length + links.length >= operationsMax) await commit();
      const createdAt = new Date(dateOf(thing.day));
      positions.set(ref, operations.length);
      operations.push(
        { createEntity: { type, properties: { ref, ...properties }, createdAt } },
        ...links.map(([edge, target]) => association(idOf(thing), edge, idOf(target), createdAt)),
      );
    }
    await commit();
  }
}
