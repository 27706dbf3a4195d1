/** Columns in a table of entities that hold the key of another entity, as tables of SQL databases have them. Each stands for a single association. */
import { UsageError } from '#server/config/usage-error.ts';
import type { ImportKinds } from './declared-types.ts';
import { DiskMap } from './disk-map.ts';
import { keyWithoutSpaces, type EntityNames, type Name } from './find/entity-names.ts';
import type { GraphImport } from './import-batches.ts';
import type { AssociationRecord, EntityRecord, ImportRecord, SentGraph, SentRecord } from './import-records.ts';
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

/**
 * Throws UsageError for the first row that would create an entity without a required association, or else for the first
 * foreign key that names an entity of neither the file nor the graph.
 */
export async function checkForeignKeys(
  graph: SentGraph & { readonly kinds: ImportKinds },
  { options, target }: GraphImport,
  known: EntityNames,
): Promise<void> {
  const { from } = graph.kinds;
  if (!graph.hasForeignKeys && from.required.length === 0) return;
  using inFile = new DiskMap('');
  /** The entity that the graph must have for this record. All entities come before the foreign keys. */
  const neededBy = (record: ImportRecord): readonly (Name & { readonly record: SentRecord })[] => {
    if (record?.kind === 'node') {
      inFile.set(`${record.type} ${keyWithoutSpaces(record.name)}`, '');
      return record.emptyField === undefined ? [] : [{ kind: from, name: record.name, record }];
    }
    if (record?.kind !== 'edge' || record.foreignKey?.to === undefined) return [];
    const [kind, name] = [record.foreignKey.to, record.to];
    return inFile.get(`${kind.type} ${keyWithoutSpaces(name)}`) === null ? [{ kind, name, record }] : [];
  };
  for await (const some of inRequests(graph.records(), neededBy)) {
    const { record } = some[(await known.lookUp(target.clients[0], some)).indexOf(null)] ?? {};
    if (record === undefined) continue;
    const problem =
      record.kind === 'edge'
        ? `${missingEnd(record)}. Nothing was imported: import these entities first, or leave out such associations with --skip-errors.`
        : `${missingField(record)}. Nothing was imported: give the key of the other end in a column ${record.emptyField}, leave out such rows with --skip-errors, or add --allow-incomplete if a later file has these associations.`;
    throw new UsageError(`${options.file}, line ${record.line}: ${problem}`);
  }
}

export function missingField({ emptyField, type }: EntityRecord): string {
  return `${emptyField} is empty, but a new ${type} requires it`;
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
