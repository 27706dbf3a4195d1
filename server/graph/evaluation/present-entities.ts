/** Decides for each upsert whether its entity is there. Everything after that, such as the rules, sees plain creations and updates. */
import { combinedKey } from '../combinations.ts';
import { keySpaces, type Combination, type Declarations } from '../declarations.ts';
import { CheckProgress } from '../deletion/check-progress.ts';
import { RemainingGraph } from '../deletion/remaining-graph.ts';
import { foldedEmail } from '../email.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import { spellingsOf, storedKey } from '../key-text.ts';
import { emailSubjectIn, peopleNamed } from '../person-names.ts';
import { rightsOf } from '../rules/read-rights.ts';
import { CallerGraph } from './caller-graph.ts';
import { holdersOf, isFoundBy } from './combination-holders.ts';
import { associationsOf, isCreation } from './command.ts';
import type { Command, EntityReference, Operation, OperationOf, PropertyChanges } from './command.ts';
import { GraphDraft, type DraftOptions } from './graph-draft.ts';
import { readEach } from './graph-view.ts';
import type { Refusal } from './refusal.ts';
import { takenKey } from './unique-keys.ts';
import { withoutNoOpChanges } from './no-op-changes.ts';

/** An entity that an operation wanted to create, and that is there already. */
export interface PresentEntity {
  /** An earlier operation of the command may have created it. */
  readonly reference: EntityReference;
  readonly type: EntityType;
  /** The refusal of a creation. Clients that may not read the entity get it. Null: it was found only because the client may read it. */
  readonly refusal: Refusal | null;
  /** The property with the email address that has found it, if that is the name of a person. */
  readonly keptProperty?: string | undefined;
}

/** A command whose `put-entity` operations have become updates where the entity is there. */
export interface SettledCommand {
  readonly command: Command;
  /** By the positions of these operations. */
  readonly present: ReadonlyMap<number, PresentEntity>;
}

type Creation = OperationOf<'create-entity' | 'put-entity'>;

/** What a creation or an upsert gives its entity. */
interface Given {
  readonly properties: PropertyChanges;
  /** By the type of the association. Null: it is removed. */
  readonly ends: ReadonlyMap<string, EntityReference | null>;
}

/** Throws KeysMissing. */
export function settle(
  command: Command,
  options: Omit<DraftOptions, 'isDeleting'> & { readonly progress?: CheckProgress | undefined },
): SettledCommand {
  const mayRepeat = ({ kind }: Operation) =>
    kind === 'put-entity' || (kind === 'set-association' && command.actor !== undefined);
  if (!command.operations.some(mayRepeat)) return { command, present: new Map() };
  const { declarations, progress = new CheckProgress() } = options;
  const draft = new GraphDraft({ ...options, isDeleting: progress.leader?.isDeleting });
  const whole = new RemainingGraph({ draft, progress });
  const { actor } = command;
  const caller = actor === undefined || declarations.rules === undefined ? null : new CallerGraph(whole, actor);
  const upserts = new Upserts(command.operations, whole, caller);
  const operations = readEach([...command.operations.entries()], ([position, each]) => upserts.settled(each, position));
  const { present } = upserts;
  if (caller === null) return { command: { ...command, operations }, present };
  const positions = [...present.keys()].flatMap((at) => [
    at,
    ...associationsOf(command.operations, at).map((_, nth) => at + 1 + nth),
  ]);
  const rest = withoutNoOpChanges({ ...command, operations }, whole, new Set(positions));
  return { command: { ...command, operations: rest }, present };
}

/** Finds the entities of the upserts of one command, in their order. */
class Upserts {
  readonly present = new Map<number, PresentEntity>();
  readonly #operations: readonly Operation[];
  readonly #whole: RemainingGraph;
  /** The graph as the client may read it. Null if no rules bind the client. */
  readonly #caller: CallerGraph | null;
  readonly #declarations: Declarations;
  /** The positions of the operations that give new entities their keys, by space and key. */
  readonly #created = new Map<string, number>();
  /** What the upserts so far have given the entities that they have found, by `nameOf`. */
  readonly #changed = new Map<EntityId | string, Given>();

  constructor(operations: readonly Operation[], whole: RemainingGraph, caller: CallerGraph | null) {
    this.#operations = operations;
    this.#whole = whole;
    this.#caller = caller;
    this.#declarations = whole.draft.declarations;
  }

