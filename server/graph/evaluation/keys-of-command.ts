import { cacheKeyText, type CacheKey } from '../cache-key.ts';
import {
  associationsFrom,
  inverseTypes,
  keySpaces,
  storedEntityType,
  type Declarations,
  type KeySpace,
} from '../declarations.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import { emailSubjectIn, keysOfName } from '../person-names.ts';
import { spellingsOf } from '../key-text.ts';
import { smallDeletionEdgesMax } from '../limits.ts';
import type { Command, EntityReference, Operation, PropertyChanges, OperationOf } from './command.ts';
import { isKnown, type GraphView } from './graph-view.ts';

/**
 * The keys that the evaluation of a valid command will read, as far as the command and the optional view show them. Deleting an entity
 * takes several rounds: first its type becomes known, then its counts, then its edges. Keys that the view knows are left out.
 */
export function keysOfCommand(command: Command, declarations: Declarations, view?: GraphView): CacheKey[] {
  const collector = new KeyCollector(declarations, view);
  if (command.session !== undefined) collector.addEntity(command.session.person);
  for (const operation of command.operations) collector.addOperation(operation);
  return collector.keys;
}

class KeyCollector {
  /** By their texts, so that each is there once. Null: none so far, since the view usually knows them all. */
  #keys: Map<string, CacheKey> | null = null;
  readonly #declarations: Declarations;
  readonly #view: GraphView | undefined;

  constructor(declarations: Declarations, view: GraphView | undefined) {
    this.#declarations = declarations;
    this.#view = view;
  }

  get keys(): CacheKey[] {
    return this.#keys === null ? [] : [...this.#keys.values()];
  }

  addOperation(operation: Operation): void {
    switch (operation.kind) {
      case 'create-entity':
      case 'put-entity':
        return this.#addUnique(operation.type, operation.properties);
      case 'update-entity':
        return this.#addUpdate(operation);
      case 'delete-entity':
        return this.#addDeletion(operation);
      case 'set-association':
        return this.#addSetting(operation);
      case 'add-association':
      case 'remove-association':
        return this.#addEdge(operation, operation.type);
      case 'change-association-type':
        this.#addEdge(operation, operation.type);
        return this.#addEdge(operation, operation.newType);
      case 'purge-property': {
        const { id, type, to } = operation;
        return to === null ? this.addEntity(id) : this.#addEdge({ from: id, to }, type);
      }
      // Only the function or the module knows what it reads.
      case 'module':
      case 'call':
    }
  }

  #addSetting({ from, type, to }: OperationOf<'set-association'>): void {
    this.addEntity(from);
    if (to !== null) this.#addEdge({ from, to }, type);
    if (typeof from !== 'number') return;
    this.#addCount(from, type);
    this.#addEdgesOf(from, [type]);
    // `followSingleAssociations` reads the former association and its end.
    for (const edge of this.#view?.list(from, type, 1)?.edges.slice(0, 1) ?? []) this.#addEdge(edge, type);
  }

  #addUpdate(operation: OperationOf<'update-entity'>): void {
    this.addEntity(operation.id);
    const type = operation.expectedType ?? this.#typeOf(operation.id);
    if (type !== null) this.#addUnique(type, operation.properties);
    const entity = typeof operation.id === 'number' ? this.#view?.entity(operation.id) : null;
    if (entity && this.#changesKey(entity.type, operation.properties)) this.#addUnique(entity.type, entity.properties);
  }

  #addDeletion(operation: OperationOf<'delete-entity'>): void {
    const { id } = operation;
    if (typeof id !== 'number') return;
    this.addEntity(id);
    const type = this.#typeOf(id) ?? operation.expectedType;
    if (type === null) return;
    this.#addUnique(type, this.#view?.entity(id)?.properties ?? {});
    const associations = associationsFrom(this.#declarations, type);
    for (const { type: association } of associations) this.#addCount(id, association);
    this.#addEdgesOf(
      id,
      associations.map((association) => association.type),
    );
  }

  /** Adds the edges of an entity that is small enough to be deleted at once, and the counts at their other ends. */
  #addEdgesOf(id: EntityId, types: readonly AssociationType[]): void {
    const counts = types.map((type) => this.#view?.count(id, type) ?? Number.NaN);
    const edges = counts.reduce((sum, count) => sum + count, 0);
    // While a count is unknown, the sum is NaN, which also ends here.
    if (!(edges <= smallDeletionEdgesMax)) return;
    types.forEach((type, position) => {
      const length = (counts[position] ?? 0) + 1;
      if (length === 1) return;
      this.#add({ kind: 'list', from: id, type, length });
      const prefix = this.#view?.list(id, type, length);
      const declaration = this.#declarations.associations.get(type);
      const inverses = declaration === undefined ? [] : inverseTypes(declaration);
      for (const edge of prefix?.edges ?? []) for (const inverse of inverses) this.#addCount(edge.to, inverse);
    });
  }

  #addEdge(edge: { readonly from: EntityReference; readonly to: EntityReference }, type: AssociationType): void {
    const { from, to } = edge;
    this.addEntity(from);
    this.addEntity(to);
    // An entity that this command creates has no edges yet.
    if (typeof from === 'number' && typeof to === 'number') this.#add({ kind: 'association', from, type, to });
    if (typeof from === 'number') this.#addCount(from, type);
    const inverse = this.#declarations.associations.get(type)?.inverse ?? null;
    if (typeof to === 'number' && inverse !== null) this.#addCount(to, inverse);
  }

  addEntity(reference: EntityReference): void {
    if (typeof reference === 'number') this.#add({ kind: 'entity', id: reference });
  }

  #addCount(from: EntityId, type: AssociationType): void {
    this.#add({ kind: 'count', from, type });
  }

  #spacesOf(type: EntityType): readonly KeySpace[] {
    const declaration = storedEntityType(this.#declarations, type);
    return declaration === undefined ? [] : keySpaces(declaration);
  }

  #changesKey(type: EntityType, changes: PropertyChanges): boolean {
    return this.#spacesOf(type).some(({ property }) => Object.hasOwn(changes, property));
  }

  #addUnique(type: EntityType, properties: PropertyChanges): void {
    for (const { space, property } of this.#spacesOf(type)) {
      const key = Object.hasOwn(properties, property) ? properties[property] : null;
      if (typeof key !== 'string') continue;
      for (const spelling of spellingsOf(key)) this.#add({ kind: 'unique', type: space, key: spelling });
      const subject = emailSubjectIn(space, this.#declarations);
      if (subject !== null) for (const each of keysOfName(key, subject)) this.#add(each);
    }
  }

  #typeOf(reference: EntityReference): EntityType | null {
    return typeof reference === 'number' ? (this.#view?.entity(reference)?.type ?? null) : null;
  }

  #add(key: CacheKey): void {
    if (this.#view !== undefined && isKnown(this.#view, key)) return;
    (this.#keys ??= new Map()).set(cacheKeyText(key), key);
  }
}
