/**
 * Authorizes a command by the rules of the schema, on the same state that the command changes. Everything that the command names or changes is
 * checked before the first operation. New and changed entities are checked again at the end, so that a client cannot create an entity in
 * another's name, or give one away. All consequences of an allowed deletion are allowed.
 */
import type { CacheKey } from '../cache-key.ts';
import { declaredAssociation, declaredInverse } from '../declarations.ts';
import type { AccessPath, AccessRules, Allowed, EntityRight } from '../access-rules.ts';
import type { Entity } from '../entity.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import { associationName, entityTypeName, propertyName } from '../schema-names.ts';
import { subjectEntity, isReached } from './access-paths.ts';
import type { Command, EntityReference, Operation, OperationOf } from './command.ts';
import type { GraphDraft } from './graph-draft.ts';
import { nameOf, Refusal } from './refusal.ts';
import type { GraphOverlay } from './graph-overlay.ts';
import { KeysMissing, type GraphView } from './graph-view.ts';

/** An association, from the end whose field has the rules. */
interface ChangedEdge {
  readonly act: 'add' | 'remove';
  readonly type: AssociationType;
  readonly from: EntityReference;
  readonly to: EntityReference;
  /** The client has not named `to`, and may not know of it. */
  readonly isImplied?: boolean;
}

/** By how much the clock of a client may be ahead. */
const clockErrorMsMax = 60_000;

export class CommandAuthorization {
  /** Entities that the command names and the subject may not read. For the subject they do not exist. */
  readonly hidden = new Set<EntityId>();
  readonly #draft: GraphDraft;
  readonly #view: GraphView;
  /** What the view was asked for and does not know. */
  readonly #missing: CacheKey[] = [];
  readonly #rules: AccessRules;
  /** The subject of the token; null: it has none. */
  readonly #actor: string | null;
  readonly #operations: readonly Operation[];
  /** Entities that the command changes, as they were before it. */
  readonly #changed = new Map<EntityId, Entity>();
  /** Associations of new entities. Their paths can only be followed at the end. */
  readonly #ofCreated: (ChangedEdge & { readonly paths: readonly AccessPath[] })[] = [];
  /** The entity of the subject: before the command, then after it. */
  #subject: EntityId | null = null;
  #hadSubject = false;
  #refusal: Refusal | null = null;

  constructor(draft: GraphDraft, rules: AccessRules, { operations, actor = null }: Command) {
    this.#draft = draft;
    this.#view = noting(draft.view, this.#missing);
    this.#rules = rules;
    this.#actor = actor;
    this.#operations = operations;
  }

