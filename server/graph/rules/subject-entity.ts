import type { GraphView } from '../evaluation/graph-view.ts';
import type { EntityId } from '../identifiers.ts';
import { keyBytesMax } from '../limits.ts';
import { spellingsOf } from '../key-text.ts';
import type { SubjectProperty } from './access-rules.ts';

/** The entity that the subject of a token stands for; null: there is none (yet). Undefined: the view does not know it yet. */
export function subjectEntity(
  view: Pick<GraphView, 'entity' | 'unique'>,
  { property, space, type }: SubjectProperty,
  subject: string | null,
): EntityId | null | undefined {
  if (subject === null || Buffer.byteLength(subject) > keyBytesMax) return null;
  const spellings = spellingsOf(subject);
  const ids = spellings.map((spelling) => view.unique(space, spelling));
  if (ids.includes(undefined)) return undefined;
  const id = ids.find((each) => typeof each === 'number');
  if (id === undefined) return null;
  // While another property becomes the key, the stored keys are still values of the former one.
  const entity = view.entity(id);
  if (entity === undefined) return undefined;
  const value = entity?.type === type ? entity.properties[property] : undefined;
  return typeof value === 'string' && spellings.includes(value) ? id : null;
}
