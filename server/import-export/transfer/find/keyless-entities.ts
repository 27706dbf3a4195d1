/**
 * Finds the entities without a key that a file holds or names, so that a second import adds nothing. No query finds
 * them by their values, so their type is read once, and what tells them apart is noted on disk.
 */
import { hash } from 'node:crypto';
import type { Client } from '#server/client/client.ts';
import { nameOfLine } from '#server/import-export/formats/graph-record.ts';
import { chunks, lookUpsPerRequest } from './look-up.ts';
import { endsOfRow } from './row-marks.ts';
import { singlesOf, type DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import { identitiesOf, looks, storedEntities } from './stored-entities.ts';
import type { EntityValues, StoredEntity } from './stored-entities.ts';
import type { NamedKind } from '../declared-types.ts';
import { DiskMap } from '../disk-map.ts';
import { keyWithoutSpaces, type EntityNames } from './entity-names.ts';
import type { ForeignGraph } from '../foreign-graph.ts';
import type { GraphImport } from '../import-batches.ts';
import type { EntityRecord } from '../import-records.ts';

/** `known` gets the ids of the entities that are found. */
export async function findKeyless(graph: ForeignGraph, { target }: GraphImport, known: EntityNames): Promise<void> {
  const [{ kinds }, [client]] = [graph, target.clients];
  const named = [kinds.from, kinds.to, ...graph.foreignKeys.map(({ to }) => to)];
  const keyless = new Map(named.filter(({ isKeyless }) => isKeyless).map((kind) => [kind.type, kind]));
  if (keyless.size === 0) return;
  using temporary = new DisposableStack();
  let candidates: Candidates | undefined;
  for (const type of target.declared.entityTypes) {
    const kind = keyless.get(type.type);
    if (kind === undefined) continue;
    for await (const page of storedEntities(client, type, known.marks))
      for (const stored of page) {
        noteNames(known, kind, stored);
        if (type.type === kinds.from.type) (candidates ??= temporary.use(new Candidates(type))).add(stored);
      }
  }
  if (candidates !== undefined) await matchRows(graph, candidates, client, known);
}

/** A file names an entity by the `id` of an earlier import, or else by its own. Of several, it means the newest. */
function noteNames(known: EntityNames, kind: NamedKind, stored: StoredEntity): void {
  for (const name of [...importedName(stored), stored.id]) {
    const other = known.noted({ kind, name });
    if (other === null || other === name) known.note({ kind, name }, stored.id);
  }
}

function importedName({ properties }: StoredEntity): readonly string[] {
  const name = properties.get('id');
  return typeof name === 'string' ? [name] : [];
}

async function matchRows(graph: ForeignGraph, candidates: Candidates, client: Client, known: EntityNames) {
  const { kinds } = graph;
  for await (const rows of timedRowsFirst(graph)) {
    const wanted = rows.flatMap((row) =>
      [...kinds.foreignKeys.values()].flatMap(({ field, to: kind }) => {
        const name = row.endNames?.[field];
        return name === undefined ? [] : { row, field, kind, name };
      }),
    );
    const ids = await known.lookUp(client, wanted);
    const found = Map.groupBy(wanted.entries(), ([, { row }]) => row);
    for (const row of rows) {
      const ends = new Map(found.get(row)?.map(([nth, { field }]) => [field, ids[nth] ?? null]));
      const properties = new Map(Object.entries(row.properties ?? {}));
      const named = { ...row, kind: kinds.from };
      const { id, isByMark } = candidates.match(row, { properties, ends }, known.markOf(named));
      known.note(named, id);
      if (isByMark) known.noteUnchanged(row.name);
    }
  }
}

/** A row without a `createdAt` matches an entity of any time, so it must not take that of another row. */
async function* timedRowsFirst(graph: ForeignGraph): AsyncGenerator<readonly EntityRecord[]> {
  for (const hasTime of graph.hasCreatedAt ? [true, false] : [false])
    for await (const records of graph.records()) {
      const rows = records.filter((record) => record?.kind === 'node');
      yield* chunks(
        rows.filter(({ createdAt }) => (createdAt !== undefined) === hasTime),
        lookUpsPerRequest,
      );
    }
}

/** The stored entities of the file's type. */
class Candidates {
  readonly #type: DeclaredType;
  readonly #ids = new DiskMap('');

  constructor(type: DeclaredType) {
    this.#type = type;
  }

  add(stored: StoredEntity): void {
    const { id, createdAtMs } = stored;
    for (const identity of identitiesOf(this.#type, stored)) this.#ids.set(identity, id);
    // Another cluster may have the same id for another entity, so it counts only with the time.
    this.#ids.set(`name ${createdAtMs} ${id}`, id);
    for (const time of [createdAtMs, null]) {
      for (const name of importedName(stored)) this.#ids.set(`name ${time} ${keyWithoutSpaces(name)}`, id);
      this.#link(this.#listOf(stored, time), id);
      if (stored.mark !== null) this.#link(listOfMark(stored.mark, stored, time), id);
    }
  }

  /** Equal entities form a linked list, which begins with the oldest. */
  #link(list: string, id: string): void {
    const next = this.#ids.get(list);
    if (next !== null) this.#ids.set(`${list} ${id}`, next);
    this.#ids.set(list, id);
  }

  /** The entity that a row stands for. `id` null: it is new. */
  match({ name, line, createdAt }: EntityRecord, values: EntityValues, mark: string | null) {
    const time = createdAt === undefined ? null : Date.parse(createdAt);
    const named = name === nameOfLine(line) ? [] : [`name ${time} ${keyWithoutSpaces(name)}`];
    const identities = [...identitiesOf(this.#type, values), ...named];
    const identified = identities.map((each) => this.#ids.get(each)).find((id) => id !== null) ?? null;
    if (identified !== null || named.length > 0) return { id: identified, isByMark: false };
    const marked = mark === null ? null : this.#take(listOfMark(mark, values, time));
    if (marked !== null) return { id: marked, isByMark: true };
    return { id: identities.length === 0 ? this.#take(this.#listOf(values, time)) : null, isByMark: false };
  }

  [Symbol.dispose](): void {
    this.#ids.close();
  }

  #listOf({ properties, ends }: EntityValues, time: number | null): string {
    const ids = singlesOf(this.#type).map(({ field }) => ends.get(field) ?? null);
    return hash('sha256', JSON.stringify([looks(this.#type, [...properties]), ids, time]), 'base64url');
  }

  /** Two equal rows are two entities, so each is taken once. */
  #take(list: string): string | null {
    for (let id = this.#ids.get(list); id !== null; id = this.#ids.get(`${list} ${id}`)) {
      this.#ids.set(list, id);
      if (this.#ids.get(`taken ${id}`) !== null) continue;
      this.#ids.set(`taken ${id}`, '');
      return id;
    }
    return null;
  }
}

function listOfMark(mark: string, { ends }: EntityValues, time: number | null): string {
  return JSON.stringify([mark, [...endsOfRow(mark, ends).values()], time]);
}
