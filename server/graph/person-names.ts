/**
 * The names of people, and the hidden keys that find a name in any case. Where names are email addresses, all spellings
 * of an address mean one person. Stored data may have several with one address, so a name can lead to several people.
 */
import { hash } from 'node:crypto';
import { emailSpellings, foldedEmail, normalizedEmail } from './email.ts';
import type { Entity } from './entity.ts';
import type { GraphDraft } from './evaluation/graph-draft.ts';
import { isDoomed } from './deletion/doomed.ts';
import { spellingsOf } from './key-text.ts';
import { keyBytesMax } from './limits.ts';
import type { Declarations } from './declarations.ts';
import type { SubjectProperty } from './rules/access-rules.ts';

export interface NameKey {
  readonly kind: 'unique';
  readonly type: string;
  readonly key: string;
}

/** The space of the hidden keys. A key may outlive the name, so whoever finds a person by it compares their name. */
export const foldedNames = '__FoldedName';
/** One ending for each person who can hold a key of the same folded name. For stored data of 0.8.0: it has only the first. */
const places = ['', ' 2', ' 3'];

/** The value of the `@subject`. Null: the entity is no person, or has none. */
export function nameOfPerson(entity: Entity | null, { property, type }: SubjectProperty): string | null {
  const name = entity?.type === type ? entity.properties[property] : null;
  return typeof name === 'string' ? name : null;
}

/** The `@subject`, if the keys in this space are its values, and these are email addresses. */
export function emailSubjectIn(space: string, { rules }: Declarations): SubjectProperty | null {
  return rules?.subject?.isEmail === true && rules.subject.space === space ? rules.subject : null;
}

/** The same text for all names that differ only by case. Through capitals, so that ß and ss, or ς and σ, are the same. */
export function foldedName(name: string): string {
  return name.toLowerCase().toUpperCase().toLowerCase().normalize('NFC');
}

/** Whether the person has this name, in any case or spelling. */
export function isNamed(person: Entity | null, name: string, subject: SubjectProperty): person is Entity {
  const [own, fold] = [nameOfPerson(person, subject), subject.isEmail ? foldedEmail : foldedName];
  return own !== null && fold(own) === fold(name);
}

/** The hidden keys, of which a person with this name holds one. There are none if the ordinary key is the folded name. */
export function hiddenKeysOf(name: string | null, { isEmail }: SubjectProperty): readonly NameKey[] {
  const folded = name && foldedName((isEmail && normalizedEmail(name)) || name);
  return folded === null || folded === name ? [] : keysOfFolded(folded);
}

/** All keys that may lead to a person with this name in any case or spelling, the exact ones first. */
export function keysOfName(name: string, { isEmail, space }: SubjectProperty): readonly NameKey[] {
  if (name.length > keyBytesMax) return [];
  const folded = [...new Set((isEmail ? emailSpellings(name) : [name]).map(foldedName))];
  const ordinary = [...new Set([...spellingsOf(name), ...folded])];
  return [...ordinary.map((key): NameKey => ({ kind: 'unique', type: space, key })), ...folded.flatMap(keysOfFolded)];
}

/** The people who have this name in any case or spelling, in the order of `keysOfName`. Throws KeysMissing. */
export function peopleNamed(draft: GraphDraft, name: string, subject: SubjectProperty): readonly Entity[] {
  const keys = keysOfName(name, subject);
  draft.need(keys);
  const ids = [...new Set(keys.flatMap(({ key, type }) => draft.unique(type, key) ?? []))];
  draft.need(ids.map((id) => ({ kind: 'entity', id })));
  const people = ids.map((id) => draft.entity(id)).filter((person) => isNamed(person, name, subject));
  return people.filter(({ id }) => !isDoomed(draft, id));
}

/** A hash, since folding can make a name longer than a key may be. */
function keysOfFolded(folded: string): readonly NameKey[] {
  const key = hash('sha256', folded, 'base64url');
  return places.map((place) => ({ kind: 'unique', type: foldedNames, key: key + place }));
}
