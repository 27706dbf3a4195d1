import { ArchiveError } from '#consensus/storage/archive-format.ts';
import { readArchive, segmentsOf } from '#consensus/storage/archive-reader.ts';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import { changedKey, type CommandRecord, type Effect } from '#server/graph/payload/log-payload.ts';
import { archivesIn, type LogPoint } from './replay.ts';

export interface CommitFilter {
  readonly archive: string;
  readonly cluster?: string;
  /** Both are included. */
  readonly since?: LogPoint;
  readonly until?: LogPoint;
  /** The id of an entity that the commit changes, or one of its associations. */
  readonly entity?: string;
  readonly deletions?: boolean;
}

interface FoundCommit {
  readonly commit: number;
  readonly time: string;
  /** Counts by texts such as `deleted User`. */
  readonly changes: Readonly<Record<string, number>>;
  readonly deleted: readonly { readonly id: string; readonly type: string }[];
  /** A deletion of several commits begins here. */
  readonly beginsDeletion?: true;
  /** The listed commits whose deletions end here, with those of all dependent entities. */
  readonly endsDeletionsOf?: readonly number[];
}

/** The archived commits that change the graph, oldest first. An error stands for commits that are missing. */
export async function* findCommits(filter: CommitFilter): AsyncGenerator<FoundCommit | ArchiveError> {
  const { deletions = false, since, until } = filter;
  const id = filter.entity === undefined ? null : decodeGlobalId(filter.entity, '--entity').id;
  const segments = await segmentsOf(archivesIn(filter.archive), filter.cluster);
  const unfinished = new UnfinishedDeletions();
  for await (const entry of readArchive(
    segments,
    since?.kind === 'commit' ? since.index : (segments[0]?.firstIndex ?? 0),
  )) {
    if (entry instanceof ArchiveError) {
      yield entry;
      continue;
    }
    const { index, payload } = LoggedEntry.of(entry);
    if (payload?.kind !== 'mutations' || (since?.kind === 'time' && payload.time < since.ms)) continue;
    if (until !== undefined && (until.kind === 'time' ? payload.time > until.ms : index > until.index)) return;
    const effects = payload.records
      .flatMap((record) => record.effects)
      .filter((effect) => id === null || isAbout(effect, id));
    const changes: Record<string, number> = {};
    const deleted: FoundCommit['deleted'][number][] = [];
    let deletes = false;
    for (const effect of effects) {
      const [verb, type] = changeOf(effect) ?? [];
      // Names with `__` belong to the cluster itself.
      if (type === undefined || type.startsWith('__')) continue;
      changes[`${verb} ${type}`] = (changes[`${verb} ${type}`] ?? 0) + 1;
      deletes ||= verb === 'deleted' || verb === 'began to delete';
      if (effect.kind === 'entity-removed') deleted.push({ id: encodeGlobalId(type, effect.id), type });
    }
    const extent = unfinished.onCommit(index, payload.records, id);
    if (extent.endsDeletionsOf !== undefined || (deletions ? deletes : Object.keys(changes).length > 0))
      yield { commit: index, time: new Date(payload.time).toISOString(), changes, deleted, ...extent };
  }
}

/** Follows large deletions. A step may mark dependent entities, whose deletions go on under keys of their own. */
class UnfinishedDeletions {
  readonly #byKey = new Map<string, Deletion>();
  readonly #byEntity = new Map<number, { readonly key: string; readonly deletion: Deletion }>();

  /** `only`: the entity whose deletion is wanted; null: all. */
  onCommit(index: number, records: readonly CommandRecord[], only: number | null) {
    const begun: Deletion = { commit: index, marked: 0 };
    const shrunk = new Set<Deletion>();
    for (const record of records) {
      const continued = this.#byKey.get(record.key);
      for (const effect of record.effects) {
        if (effect.kind === 'entity-put') {
          const { id, deletingKey: key } = effect.entity;
          const deletion = continued ?? (only === null || only === id ? begun : null);
          if (key === null || deletion === null || this.#byEntity.has(id)) continue;
          deletion.marked += 1;
          this.#byKey.set(key, deletion);
          this.#byEntity.set(id, { key, deletion });
        } else if (effect.kind === 'entity-removed') {
          const found = this.#byEntity.get(effect.id);
          if (found === undefined) continue;
          found.deletion.marked -= 1;
          this.#byKey.delete(found.key);
          this.#byEntity.delete(effect.id);
          shrunk.add(found.deletion);
        }
      }
    }
    const ended = [...shrunk].filter(({ marked }) => marked === 0).map(({ commit }) => commit);
    return {
      ...(begun.marked > 0 ? { beginsDeletion: true as const } : {}),
      ...(ended.length > 0 ? { endsDeletionsOf: ended } : {}),
    };
  }
}

interface Deletion {
  /** The commit with which it began. */
  readonly commit: number;
  /** How many of its entities are marked, and not removed yet. */
  marked: number;
}

function isAbout(effect: Effect, id: number): boolean {
  const key = changedKey(effect);
  return key.kind === 'entity' ? key.id === id : key.kind === 'association' && (key.from === id || key.to === id);
}

function changeOf(effect: Effect) {
  if (effect.kind === 'entity-removed') return ['deleted', effect.type] as const;
  if (effect.kind === 'association-removed') return ['removed', effect.type] as const;
  if (effect.kind === 'association-put')
    return [effect.created ? 'added' : 'changed', effect.association.type] as const;
  if (effect.kind !== 'entity-put') return null;
  const { deletingKey, type } = effect.entity;
  return [effect.created ? 'created' : deletingKey === null ? 'changed' : 'began to delete', type] as const;
}
