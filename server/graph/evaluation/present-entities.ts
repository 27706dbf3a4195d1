import { keySpaces, type Declarations, type KeySpace } from '../declarations.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import { spellingsOf, storedKey } from '../key-text.ts';
import { rightsOf } from '../rules/read-rights.ts';
import { isCreation, type Command, type EntityReference, type Operation } from './command.ts';
import { KeysMissing, type GraphView } from './graph-view.ts';
import { takenKey } from './unique-keys.ts';

/** An entity that an operation wanted to create, and that is there already. */
export interface PresentEntity {
  /** An earlier operation of the command may have created it. */
  readonly reference: EntityReference;
  readonly type: EntityType;
  /** The refusal of a creation. Clients that may not read the entity get it. */
  readonly refusal: ReturnType<typeof takenKey>;
}

/** A command whose `put-entity` operations have become updates where the entity is there. */
export interface SettledCommand {
  readonly command: Command;
  /** By the positions of these operations. */
  readonly present: ReadonlyMap<number, PresentEntity>;
}

/** Everything after it, such as the rules, sees plain creations and updates. Throws KeysMissing if the view does not know a key. */
export function settle(command: Command, view: GraphView, declarations: Declarations): SettledCommand {
  const present = new Map<number, PresentEntity>();
  if (!command.operations.some(({ kind }) => kind === 'put-entity')) return { command, present };
  /** The positions of the operations that give new entities their keys. */
  const created = new Map<string, number>();
  const operations = command.operations.map((given, position): Operation => {
    const operation = withReferences(given, present);
    if (!isCreation(operation)) return operation;
    const { type, properties } = operation;
    const declaration = declarations.entities.get(type);
    const spaces = declaration === undefined ? [] : keySpaces(declaration);
    const keys = spaces.flatMap(({ space, property }) => {
      const key = Object.hasOwn(properties, property) ? properties[property] : null;
      return typeof key === 'string' ? [{ space, property, key, text: `${space} ${storedKey(key)}` }] : [];
    });
    // If some may not read a property, a look-up by it would tell them whose value it is.
    const isOpen = ({ property }: KeySpace): boolean =>
      command.actor === undefined || rightsOf(declarations).guardOf(type, property) === undefined;
    const by = keys.find(isOpen);
    if (operation.kind === 'put-entity' && declaration !== undefined && by !== undefined) {
      const before = created.get(by.text);
      const reference = before === undefined ? holderOf(view, by) : { created: before };
      if (reference !== null) {
        present.set(position, { reference, type, refusal: takenKey(declaration, by.property, by.key) });
        return { kind: 'update-entity', id: reference, expectedType: type, properties, ifVersion: null };
      }
    }
    for (const { text } of keys) created.set(text, position);
    return operation;
  });
  return { command: { ...command, operations }, present };
}

function holderOf(view: GraphView, { space, key }: { readonly space: string; readonly key: string }): EntityId | null {
  const spellings = spellingsOf(key);
  const holders = spellings.map((spelling) => view.unique(space, spelling));
  const missing = spellings.filter((_, position) => holders[position] === undefined);
  if (missing.length > 0) throw new KeysMissing(missing.map((each) => ({ kind: 'unique', type: space, key: each })));
  return holders.find((id) => typeof id === 'number') ?? null;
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
