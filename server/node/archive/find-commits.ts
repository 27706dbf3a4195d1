import { ArchiveError } from '#consensus/storage/archive-format.ts';
import { readArchive, segmentsOf } from '#consensus/storage/archive-reader.ts';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import { changedKey, type Effect } from '#server/graph/payload/log-payload.ts';
import { logged, type LogPoint } from './replay.ts';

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
}

/** The archived commits that change the graph, oldest first. An error stands for commits that are missing. */
export async function* findCommits(filter: CommitFilter): AsyncGenerator<FoundCommit | ArchiveError> {
  const { deletions = false, since, until } = filter;
  const id = filter.entity === undefined ? null : decodeGlobalId(filter.entity, '--entity').id;
  const segments = await segmentsOf(filter.archive, filter.cluster);
  for await (const entry of readArchive(
    segments,
    since?.kind === 'commit' ? since.index : (segments[0]?.firstIndex ?? 0),
  )) {
    if (entry instanceof ArchiveError) {
      yield entry;
      continue;
    }
    const { index, payload } = logged(entry);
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
    if (deletions ? deletes : Object.keys(changes).length > 0)
      yield { commit: index, time: new Date(payload.time).toISOString(), changes, deleted };
  }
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
