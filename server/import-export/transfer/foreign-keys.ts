/** Columns in a table of entities that hold the key of another entity, as tables of SQL databases have them. Each stands for a single association. */
import type { Client } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { ImportKinds, NamedKind } from './declared-types.ts';
import { DiskMap } from './disk-map.ts';
import { keyWithoutSpaces, type EntityNames } from './find/entity-names.ts';
import type { AssociationRecord, CheckedGraph, EntityRecord, ImportRecord } from './import-records.ts';
import { inRequests } from './find/look-up.ts';

/** The entity without its foreign keys, and the associations that they stand for. These are as old as the entity. */
export function splitForeignKeys(
  record: EntityRecord,
  { foreignKeys, from: { isKeyless, required } }: ImportKinds,
): { readonly entity: EntityRecord; readonly associations: readonly AssociationRecord[] } {
  const { line, text, name: from, properties, createdAt: time = null } = record;
  const all = Object.entries(properties ?? {});
  const associations = all.flatMap(([name, to]): readonly AssociationRecord[] => {
    const foreignKey = foreignKeys.get(name);
    if (foreignKey === undefined || String(to).trim() === '') return [];
    const { type } = foreignKey;
    return [{ kind: 'edge', line, text, from, type, to: String(to), time, properties: null, foreignKey }];
  });
  const emptyField = required.find((field) => !associations.some(({ foreignKey }) => foreignKey?.field === field));
  const entity = emptyField === undefined ? record : { ...record, emptyField };
  if (associations.length === 0) return { entity, associations };
  const own = Object.fromEntries(all.filter(([name]) => !foreignKeys.has(name)));
  const endNames =
    isKeyless && Object.fromEntries(associations.map(({ foreignKey, to }) => [foreignKey?.field ?? '', to]));
  return { entity: { ...entity, properties: own, ...(endNames && { endNames }) }, associations };
}

interface Checking {
  readonly client: Client;
  readonly file: string;
  readonly known: EntityNames;
}

/** Throws UsageError for the first foreign key that names an entity of neither the file nor the graph. */
export async function checkForeignKeys(graph: CheckedGraph, { client, file, known }: Checking): Promise<void> {
  using inFile = new DiskMap('');
  /** The entities come before the associations. */
  const toOthers = async function* (): AsyncGenerator<readonly AssociationRecord[]> {
    for await (const records of graph.records()) {
      inFile.atomically(() => {
        for (const record of records)
          if (record?.kind === 'node') inFile.set(`${record.type} ${keyWithoutSpaces(record.name)}`, '');
      });
      yield records
        .filter(isAssociation)
        .filter(
          ({ foreignKey, to }) =>
            foreignKey?.to && inFile.get(`${foreignKey.to.type} ${keyWithoutSpaces(to)}`) === null,
        );
    }
  };
  for await (const some of inRequests(toOthers())) {
    const names = some.flatMap(({ foreignKey, to }) => (foreignKey?.to ? [{ kind: foreignKey.to, name: to }] : []));
    const missing = some[(await known.lookUp(client, names)).indexOf(null)];
    if (missing === undefined) continue;
    throw new UsageError(
      `${file}, line ${missing.line}: ${missingEnd(missing)}. Nothing was imported: import these entities first, or leave out such associations with --skip-errors.`,
    );
  }
}

/** Throws UsageError for the first row that would create an entity without a required association. */
export async function checkRequired(
  graph: CheckedGraph,
  kind: NamedKind,
  { client, file, known }: Checking,
): Promise<void> {
  if (kind.required.length === 0) return;
  const withEmptyCells = async function* (): AsyncGenerator<readonly EntityRecord[]> {
    for await (const records of graph.records()) {
      yield records.flatMap((record) => (record?.kind === 'node' && record.emptyField !== undefined ? record : []));
      // The associations come after all entities, from another reading of the file.
      if (records.some(isAssociation)) return;
    }
  };
  for await (const some of inRequests(withEmptyCells())) {
    const names = some.map(({ name }) => ({ kind, name }));
    const row = some[(await known.lookUp(client, names)).indexOf(null)];
    if (row === undefined) continue;
    throw new UsageError(
      `${file}, line ${row.line}: ${missingField(row)}. Nothing was imported: give the key of the other end in a column ${row.emptyField}, leave out such rows with --skip-errors, or add --allow-incomplete if a later file has these associations.`,
    );
  }
}

export function missingField({ emptyField, type }: EntityRecord): string {
  return `${emptyField} is empty, but a new ${type} requires it`;
}

function isAssociation(record: ImportRecord): record is AssociationRecord {
  return record?.kind === 'edge';
}

/** Why an association cannot be sent although its line was read. */
export function missingEnd({ foreignKey, to }: Pick<AssociationRecord, 'foreignKey' | 'to'>): string {
  if (foreignKey?.to === undefined) return 'one of its ends was refused, or does not exist';
  return `${foreignKey.field}: there is no ${foreignKey.to.type} ${to}`;
}

/** Sets a foreign key, or adds any other association. */
export function associationOperation(edge: AssociationRecord, from: string, to: string): object {
  const { type, time, properties, foreignKey } = edge;
  const more = { ...(time === null ? {} : { time }), ...(properties === null ? {} : { properties }) };
  return { [foreignKey === undefined ? 'addAssociation' : 'setAssociation']: { from, type, to, ...more } };
}
