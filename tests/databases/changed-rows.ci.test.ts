// Goal: writing only what an update changes leaves the same tables as writing all rows of its entity again. Method: two
// databases get the same random log, under a schema that changes between claims. Only one also gets each entity as it was before.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity, JsonValue } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { textType } from '#server/graph/long-texts.ts';
import type { AppliedEntry, Effect } from '#server/graph/payload/log-payload.ts';
import { entityTimes, indexedProperties, sortForm, valueForm } from '#server/graph/query/property-indexes.ts';
import { searchedTypes } from '#server/graph/query/word-search.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import type { Engine } from '#server/store/engine.ts';
import type { Migration } from '#server/store/migrations.ts';
import { engineAt } from '#server/store/open-store.ts';
import { presentTables } from '#server/store/tables.ts';
import { partsOfEntry } from '#server/store/write-in-parts.ts';
import { entryWith } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore, withStore } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';

const seed = Number(process.env['STORE_SEED'] ?? Date.now() % 2 ** 31);
console.log(`STORE_SEED=${seed}`);

const types = ['Issue', 'Note'];
const plain = { kind: 'String', list: false, required: false, defaultValue: undefined, isIndexed: true };
const title = { ...plain, name: 'title', isSearched: true };
const status = { ...plain, name: 'status', values: ['OPEN', 'DONE'] };
const size = { ...plain, name: 'size', kind: 'Int' };
const body = { ...plain, name: 'body', isIndexed: false, isSearched: true, constraint: { maxLength: 100_000 } };

function schemaOf(...ofTypes: readonly (readonly PropertyDeclaration[])[]) {
  const declared = types.map((type, nth) => {
    const properties = new Map(ofTypes[nth]?.map((each) => [each.name, each]));
    return [type, { type, key: null, properties }] as const;
  });
  const declarations = { entities: new Map(declared) };
  return { indexes: indexedProperties(declarations), searched: searchedTypes(declarations) };
}

/** Between them, indexes come and go, a type becomes ranked, and an enum and a default change. */
function schemasWith(name: PropertyDeclaration) {
  return [
    schemaOf([name, status, size, body], [name, size]),
    schemaOf([name, { ...status, values: ['DONE', 'OPEN'] }], [{ ...name, searchWeight: 2 }, status]),
    schemaOf([{ ...size, defaultValue: 1 }], [{ ...name, isSearched: false }]),
  ] as const;
}

const [first] = schemasWith(title);

const text = fc.constantFrom('red boat', 'red', 'Blue Sailboat', 'long '.repeat(70), null);
const values = fc.record(
  {
    title: text,
    heading: text,
    body: text,
    status: fc.constantFrom('OPEN', 'DONE'),
    size: fc.constantFrom(0, 1, null),
  },
  { requiredKeys: [] },
);
const change = fc.record({
  id: fc.integer({ min: 1, max: 4 }),
  // Most updates change few properties.
  values: fc.tuple(values, fc.nat(4)).map(([all, nth]) => Object.entries(all).slice(nth, nth + 2)),
  isRemoval: fc.nat(11).map((number) => number === 5),
  isFormerKnown: fc.nat(7).map((number) => number !== 5),
});
type Change = typeof change extends fc.Arbitrary<infer Value> ? Value : never;
/** One claim. Each of its transactions has some entries. */
const term = fc.record({
  schemaNumber: fc.constantFrom(0, 0, 1, 2),
  isHeld: fc.constantFrom(false, false, true),
  transactions: fc.array(fc.array(change, { minLength: 1, maxLength: 4 }), {
    minLength: 4,
    maxLength: 12,
    size: 'max',
  }),
});

/** Makes entries of changes, and remembers the entities after each. */
class Log {
  readonly #states: ReadonlyMap<number, Entity>[] = [new Map()];
  readonly #unknown = new Set<string>();

