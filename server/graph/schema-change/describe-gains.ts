/** Puts the results of a comparison of rights into words. */
import { typesIn, type Declarations } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import { nameOf } from '../evaluation/refusal.ts';
import type { EntityId } from '../identifiers.ts';
import { anyChange, sendingPictures } from '../rules/actions.ts';
import { entityTypeName, valueIn } from '../schema-names.ts';
import { peopleMax, type Answer, type Gains } from './count-gains.ts';
import type { Right } from './rights.ts';
import type { Suspect } from './suspects.ts';

/** Such as `Visitors can now read 1,204 of 5,000 posts, such as Post 17, because …`. */
export function describeGains(own: Declarations, { at, reason }: Suspect, answer: Answer, gains: Gains): string {
  const { count, example, ofVisitors } = gains;
  const { entity, target } = example;
  const isOfEdge = target !== null && at.right !== 'delete' && at.right !== 'release';
  const start = at.kind === 'action' ? '' : (personName(own, entity) ?? nameOf(own, entity));
  const named = isOfEdge ? `between ${start} and ${exampleName(own, answer, target)}` : start;
  const such = named && `, such as ${named}`;
  const visitors = ofVisitors > 0 && ofVisitors < count ? `. For ${figure(ofVisitors)} of them, visitors can too` : '';
  const sample = answer.isSample ? `. ${describeSample(own, at, answer)}` : '';
  return `${who(own, answer, gains)} can now ${what(own, at, count, answer)}${such}, because ${reason}${visitors}${sample}`;
}

/** For a right whose conditions are wider, while nobody gains it at anything stored. */
export function describeWidening({ at, reason }: Suspect): string {
  const right = at.kind === 'named' ? `${at.member} of ${at.place.split('.')[0]}` : `to ${at.right} ${at.place}`;
  return `the right ${right} may be wider than before: ${reason}`;
}

export function describeSample(own: Declarations, { from }: Right, { read, stored }: Answer): string {
  const part =
    read < stored
      ? `${figure(read)} of all ${figure(stored)} ${plural(own, from)}`
      : 'a part of the people or of long lists';
  return `Only a sample was read: ${part}`;
}

/** Such as `Person "ada"`. Null for any other entity, whose key may be a secret. */
export function personName(
  own: Declarations,
  { type, properties }: Pick<Entity, 'type' | 'properties'>,
): string | null {
  const { subject } = own.rules ?? {};
  const property = subject?.type === type ? own.entities.get(type)?.properties.get(subject.property) : undefined;
  const name = property && valueIn(property, properties);
  return typeof name === 'string' ? `${entityTypeName(own, type)} ${JSON.stringify(name)}` : null;
}

function exampleName(own: Declarations, { examples }: Answer, id: EntityId): string {
  const entity = examples.find((each) => each?.id === id);
  return entity ? (personName(own, entity) ?? nameOf(own, entity)) : 'a deleted entity';
}

function who(own: Declarations, answer: Answer, { count, isForAll, ofVisitors, people }: Gains): string {
  if (ofVisitors === count) return 'Visitors';
  const [first] = people;
  if (isForAll || first === undefined) return 'People who are signed in';
  const name = exampleName(own, answer, first);
  return people.size === 1
    ? name
    : `${people.size < peopleMax ? '' : 'At least '}${figure(people.size)} people, such as ${name},`;
}

function what(own: Declarations, { from, kind, member, place, right }: Right, count: number, { read }: Answer): string {
  const some = `${figure(count)} of ${figure(read)} ${plural(own, from)}`;
  const field = place.slice(place.indexOf('.') + 1);
  switch (kind) {
    case 'entity':
      return right === 'create'
        ? `create ${plural(own, from)} like ${figure(count)} of ${figure(read)} stored ones`
        : `${right} ${some}`;
    case 'property':
    case 'list':
      return `${right === 'write' ? 'write' : 'read'} the ${field} of ${some}`;
    case 'named':
      return `act as ${member} of ${some}`;
    case 'action':
      return member === anyChange ? 'send mutations' : member === sendingPictures ? 'send files' : `call ${field}`;
    case 'association':
      if (right === 'delete') return `delete ${some} by deleting their ${field}`;
      if (right === 'release') return `delete the ${field} of ${some}`;
      return right === 'add'
        ? `add associations to ${place}`
        : `${right} ${figure(count)} of the associations of ${place}`;
  }
}

function plural(own: Declarations, types: string): string {
  return typesIn(types)
    .map((type) => own.plurals?.get(type) ?? entityTypeName(own, type))
    .join(' and ');
}

export function figure(count: number): string {
  return count.toLocaleString('en-US');
}