  settled(given: Operation, position: number): Operation {
    const operation = withReferences(given, this.present);
    if (!isCreation(operation)) return operation;
    const { type, properties } = operation;
    const found = operation.kind === 'put-entity' ? this.#find(operation, position) : null;
    if (found !== null) {
      this.present.set(position, found);
      const name = nameOf(found.reference);
      this.#changed.set(name, merged(this.#changed.get(name), this.#givenAt(position)));
      // A person keeps the spelling of the email address by which they were found.
      const changes = Object.fromEntries(Object.entries(properties).filter(([name]) => name !== found.keptProperty));
      return { kind: 'update-entity', id: found.reference, expectedType: type, properties: changes, ifVersion: null };
    }
    for (const { space, key } of this.#keysOf(operation))
      this.#created.set(`${space} ${this.#sameForAll(space, key)}`, position);
    for (const combination of this.#declarations.entities.get(type)?.combinations ?? []) {
      const key = this.#keyOf(combination, this.#givenAt(position));
      if (key !== null) this.#created.set(`${combination.space} ${key}`, position);
    }
    return operation;
  }

  #find(operation: OperationOf<'put-entity'>, position: number): PresentEntity | null {
    const { type } = operation;
    const declaration = this.#declarations.entities.get(type);
    const combination = declaration?.combinations?.find(({ space }) => space === operation.combination);
    if (combination !== undefined) {
      const reference = this.#withCombination(combination, this.#givenAt(position));
      return reference === null ? null : { reference, type, refusal: null };
    }
    // If some may not read a property, a look-up by it would tell them whose value it is.
    const by = this.#keysOf(operation).find(
      ({ property }) => this.#caller === null || rightsOf(this.#declarations).guardOf(type, property) === undefined,
    );
    if (declaration === undefined || by === undefined) return null;
    const reference = this.#newHolder(by.space, this.#sameForAll(by.space, by.key)) ?? this.#holder(by.space, by.key);
    if (reference === null) return null;
    const keptProperty = emailSubjectIn(by.space, this.#declarations)?.property;
    return { reference, type, refusal: takenKey(declaration, by.property, by.key), keptProperty };
  }

  /** One text for all spellings of a key. */
  #sameForAll(space: string, key: string): string {
    return emailSubjectIn(space, this.#declarations) === null ? storedKey(key) : foldedEmail(key);
  }

  #keysOf({ type, properties }: Creation) {
    const declaration = this.#declarations.entities.get(type);
    return (declaration === undefined ? [] : keySpaces(declaration)).flatMap(({ space, property }) => {
      const key = Object.hasOwn(properties, property) ? properties[property] : null;
      return typeof key === 'string' ? { space, property, key } : [];
    });
  }

  #newHolder(space: string, key: string): EntityReference | null {
    const created = this.#created.get(`${space} ${key}`);
    return created === undefined ? null : { created };
  }

  #holder(space: string, given: string): EntityId | null {
    const subject = emailSubjectIn(space, this.#declarations);
    if (subject !== null) return peopleNamed(this.#whole.draft, given, subject)[0]?.id ?? null;
    return readEach(spellingsOf(given), (key) => this.#whole.unique(space, key)).find((id) => id !== null) ?? null;
  }

  #withCombination(combination: Combination, given: Given): EntityReference | null {
    const key = this.#keyOf(combination, given);
    if (key === null) return null;
    const holder = this.#newHolder(combination.space, key) ?? this.#visibleHolder(combination, given);
    // An earlier upsert may have found the entity in another way, and changed a part.
    const earlier = holder === null ? undefined : this.#changed.get(nameOf(holder));
    return earlier === undefined || this.#keyOf(combination, merged(given, earlier)) === key ? holder : null;
  }

  /** If the entity or a part is hidden, the upsert is a creation. Its CONFLICT is told only to those who may create such an entity. */
  #visibleHolder(combination: Combination, { properties, ends }: Given): EntityId | null {
    const ids = combination.associations.map((type) => ends.get(type));
    if (!ids.every((id) => typeof id === 'number')) return null;
    const [holder] = holdersOf(this.#whole, combination, { properties, ends: ids });
    return holder && (this.#caller === null || isFoundBy(this.#caller, combination, holder)) ? holder.id : null;
  }

  #givenAt(position: number): Given {
    const operation = this.#operations[position];
    const ends = associationsOf(this.#operations, position).map(({ type, to }) => {
      const found = typeof to === 'number' || to === null ? undefined : this.present.get(to.created);
      return [type, found?.reference ?? to] as const;
    });
    return { properties: isCreation(operation) ? operation.properties : {}, ends: new Map(ends) };
  }

  #keyOf(combination: Combination, { properties, ends }: Given): string | null {
    const named = combination.associations.map((type) => {
      const end = ends.get(type) ?? null;
      return end === null ? null : nameOf(end);
    });
    return combinedKey(combination, this.#declarations.entities.get(combination.type), { properties, ends: named });
  }
}

/** An entity that the command creates has no id yet, so its position stands for it. */
function nameOf(reference: EntityReference): EntityId | string {
  return typeof reference === 'number' ? reference : `#${reference.created}`;
}

function merged(first: Given | undefined, { properties, ends }: Given): Given {
  return { properties: { ...first?.properties, ...properties }, ends: new Map([...(first?.ends ?? []), ...ends]) };
}

/** An operation that refers to another one, which creates nothing now, refers to the entity instead. */
function withReferences(operation: Operation, present: SettledCommand['present']): Operation {
  const references = (['id', 'from', 'to'] as const).flatMap((name) => {
    const given: unknown = (operation as { readonly [name: string]: unknown })[name];
    if (typeof given !== 'object' || given === null || !('created' in given)) return [];
    const found = present.get(Number(given.created));
    return found === undefined ? [] : [[name, found.reference] as const];
  });
  return references.length === 0 ? operation : { ...operation, ...(Object.fromEntries(references) as object) };
}
