/** At the leader: keeps the hidden keys of names (`server/graph/person-names.ts`), and refuses a name that is taken in another case. */
import { isDoomed } from '#server/graph/deletion/doomed.ts';
import type { Entity } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { takenKey } from '#server/graph/evaluation/unique-keys.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { foldedNames, hiddenKeysOf, nameOfPerson, peopleNamed, type NameKey } from '#server/graph/person-names.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { accountOf } from './account.ts';

/** The key that leads to the newest person up to whom all have their keys, those of their email addresses included. */
export function keyedUpTo({ isEmail, property, type }: SubjectProperty): NameKey {
  const key = `${type}.${property} with addresses${isEmail ? ' in all spellings' : ''}`;
  return { kind: 'unique', type: foldedNames, key };
}

/** Gives the person a hidden key, unless they have one, need none, or others with that name hold all of them. */
export function putNameKey(draft: GraphDraft, person: Entity, subject: SubjectProperty): void {
  const keys = hiddenKeysOf(nameOfPerson(person, subject), subject);
  draft.need(keys);
  if (keys.some(({ key, type }) => draft.unique(type, key) === person.id)) return;
  const free = keys.find(({ key, type }) => {
    const id = draft.unique(type, key);
    const holder = id === null || isDoomed(draft, id) ? null : draft.entity(id);
    return !hiddenKeysOf(nameOfPerson(holder, subject), subject).some((held) => held.key === key);
  });
  if (free !== undefined) draft.putKey(free.type, free.key, person.id);
}

export function removeNameKey(draft: GraphDraft, id: EntityId, former: string | null, subject: SubjectProperty): void {
  const keys = hiddenKeysOf(former, subject);
  draft.need(keys);
  for (const { key, type } of keys) if (draft.unique(type, key) === id) draft.removeKey(type, key);
}

/**
 * Throws Refusal if another person has the name of this one in any case or spelling. `mayShare`: the person comes from an
 * export, whose people may share a name with each other. It has no accounts.
 */
export function refuseTakenName(
  draft: GraphDraft,
  person: Entity,
  { mayShare, subject }: { readonly subject: SubjectProperty; readonly mayShare: boolean },
): void {
  const name = nameOfPerson(person, subject) ?? '';
  const other = peopleNamed(draft, name, subject).find(
    (each) => each.id !== person.id && (!mayShare || accountOf(each) !== null),
  );
  if (other === undefined) return;
  const declaration = draft.declarations.entities.get(person.type);
  assert(declaration !== undefined, `the entity type ${person.type} is not declared`);
  // If the command has created both, the second one is at fault.
  const refused = draft.isNew(other.id) && other.id > person.id ? other : person;
  const { details, message } = takenKey(declaration, subject.property, nameOfPerson(refused, subject) ?? '');
  const difference = subject.isEmail ? 'in another spelling' : 'apart from capital letters';
  throw new Refusal('CONFLICT', `${message}, ${difference}`).about(details).of(refused.id);
}