  get last(): LogIndex {
    return (this.#states.length - 1) as LogIndex;
  }

  readonly entityAt = (id: EntityId, index: LogIndex): Entity | undefined =>
    this.#unknown.has(`${id} ${index}`) ? undefined : this.#states[index]?.get(id);

  append(made: Change): AppliedEntry {
    const state = new Map(this.#states.at(-1));
    if (!made.isFormerKnown) this.#unknown.add(`${made.id} ${this.last}`);
    this.#states.push(state);
    const effects = effectsOf(made, state, this.last);
    for (const effect of effects)
      if (effect.kind === 'entity-put') state.set(effect.entity.id, effect.entity);
      else if (effect.kind === 'entity-removed') state.delete(effect.id);
    return entryWith(this.last, effects);
  }
}

function effectsOf(made: Change, state: ReadonlyMap<number, Entity>, version: LogIndex): readonly Effect[] {
  const put = (id: number, type: string, properties: Entity['properties']): Effect => {
    const times = { createdAt: state.get(id)?.createdAt ?? version, updatedAt: version };
    const entity = { id: id as EntityId, type, properties, ...times, version, deletingKey: null };
    return { kind: 'entity-put', entity, created: !state.has(id) };
  };
  const before = state.get(made.id);
  if (made.isRemoval && before !== undefined) return [{ kind: 'entity-removed', id: before.id, type: before.type }];
  const properties: Record<string, JsonValue> = { ...before?.properties };
  const texts: Effect[] = [];
  for (const [name, value] of made.values) {
    const isLong = name === 'body' && typeof value === 'string' && value.length > 3;
    if (isLong) texts.push(put(100 + made.id, textType, { text: value }));
    if (value === null) delete properties[name];
    else
      properties[name] = isLong ? { prototype: textType, id: 100 + made.id, hash: value, bytes: value.length } : value;
  }
  return [...texts, put(made.id, types[made.id % types.length] ?? '', properties)];
}

async function withEngine<Result>(url: string, act: (engine: Engine) => Promise<Result>): Promise<Result> {
  const engine = engineAt(url, { timeoutMs: 60_000, log: { info: () => {}, warn: () => {} } });
  try {
    await engine.open();
    return await act(engine);
  } finally {
    await engine.close();
  }
}

function rowsAt(url: string): Promise<readonly string[]> {
  return withEngine(url, async ({ db, flavour }) => {
    const present = await presentTables(db, flavour);
    const tables = ['entity', 'entity_value', 'entity_word', 'counted_word'] as const;
    const rows: string[] = [];
    for (const table of tables.filter((name) => present.has(name)))
      for (const row of await db.selectFrom(table).selectAll().execute())
        rows.push([table, ...Object.values(row)].join(' '));
    return rows.sort();
  });
}

/** Whether the migrations of the claim that wrote this index are complete. */
function areBuilt(url: string, index: number): Promise<boolean> {
  return withEngine(url, async ({ db }) => {
    const known = await db.selectFrom('migration').select('place').where('log_index', '=', index).execute();
    return known.every(({ place }) => place < 0);
  });
}

/** It comes first and never ends, so no other backfill begins. */
const hold: Migration = { name: 'hold', tables: {}, backfill: () => Promise.reject(new Error('held')) };

interface Claim {
  readonly epoch: number;
  readonly schema: typeof first;
  readonly isHeld: boolean;
  readonly transactions: readonly (readonly AppliedEntry[])[];
}

async function write(url: string, { epoch, schema, isHeld, transactions }: Claim, log?: Log): Promise<void> {
  const act = async (store: GraphStore): Promise<void> => {
    const begin = (await store.claim(claimOf(epoch))).index;
    let after = begin;
    for (const entries of transactions) {
      await store.materialize({ ...claimOf(epoch), after, entries, ...(log && { entityAt: log.entityAt }) });
      const isFirst = after === begin;
      after = (after + entries.length) as LogIndex;
      if (isFirst && !isHeld) await waitFor('the backfills', () => areBuilt(url, after));
    }
  };
  await withStore(url, act, { ...schema, timeoutMs: 60_000, migrations: isHeld ? [hold] : [] });
}

const setting = (...pairs: Change['values']): Change => ({
  id: 2,
  values: pairs,
  isRemoval: false,
  isFormerKnown: true,
});

await describeEveryStore('an update', (databases) => {
  it('leaves the same rows as a full rewrite', async () => {
    const draws = [fc.array(term, { minLength: 2, maxLength: 5 }), fc.nat(4)] as const;
    const compare = fc.property(...draws, async (terms, renamedFrom) => {
      const [changed, rewritten, log] = [databases.freshUrl(), databases.freshUrl(), new Log()];
      for (const [nth, { transactions, schemaNumber, isHeld }] of terms.entries()) {
        const entries = transactions.map((changes) => changes.map((made) => log.append(made)));
        // `@was` stays in a schema once it is there.
        const schema = schemasWith(nth < renamedFrom ? title : { ...title, renamed: 'heading' })[schemaNumber];
        const claim = { schema, isHeld, epoch: nth + 1, transactions: entries };
        await Promise.all([write(changed, claim, log), write(rewritten, claim)]);
        expect(await rowsAt(changed)).toEqual(await rowsAt(rewritten));
      }
    });
    // Making a counterexample smaller would take many databases.
    await fc.assert(compare, { numRuns: scaled(8), seed, endOnFailure: true });
  });

  /** Deletes the values and words of an issue behind the store's back, and changes its status. */
  async function rowsAfterStatus({ isPartlyWritten }: { readonly isPartlyWritten: boolean }): Promise<string> {
    const [url, log] = [databases.freshUrl(), new Log()];
    const claim = { schema: first, isHeld: false };
    const creation = log.append(setting(['title', 'boat'], ['status', 'OPEN']));
    await write(url, { ...claim, epoch: 1, transactions: [[creation]] }, log);
    await withEngine(url, async (engine) => {
      for (const table of ['entity_value', 'counted_word'] as const) await engine.db.deleteFrom(table).execute();
      if (isPartlyWritten) await engine.write({ ...partsOfEntry(claimOf(1), log.last), rows: [] });
    });
    await write(url, { ...claim, epoch: 2, transactions: [[log.append(setting(['status', 'DONE']))]] }, log);
    return (await rowsAt(url)).filter((row) => !row.startsWith('entity ')).join('\n');
  }

  it('writes only the rows of the properties that it changes', async () => {
    const rows = await rowsAfterStatus({ isPartlyWritten: false });
    const keys = [valueForm(status).key, sortForm(status).key, entityTimes.updatedAt.name];
    expect(rows.split('\n')).toHaveLength(keys.length);
    for (const key of keys) expect(rows).toContain(` ${key} `);
  });

  it('writes all rows if another leader has written a part of its entry', async () => {
    expect(await rowsAfterStatus({ isPartlyWritten: true })).toMatch(/counted_word.*boat.*entity_value.*boat/s);
  });
});
