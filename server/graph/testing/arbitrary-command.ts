import * as fc from 'fast-check';
import { isCreation } from '../evaluation/command.ts';
import type { Command, EntityReference, Operation, PropertyChanges } from '../evaluation/command.ts';
import type { EntityId, LogIndex } from '../identifiers.ts';

/** The entities and edges to choose from when a sketch becomes a command. Never empty. */
export interface Choice {
  /** Every id that was ever assigned, by type, including those of removed entities. */
  readonly ids: ReadonlyMap<string, readonly EntityId[]>;
  readonly versionOf: (id: EntityId) => LogIndex;
  /** The edges that exist now. */
  readonly edges: readonly { readonly from: EntityId; readonly type: string; readonly to: EntityId }[];
}

/** An operation without ids. Its numbers select from the ids that exist when the operation is made. */
interface OperationSketch {
  readonly kind: Exclude<Operation['kind'], 'call' | 'module' | 'purge-property'>;
  readonly pick: readonly [number, number, number];
  readonly flag: boolean;
  readonly time: number | null;
  readonly word: string;
}
export type CommandSketch = readonly OperationSketch[];

const entityTypes = ['User', 'User', 'Status', 'Photo'];
const ends: Readonly<Record<string, readonly [string, string]>> = {
  friend: ['User', 'User'],
  posted: ['User', 'Status'],
  postedby: ['Status', 'User'],
  likes: ['User', 'Status'],
  likedby: ['Status', 'User'],
  shares: ['User', 'Status'],
  sharedby: ['Status', 'User'],
  follows: ['User', 'User'],
  followedby: ['User', 'User'],
  depicts: ['Photo', 'User'],
  takenby: ['Photo', 'User'],
  portrait: ['User', 'Photo'],
  portrays: ['Photo', 'User'],
};
const singles = ['postedby', 'takenby', 'portrait', 'portrays'];
const changes: readonly (readonly [string, string])[] = [
  ['friend', 'follows'],
  ['follows', 'friend'],
  ['follows', 'followedby'],
  ['likes', 'shares'],
  ['shares', 'likes'],
  ['posted', 'likes'],
  ['likes', 'posted'],
  ['likedby', 'postedby'],
  ['friend', 'friend'],
];

const operationSketch: fc.Arbitrary<OperationSketch> = fc.record({
  kind: fc.constantFrom(
    'create-entity',
    'put-entity',
    'update-entity',
    'delete-entity',
    'add-association',
    'add-association',
    'add-association',
    'add-association',
    'set-association',
    'remove-association',
    'change-association-type',
  ),
  pick: fc.tuple(fc.nat(1000), fc.nat(1000), fc.nat(1000)),
  flag: fc.boolean(),
  time: fc.option(fc.integer({ min: -3, max: 20 })),
  word: fc.constantFrom('a', 'b', 'c', 'd', 'e', 'A', 'é', 'ab'),
});

/** Mostly single operations, as clients send them, and some batches. */
export const commandSketch: fc.Arbitrary<CommandSketch> = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(operationSketch) },
  { weight: 1, arbitrary: fc.array(operationSketch, { minLength: 2, maxLength: 6 }) },
);

/** A command that passes validation. */
export function commandOf(sketch: CommandSketch, choice: Choice): Command {
  const created: string[] = [];
  const movesKeys = (positions: number): boolean =>
    sketch.slice(0, positions).some(({ kind }) => kind === 'delete-entity' || kind === 'update-entity');
  const operations = sketch.map((operation, position) => {
    const kind = operation.kind === 'put-entity' && movesKeys(position) ? 'create-entity' : operation.kind;
    const made = operationOf({ ...operation, kind }, choice, created);
    created.push(isCreation(made) ? made.type : '');
    return made;
  });
  return { operations };
}