  /** Call it before the draft changes. Throws Refusal, and KeysMissing with all that the view lacks. */
  authorizeBefore(): void {
    this.#findSubject();
    this.#hadSubject = this.#subject !== null;
    for (const operation of this.#operations) this.#authorize(operation);
    this.#end();
  }

  /** Call it when all operations are evaluated. Throws as before. */
  authorizeAfter(results: readonly OperationResult[]): void {
    this.#findSubject();
    for (const { id, type } of results) if (id !== null && type) this.#authorizeCreated(id);
    for (const [id, before] of this.#changed) this.#authorizeChanged(id, before);
    const idOf = (reference: EntityReference): EntityId =>
      typeof reference === 'number' ? reference : (results[reference.created]?.id ?? (0 as EntityId));
    for (const edge of this.#ofCreated) if (this.#isOpen(edge, edge.paths, idOf) === false) this.#refuseEdge(edge);
    this.#end();
  }

  #findSubject(): void {
    const { subject } = this.#rules;
    this.#subject = (subject && subjectEntity(this.#view, subject, this.#actor)) ?? null;
    this.#end();
  }

  /** Throws KeysMissing with all missing keys together, or else the refusal. */
  #end(): void {
    if (this.#missing.length > 0) throw new KeysMissing(this.#missing);
    if (this.#refusal !== null) throw this.#refusal;
  }

  #authorize(operation: Operation): void {
    switch (operation.kind) {
      case 'create-entity':
      case 'put-entity':
      case 'call':
        return;
      case 'module':
        return this.#refuse('do this');
      case 'update-entity':
        // An update without properties names the entity only to change its associations.
        if (Object.keys(operation.properties).length === 0) return void this.#see(operation.id);
        this.#change(operation.id, 'update');
        return this.#changeProperties(operation);
      case 'delete-entity':
        return this.#change(operation.id, 'delete');
      case 'add-association':
        this.#authorizeTime(operation);
        return this.#changeEdge({ ...operation, act: 'add' });
      case 'remove-association':
        return this.#changeEdge({ ...operation, act: 'remove' });
      case 'change-association-type':
        this.#changeEdge({ ...operation, act: 'remove' });
        return this.#changeEdge({ ...operation, type: operation.newType, act: 'add' });
      case 'set-association':
        return this.#authorizeSetting(operation);
    }
  }

  /** Associations may have a time in the future, such as the date of an event, unless a module refuses that. */
  #authorizeTime({ time, type }: OperationOf<'add-association'>): void {
    if (time === null || time <= this.#draft.now + clockErrorMsMax) return;
    const declaration = declaredAssociation(this.#draft.declarations, type);
    if (this.#draft.declarations.modules?.some((module) => module.refusesFutureTime?.(declaration)))
      this.#refuse(`give this ${associationName(declaration)} a time in the future`);
  }

  #authorizeSetting({ from, type, to }: OperationOf<'set-association'>): void {
    this.#see(from);
    const others = this.#othersThan(to, from, type);
    for (const other of others) this.#authorizeEdge({ from, type, to: other, act: 'remove', isImplied: true });
    if (to !== null) this.#changeEdge({ from, type, to, act: 'add' });
    // There is no association to authorize, but the operation still changes the entity.
    else if (others.length === 0 && !this.#hasOwnRules(type)) this.#change(from, 'update');
  }

  /** Where a single association leads to now, if it is about to lead elsewhere. */
  #othersThan(to: EntityReference | null, from: EntityReference, type: AssociationType): readonly EntityId[] {
    if (typeof from !== 'number') return [];
    const count = this.#view.count(from, type) ?? 0;
    const edges = count === 0 ? [] : (this.#view.list(from, type, count + 1)?.edges ?? []);
    return edges.map((edge) => edge.to).filter((other) => other !== to);
  }

  /** The entity, if the subject can read it. New entities are authorized at the end of the command. */
  #see(reference: EntityReference): Entity | null {
    const entity = typeof reference === 'number' ? this.#view.entity(reference) : null;
    if (!entity) return null;
    const isVisible = this.#may('read', entity);
    if (isVisible === false) this.hidden.add(entity.id);
    return isVisible === true ? entity : null;
  }

  /** `association`: the type of the association that changes the entity; absent: the client has named the entity itself. */
  #change(reference: EntityReference, act: 'update' | 'delete', association?: string): void {
    const entity = this.#see(reference);
    if (entity === null) return;
    if (act === 'update') this.#changed.set(entity.id, entity);
    if (this.#may(act, entity) !== false) return;
    const reason =
      association === undefined
        ? ''
        : `, to which the association ${associationName(declaredAssociation(this.#draft.declarations, association))} belongs`;
    const verb = act === 'update' ? 'change' : act;
    this.#refuse(`${verb} ${this.#nameOf(entity)}${reason}`, this.#rules.types.get(entity.type)?.[act]);
  }

  /** Who may not read a property may not change it either: whether the entity changes would tell its value. */
  #changeProperties({ id, properties }: OperationOf<'update-entity'>): void {
    const entity = this.#see(id);
    if (entity === null || this.#subject === null) return;
    for (const [name, paths] of this.#rules.properties.get(entity.type) ?? []) {
      if (!Object.hasOwn(properties, name)) continue;
      if (isReached(this.#view, paths, { from: entity.id, subject: this.#subject }) !== false) continue;
      const property = this.#draft.declarations.entities.get(entity.type)?.properties.get(name);
      const shown = property === undefined ? name : propertyName(property);
      this.#refuse(`change the ${shown} of ${this.#nameOf(entity)}, which you may not read`, paths);
    }
  }

  #changeEdge(edge: ChangedEdge): void {
    this.#see(edge.from);
    this.#see(edge.to);
    this.#authorizeEdge(edge);
  }

  #authorizeEdge(edge: ChangedEdge): void {
    const { associations } = this.#rules;
    const { act, type, from, to } = edge;
    const declaration = declaredAssociation(this.#draft.declarations, type);
    const inverse = declaredInverse(this.#draft.declarations, declaration);
    const isStatedBack = !associations.has(type) && inverse !== null && associations.has(inverse.type);
    const stated = isStatedBack ? { ...edge, type: inverse.type, from: to, to: from } : edge;
    const paths = associations.get(stated.type)?.[act] ?? null;
    if (paths !== null) return this.#authorizeStated(stated, paths);
    // Like a foreign key, an association belongs to its single end.
    const isOfBoth = inverse !== null && inverse.single === declaration.single;
    if (isOfBoth || inverse === null || declaration.single) this.#change(from, 'update', type);
    if (!isOfBoth && (inverse === null || declaration.single)) return;
    this.#change(to, 'update', type);
    // If the client has named the hidden entity, the evaluation refuses with NOT_FOUND instead.
    if (edge.isImplied === true && typeof to === 'number' && this.hidden.has(to)) this.#refuseEdge(edge);
  }

  #hasOwnRules(type: AssociationType): boolean {
    const { associations } = this.#rules;
    const { inverse } = declaredAssociation(this.#draft.declarations, type);
    return associations.has(type) || (inverse !== null && associations.has(inverse));
  }

  #authorizeStated(edge: ChangedEdge, paths: readonly AccessPath[]): void {
    const isHidden = [edge.from, edge.to].some((end) => typeof end === 'number' && this.hidden.has(end));
    // The evaluation refuses with NOT_FOUND.
    if (isHidden && edge.isImplied !== true) return;
    const isOfCreated = (path: AccessPath): boolean => typeof startOf(edge, path) !== 'number';
    const known = paths.filter((path) => !isOfCreated(path));
    if (this.#isOpen(edge, known, (id) => id as EntityId) !== false) return;
    if (known.length === paths.length) return this.#refuseEdge(edge);
    this.#ofCreated.push({ ...edge, paths: paths.filter(isOfCreated) });
  }

  #authorizeCreated(id: EntityId): void {
    const entity = this.#view.entity(id);
    if (!entity) return;
    const { subject } = this.#rules;
    const isPerson = entity.type === subject?.type && typeof entity.properties[subject.property] === 'string';
    const name = entityTypeName(this.#draft.declarations, entity.type);
    if (isPerson && id !== this.#subject) this.#refuse(`create a ${name} for somebody else's ${this.#subjectName}`);
    else if (this.#may('create', entity) === false)
      this.#refuse(`create such a ${name}`, this.#rules.types.get(entity.type)?.create);
  }

  #authorizeChanged(id: EntityId, before: Entity): void {
    const entity = this.#view.entity(id);
    if (!entity) return;
    const { subject } = this.#rules;
    const isOther = (property: string): boolean => entity.properties[property] !== before.properties[property];
    if (entity.type === subject?.type && isOther(subject.property))
      this.#refuse(`change the ${this.#subjectName} of ${this.#nameOf(entity)}, by which tokens find it`);
    else if (this.#may('update', entity) === false)
      this.#refuse(`change ${this.#nameOf(entity)} in such a way that you could not change it afterwards`);
  }

  /** Undefined: not known yet. */
  #may(act: EntityRight, { id, type }: Entity): boolean | undefined {
    const paths = this.#rules.types.get(type)?.[act] ?? null;
    if (paths === null && (act === 'read' || this.#rules.subject === null)) return true;
    if (this.#subject === null) return false;
    return paths === null || isReached(this.#view, paths, { from: id, subject: this.#subject });
  }

  #isOpen(
    edge: ChangedEdge,
    paths: readonly AccessPath[],
    idOf: (reference: EntityReference) => EntityId,
  ): boolean | undefined {
    const subject = this.#subject;
    if (subject === null) return false;
    let isKnown = true;
    for (const path of paths) {
      const isOpen = isReached(this.#view, [path], { from: idOf(startOf(edge, path)), subject });
      if (isOpen === true) return true;
      if (isOpen === undefined) isKnown = false;
    }
    return isKnown ? false : undefined;
  }

  #refuseEdge({ act, type, from, to, isImplied = false }: ChangedEdge): void {
    const { declarations } = this.#draft;
    const declaration = declaredAssociation(declarations, type);
    const { fromType, toType } = declaration;
    const association = associationName(declaration);
    if (isImplied) return this.#refuse(`replace this ${association}`);
    const name = (end: EntityReference, ofType: string): string =>
      typeof end === 'number'
        ? this.#nameOf({ type: this.#view.entity(end)?.type ?? ofType, id: end })
        : `the new ${entityTypeName(declarations, ofType)}`;
    const allowed = this.#rules.associations.get(type)?.[act];
    this.#refuse(`${act} the ${association} from ${name(from, fromType)} to ${name(to, toType)}`, allowed);
  }

  /** `allowed`: who may do it, so that the author of an app need not guess which rule refused. */
  #refuse(what: string, allowed: Allowed = null): void {
    const { subject } = this.#rules;
    if (subject === null) {
      this.#refusal ??= new Refusal('FORBIDDEN', `you may not ${what}: only operators may`);
      return;
    }
    const type = entityTypeName(this.#draft.declarations, subject.type);
    const own = `first create the ${type} with the ${this.#subjectName} ${JSON.stringify(this.#actor)}, as whom you act`;
    const isNew = this.#subject === null && !this.#hadSubject;
    const paths = allowed === null ? '' : allowed.map(({ text }) => text).join(', ') || 'nobody';
    const rule = paths === '' ? '' : ` (the schema allows it to: ${paths})`;
    const why = this.#actor === null ? ': your token names no subject' : isNew ? `: ${own}` : rule;
    this.#refusal ??= new Refusal('FORBIDDEN', `you may not ${what}${why}`);
  }

  #nameOf(entity: Pick<Entity, 'type' | 'id'>): string {
    return nameOf(this.#draft.declarations, entity);
  }

  /** The name of the property that holds subjects. */
  get #subjectName(): string {
    const { type = '', property = '' } = this.#rules.subject ?? {};
    const declaration = this.#draft.declarations.entities.get(type)?.properties.get(property);
    return declaration === undefined ? property : propertyName(declaration);
  }
}

function startOf({ from, to }: ChangedEdge, { isFromTarget }: AccessPath): EntityReference {
  return isFromTarget ? to : from;
}

/** The same view, which also adds every key that it does not know to `missing`. */
function noting(view: GraphOverlay, missing: CacheKey[]): GraphView {
  const noted = <Value>(value: Value | undefined, key: CacheKey): Value | undefined => {
    if (value === undefined) missing.push(key);
    return value;
  };
  return {
    entity: (id) => noted(view.entity(id), { kind: 'entity', id }),
    unique: (type, key) => noted(view.unique(type, key), { kind: 'unique', type, key }),
    association: (from, type, to) => noted(view.association(from, type, to), { kind: 'association', from, type, to }),
    count: (from, type) => noted(view.count(from, type), { kind: 'count', from, type }),
    list: (from, type, length) =>
      noted(view.list(from, type, length), { kind: 'list', from, type, length: view.lengthBelow(from, type, length) }),
  };
}
