import { credentialsProperty } from '../entity.ts';
import type { LogIndex } from '../identifiers.ts';
import type { Effect } from './log-payload.ts';

/**
 * The effects of one command that subscribers learn of: none if it has only changed credentials. Such a command puts
 * the person with the version that they had, and at most some keys. A computed value also keeps the version, but it
 * comes with its cause: an association, another entity, or the progress of a backfill.
 */
export function announcedEffects(effects: readonly Effect[], index: LogIndex): readonly Effect[] {
  const hasCredentials = effects.some((effect) => putsCredentials(effect, index));
  return hasCredentials && effects.filter(({ kind }) => kind !== 'key-put' && kind !== 'key-removed').length === 1
    ? []
    : effects;
}

function putsCredentials(effect: Effect, index: LogIndex): boolean {
  if (effect.kind !== 'entity-put' || effect.created) return false;
  const { deletingKey, properties, version } = effect.entity;
  return version !== index && deletingKey === null && Object.hasOwn(properties, credentialsProperty);
}
