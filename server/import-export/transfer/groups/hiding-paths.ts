import { GraphError } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { storedTypeOf } from '#server/import-export/seed/declared-entities.ts';
import { askForNeededPaths } from '#server/modules/undelete/ask-for-paths.ts';
import type { NeededPath, NeededPaths } from '#server/modules/undelete/needed-paths.ts';
import { askForAssociationNames } from '../export-fit.ts';
import type { GraphImport } from '../import-batches.ts';
import type { ImportKinds } from '../declared-types.ts';
import type { ForeignGraph } from '../foreign-graph.ts';
import type { ExportedGraph } from '../graph-file.ts';

/** The paths, and the stored names of the types that files may call otherwise. The notes of an import keep it as JSON. */
interface PathsOfSchema extends NeededPaths {
  readonly entityNames: readonly (readonly [string, string])[];
  readonly associationNames: readonly (readonly [string, string])[];
  readonly isOldestFirst?: boolean;
}

const noPaths: PathsOfSchema = { entities: [], associations: [], entityNames: [], associationNames: [] };

export const adviceOnExposure = 'Nothing was imported: import with --allow-exposure while people have no access.';

/**
 * The paths by which the import groups its records. Null if the file needs no groups. An interrupted import goes on as it began, since its progress
 * counts the records in their order.
 */
export async function hidingPathsOf(graph: ForeignGraph | ExportedGraph, of: GraphImport): Promise<HidingPaths | null> {
  const { notes, options } = of;
  const kinds = 'kinds' in graph ? graph.kinds : null;
  // A row is left out together with a required association that is left out.
  const mayLoseRequired = options.skipErrors === true && kinds !== null && kinds.from.required.length > 0;
  if (notes.get('progress') === null) {
    const needsPaths = options.allowExposure !== true && graph.found.associations > 0;
    const paths = needsPaths ? ((await askForPaths(of)) ?? assumedPaths(of, kinds)) : noPaths;
    const isOldestFirst = graph.hasCreatedAt && kinds?.setsCreatedAt === true;
    // After an interruption, a row without a key is recognised only if it was written with its foreign keys.
    if (needsPaths || isOldestFirst || mayLoseRequired || kinds?.from.isKeyless)
      notes.set('paths', JSON.stringify({ ...paths, isOldestFirst }));
  }
  const noted = notes.get('paths');
  if (noted === null) return null;
  const hiding = new HidingPaths(JSON.parse(noted) as PathsOfSchema);
  const needsGroups = hiding.isOldestFirst || mayLoseRequired || graph.hasForeignKeys;
  const types = 'kinds' in graph ? [graph.kinds.association ?? ''] : [...graph.associationTypes.keys()];
  return needsGroups || types.some((type) => hiding.hides(type)) ? hiding : null;
}

/** A seed always has groups, and never goes on from notes. */
export async function hidingPathsOfSeed(of: GraphImport, associations: number): Promise<HidingPaths> {
  return new HidingPaths((of.options.allowExposure || associations === 0 ? null : await askForPaths(of)) ?? noPaths);
}

/** For a client that is not told the paths. If there are rules, any foreign key may hide its row. `kinds` is null for an export. */
function assumedPaths({ target }: GraphImport, kinds: ImportKinds | null): PathsOfSchema {
  if (target.declared.entityTypes.every(({ mayReadAll }) => mayReadAll)) return noPaths;
  if (kinds === null)
    throw new UsageError(
      `Only operators can import an export so that the rules hold all the time. ${adviceOnExposure}`,
    );
  const types = [...kinds.foreignKeys.values()].map(({ type }) => type);
  return {
    ...noPaths,
    entities: [{ type: kinds.from.type, paths: types.map((type) => ({ kind: 'condition', types: [type] })) }],
    associations: types.map((type) => ({ type, inverse: null, single: true, from: [], to: [] })),
  };
}

/** Asks the nodes for the paths of the schema. Null if the nodes tell only operators. */
async function askForPaths({ target }: GraphImport): Promise<PathsOfSchema | null> {
  const [client] = target.clients;
  try {
    const paths = await askForNeededPaths(client);
    const declared = target.declared.entityTypes;
    const renamed = [...(await askForAssociationNames(client, declared))].filter(([stored, name]) => stored !== name);
    return {
      ...paths,
      entityNames: declared.map((each) => [each.type, storedTypeOf(each)]),
      associationNames: renamed.map(([stored, name]) => [name, stored]),
    };
  } catch (error) {
    if (!(error instanceof GraphError)) throw error;
    if (error.code === 'FORBIDDEN' || error.code === 'UNAUTHENTICATED') return null;
    throw error;
  }
}

/** The paths along which rules hide something. Where an association on one is missing, people see too much. */
export class HidingPaths {
  readonly #entities: ReadonlyMap<string, readonly NeededPath[]>;
  readonly #entityNames: ReadonlyMap<string, string>;
  readonly #associationNames: ReadonlyMap<string, string>;
  /** The associations on these paths and their inverses, by their stored names. */
  readonly associations: ReadonlyMap<string, NeededPaths['associations'][number]>;
  /** Entities are written by their `createdAt` where the paths allow it, since that gives the list of a type its order. */
  readonly isOldestFirst: boolean;

  constructor({ entities, associations, entityNames, associationNames, isOldestFirst = false }: PathsOfSchema) {
    this.isOldestFirst = isOldestFirst;
    this.#entities = new Map(
      entities.map(({ type, paths }) => [type, paths.filter(({ kind }) => kind !== 'required')]),
    );
    this.#entityNames = new Map(entityNames);
    this.#associationNames = new Map(associationNames);
    const paths = [...this.#entities.values(), ...associations.flatMap(({ from, to }) => [from, to])].flat();
    const used = new Set(paths.flatMap(({ types }) => types));
    const hiding = associations.filter(({ type, inverse }) => used.has(type) || used.has(inverse ?? type));
    this.associations = new Map(hiding.map((each) => [each.type, each]));
  }

  ofEntity(type: string): readonly NeededPath[] {
    return this.#entities.get(this.#entityNames.get(type) ?? type) ?? [];
  }

  storedName(association: string): string {
    return this.#associationNames.get(association) ?? association;
  }

  hides(association: string): boolean {
    return this.associations.has(this.storedName(association));
  }
}