function operationOf(sketch: OperationSketch, choice: Choice, created: readonly string[]): Operation {
  const { kind, pick, flag, word } = sketch;
  const type = at(entityTypes, pick[0]);
  switch (kind) {
    case 'create-entity':
    case 'put-entity':
      return { kind, type, properties: propertiesOf(type, word) };
    case 'update-entity':
    case 'delete-entity': {
      const id = referenceOf(type, pick[1], choice, created);
      const ifVersion = pick[2] % 4 === 0 && typeof id === 'number' ? versionNear(choice.versionOf(id), pick[2]) : null;
      // If no type is named, only the graph can check the properties that the type requires.
      const expectedType = flag && pick[2] % 50 !== 1 && typeof id === 'number' ? type : null;
      if (kind === 'delete-entity') return { kind, id, expectedType, ifVersion };
      return {
        kind,
        id,
        expectedType,
        ifVersion,
        properties: changesOf(type, word, typeof id === 'number' ? pick[2] : 2),
      };
    }
    case 'add-association': {
      const association = at(Object.keys(ends), pick[0]);
      const edge = { type: association, ...endsOf(association, pick, choice, created) };
      const properties: PropertyChanges = flag ? {} : { note: word, gone: null };
      const keeps = flag && pick[2] % 2 === 0 ? { keepsProperties: true } : {};
      const ifPresent = at(['keep', 'replace', 'keep', 'replace', 'merge'] as const, pick[1]);
      return { kind, ...edge, time: sketch.time, properties, ...keeps, ifPresent };
    }
    case 'set-association': {
      const association = at(singles, pick[0]);
      const { from, to } = endsOf(association, pick, choice, created);
      const properties: PropertyChanges = pick[1] % 2 === 0 ? {} : { note: word };
      return { kind, from, type: association, to: flag && pick[2] % 2 === 0 ? null : to, properties };
    }
    case 'remove-association': {
      const association = at(Object.keys(ends), pick[0]);
      return {
        kind,
        ...(present(sketch, choice) ?? { type: association, ...endsOf(association, pick, choice, created) }),
      };
    }
    case 'change-association-type': {
      const [before, after] = at(changes, pick[0]);
      const edge = present(sketch, choice);
      const newType = changes.find(([type]) => type === edge?.type)?.[1];
      // An edge from an entity to itself cannot get a symmetric type: validation would refuse it.
      if (edge !== null && newType !== undefined && edge.from !== edge.to) return { kind, ...edge, newType };
      return { kind, type: before, newType: after, ...endsOf(before, pick, choice, created) };
    }
  }
}

/** Usually an edge that exists: with random ends, removals would hardly ever find one. */
function present(sketch: OperationSketch, choice: Choice): Choice['edges'][number] | null {
  const edge = choice.edges.length === 0 || sketch.pick[1] % 4 === 0 ? null : at(choice.edges, sketch.pick[0]);
  return edge === null ? null : { from: edge.from, type: edge.type, to: edge.to };
}

function endsOf(
  association: string,
  pick: OperationSketch['pick'],
  choice: Choice,
  created: readonly string[],
): { from: EntityReference; to: EntityReference } {
  const [fromType, toType] = ends[association] ?? ['User', 'User'];
  const from = referenceOf(fromType, pick[1], choice, created);
  const to = referenceOf(toType, pick[2], choice, created);
  const same = JSON.stringify(from) === JSON.stringify(to);
  // A symmetric type, or one that may become symmetric, cannot join an entity with itself. An id that is never assigned takes its place.
  return { from, to: same && association !== 'followedby' ? (4095 as EntityId) : to };
}

/** Usually an id of the type; sometimes one of another type, one that never existed, or an entity that this command creates. */
function referenceOf(type: string, pick: number, choice: Choice, created: readonly string[]): EntityReference {
  const positions = created.flatMap((made, position) => (made === type ? [position] : []));
  if (positions.length > 0 && pick % 3 === 0) return { created: at(positions, pick) };
  const all = [...choice.ids.values()].flat();
  if (pick % 37 === 0) return at(all, pick);
  return at(choice.ids.get(type) ?? all, pick);
}

function propertiesOf(type: string, word: string): PropertyChanges {
  if (type === 'User') return { handle: word, name: `${word} ${word}`, bio: null, extra: { deep: [1, word] } };
  if (type === 'Status') return { text: word };
  return word === 'a' ? {} : { url: word };
}

function changesOf(type: string, word: string, pick: number): PropertyChanges {
  if (pick % 50 === 1) return type === 'User' ? { name: null } : { text: null };
  if (type === 'User') return pick % 3 === 0 ? { handle: word } : { bio: pick % 3 === 1 ? word : null };
  if (type === 'Status') return pick % 2 === 0 ? { text: word } : { mood: word };
  return { url: pick % 2 === 0 ? word : null };
}

function versionNear(version: LogIndex, pick: number): LogIndex {
  return (pick % 8 === 0 ? version : version + 1) as LogIndex;
}

function at<Item>(items: readonly Item[], pick: number): Item {
  const item = items[pick % items.length];
  if (item === undefined) throw new Error('nothing to choose from');
  return item;
}
