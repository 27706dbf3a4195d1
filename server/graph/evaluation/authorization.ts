/**
 * Authorizes a command by the rules of the schema, on the same state that the command changes. Everything that the command names or changes is
 * checked before the first operation. New and changed entities are checked again at the end, so that a client cannot create an entity in
 * another's name, or lose the right to one. These rights must not rest on the change itself (`founding.ts`). All consequences of an allowed deletion are allowed.
 */
import { declaredAssociation, declaredInverse, owningEnds, type PropertyDeclaration } from '../declarations.ts';
import { isClosed, clausesOf, explained, isOpen, nobody, noRule, ruleOfTakingBack } from '../rules/access-rules.ts';
import type { AccessRules, Clause, EntityRight, Rule } from '../rules/access-rules.ts';
import { anyChange, refusalOfAction, ruleOfAction } from '../rules/actions.ts';
import { ruleAfterUpdate } from '../rules/after-update.ts';
import { excludesSomebody } from '../rules/compiled-rules.ts';
import type { Entity } from '../entity.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import { associationName, entityTypeName, propertyName } from '../schema-names.ts';
import type { DeletionScope } from '../deletion/doomed.ts';
import { graphForRules, RuleCheck } from './rule-check.ts';
import type { CheckedGraph } from './checked-graph.ts';
import { isCreation, type Command, type EntityReference, type Operation, type OperationOf } from './command.ts';
import type { GraphDraft } from './graph-draft.ts';
import type { Decisions, NeededRight } from './decision.ts';
import type { RuleConditions } from '../rules/rule-conditions.ts';
import { unfoundedOf, type Claim } from './founding.ts';
import type { PendingEdge } from './pending-changes.ts';
import { nameOf, Refusal } from './refusal.ts';
import { hasSameValue } from './same-value.ts';
import { refuseUncovering, refuseUndeclared } from './strict-writes.ts';

/** An association, from the end whose field has the rules. */
interface ChangedEdge {
  readonly act: 'add' | 'remove';
  readonly type: AssociationType;
  readonly from: EntityReference;
  readonly to: EntityReference;
  /** The rules decide even if an end is hidden: the client replaces the association, or takes it back. */
  readonly mayBeHidden?: boolean;
}

/** An association that the command names, with the checks that it still needs at the end. */
interface NamedEdge {
  readonly edge: ChangedEdge;
  /** The ends that must allow the change, since it has no grants of its own. */
  readonly owners: readonly EntityReference[];
  /** The clauses about new entities. Their paths can only be followed at the end. */
  readonly later: { readonly edge: ChangedEdge; readonly rule: Rule; readonly needed: NeededRight }[];
}

interface RefusableClaim extends Claim {
  readonly needed: NeededRight;
  /** `remark`: follows the name of the change in the message. */
  readonly refuse: (remark: string) => void;
}

const unfoundedRemark = ', since a change cannot give the right to make it';

/** By how much the clock of a client may be ahead. */
const clockErrorMsMax = 60_000;

export class CommandAuthorization {
  /** Entities that the command names and the subject may not read. For the subject they do not exist. */
  readonly hidden = new Set<EntityId>();
  /** Operations that may name a hidden entity, because the subject takes back what is its own. */
  readonly #takingBack = new Set<Operation>();
  readonly #draft: GraphDraft;
  readonly #scope: DeletionScope;
  #view: CheckedGraph;
  readonly #rules: AccessRules;
  /** The subject of the token; null: it has none. */
  readonly #actor: string | null;
  readonly #operations: readonly Operation[];
  /** Entities that the command changes, as they were before it. */
  readonly #changed = new Map<EntityId, Entity>();
  /** The rule that each of them must meet after the command. */
  readonly #rulesAfter = new Map<EntityId, Rule>();
  readonly #edges: NamedEdge[] = [];
  /** The rights that are checked at the end. */
  readonly #claims: RefusableClaim[] = [];
  /** Properties that the command names and the subject may not write. They must keep their values. */
  readonly #kept: { readonly before: Entity; readonly property: PropertyDeclaration; readonly rule: Rule }[] = [];
  /** On the graph before the command, then on that after it. */
  #check: RuleCheck;
  readonly #hadSubject: boolean;
  #refusal: Refusal | null = null;
  readonly #decisions: Decisions | undefined;

  /** Call it before the draft changes. Throws KeysMissing. */
  constructor(
    scope: DeletionScope & { readonly decisions?: Decisions },
    rules: AccessRules,
    { operations, actor = null }: Command,
  ) {
    this.#draft = scope.draft;
    this.#scope = scope;
    this.#decisions = scope.decisions;
    this.#view = graphForRules(scope);
    this.#rules = rules;
    this.#actor = actor;
    this.#operations = operations;
    this.#check = new RuleCheck(this.#view, actor);
    this.#hadSubject = this.#subject !== null;
  }

  /** Call it before the draft changes. Throws Refusal, and KeysMissing with all that the view lacks. */
  authorizeBefore(): void {
    this.#authorizeAction(anyChange);
    for (const operation of this.#operations) this.#authorize(operation);
    this.#end();
  }

  /** What the rules mean for the client, at the latest check. */
  get conditions(): RuleConditions {
    return this.#check.conditions;
  }

  /** The entities that do not exist for an operation. Call it after `authorizeBefore`. */
  hiddenFrom(operation: Operation): ReadonlySet<EntityId> {
    return this.#takingBack.has(operation) ? new Set() : this.hidden;
  }

  /** Call it when all operations are evaluated. Throws as before. */
  authorizeAfter(results: readonly OperationResult[]): void {
    const hasChecksLeft =
      this.#changed.size + this.#kept.length > 0 || this.#edges.some(({ later }) => later.length > 0);
    if (!hasChecksLeft && results.every(({ id }) => id === null)) return this.#end();
    if (this.#draft.deletions.length > 0) this.#view = graphForRules(this.#scope);
    this.#check = new RuleCheck(this.#view, this.#actor, this.#check);
    // A person who will be refused all changes may still sign up, but not use that command for more.
    if (!this.#hadSubject && this.#operations.length > 1) this.#authorizeAction(anyChange);
    for (const { id, type } of results) if (id !== null && type) this.#authorizeCreated(id);
    for (const [id, before] of this.#changed) this.#authorizeChanged(id, before);
    const edges = this.#edges.map((named) => this.#authorizeLater(named, results));
    for (const { before, property, rule } of this.#kept) {
      const after = this.#view.entity(before.id);
      if (after && !hasSameValue(property, before, after))
        this.#refuse(`change the ${propertyName(property)} of ${this.#nameOf(before)}`, rule);
    }
    // An explanation names every right that is missing.
    if (this.#decisions === undefined) this.#end();
    const command = { scope: this.#scope, check: this.#check, changed: this.#changed, edges };
    for (const claim of unfoundedOf(this.#claims, command)) {
      this.#decisions?.set(claim.needed, 'unfounded');
      claim.refuse(unfoundedRemark);
    }
    this.#end();
  }

  #authorizeLater({ edge, owners, later }: NamedEdge, results: readonly OperationResult[]): PendingEdge {
    const idOf = (reference: EntityReference): EntityId =>
      typeof reference === 'number' ? reference : (results[reference.created]?.id ?? (0 as EntityId));
    const change = Symbol();
    for (const { edge: stated, rule, needed } of later) {
      const refuse = (remark: string): void => this.#refuseEdge(stated, remark);
      this.#claim({ change, rule, from: idOf(stated.from), to: idOf(stated.to), needed, refuse });
    }
    const [from, to] = [idOf(edge.from), idOf(edge.to)];
    const created = [from, to].filter((id) => this.#draft.view.hasCreated(id));
    return { from, type: edge.type, to, needs: [change, ...created, ...owners.map(idOf)] };
  }

  #claim(claim: RefusableClaim): void {
    const isRefused = this.#allows(claim.rule, claim.from, claim.to) === false;
    this.#decisions?.set(claim.needed, isRefused ? 'refused' : 'allowed');
    if (isRefused) claim.refuse('');
    else this.#claims.push(claim);
  }

  /** `what`: names the change in a refusal. */
  #claimAt(id: EntityId, right: Omit<NeededRight, 'from'>, what: (remark: string) => string): void {
    const { rule } = right;
    const needed = { from: id, later: rule, ...right };
    this.#claim({ change: id, rule, from: id, needed, refuse: (remark) => this.#refuse(what(remark), rule) });
  }

  get #subject(): EntityId | null {
    return this.#check.subject;
  }

  /** Throws KeysMissing with all missing keys together, or else the refusal. */
  #end(): void {
    this.#view.needAll();
    if (this.#refusal !== null) throw this.#refusal;
  }

  /** The type of a referenced entity. Undefined if the entity does not exist for the subject. */
  #typeOf(reference: EntityReference): string | undefined {
    if (typeof reference === 'number') return this.#see(reference)?.type;
    const operation = this.#operations[reference.created];
    return isCreation(operation) ? operation.type : undefined;
  }

  #authorize(operation: Operation): void {
    if (this.#rules.isStrict) refuseUndeclared(this.#draft.declarations, operation, (id) => this.#typeOf(id));
    switch (operation.kind) {
      case 'create-entity':
      case 'put-entity':
        return;
      case 'call':
        return this.#authorizeAction(`Mutation.${operation.name}`);
      case 'module':
      case 'purge-property':
        return this.#refuse('do this');
      case 'update-entity':
        // An update without properties names the entity only to change its associations.
        if (Object.keys(operation.properties).length === 0) return void this.#see(operation.id);
        this.#change(operation.id, 'update');
        return this.#changeProperties(operation);
      case 'delete-entity':
        this.#change(operation.id, 'delete');
        return this.#takeBackEntity(operation);
      case 'add-association':
        this.#authorizeTime(operation);
        return this.#changeEdge(changedEdge(operation, 'add'));
      case 'remove-association':
        this.#changeEdge(changedEdge(operation, 'remove'));
        return this.#takeBackEdge(operation);
      case 'change-association-type':
        this.#changeEdge(changedEdge(operation, 'remove'));
        if (this.#rules.isStrict && this.#typeOf(operation.from) && this.#typeOf(operation.to))
          refuseUncovering(this.#draft, operation);
        return this.#changeEdge({ ...operation, type: operation.newType, act: 'add' });
      case 'set-association':
        return this.#authorizeSetting(operation);
    }
  }

  #authorizeAction(action: string): void {
    const rule = ruleOfAction(this.#rules, action);
    if (!this.#check.allowsAction(rule)) throw new Refusal('FORBIDDEN', refusalOfAction(action, rule));
  }

  #takeBackEntity(operation: OperationOf<'delete-entity'>): void {
    const entity = this.#isHidden(operation.id) && this.#view.entity(existing(operation.id));
    if (!entity) return;
    const rule = ruleOfTakingBack(this.#ruleOf('delete', entity));
    if (this.#allows(rule, entity.id) === true) this.#takingBack.add(operation);
  }

  /** An association with one hidden end is the subject's own if the other end is the subject, or something that it may change. */
  #takeBackEdge(operation: OperationOf<'remove-association'>): void {
    const { from, type, to } = operation;
    if (typeof from !== 'number' || typeof to !== 'number' || this.#isHidden(from) === this.#isHidden(to)) return;
    const own = this.#view.entity(this.#isHidden(from) ? to : from);
    if (!own || !this.#view.association(from, type, to) || this.#refusal !== null) return;
    if (own.id !== this.#subject && this.#may('update', own) !== true) return;
    this.#authorizeEdge({ from, type, to, act: 'remove', mayBeHidden: true });
    if (this.#refusal === null) this.#takingBack.add(operation);
    // The evaluation refuses with NOT_FOUND, which does not tell that the association exists.
    this.#refusal = null;
  }

  #isHidden(reference: EntityReference): boolean {
    return typeof reference === 'number' && this.hidden.has(reference);
  }

  /** A time in the future would keep an association at the top of its lists. */
  #authorizeTime({ time, type }: OperationOf<'add-association'>): void {
    if (time === null || time <= this.#draft.now + clockErrorMsMax || !isClosed(this.#rules)) return;
    const name = associationName(declaredAssociation(this.#draft.declarations, type));
    this.#refuse(`give this ${name} a time in the future`);
  }

  #authorizeSetting({ from, type, to }: OperationOf<'set-association'>): void {
    this.#see(from);
    if (this.#isHidden(from)) return;
    const others = this.#othersThan(to, from, type);
    for (const other of others) this.#authorizeEdge({ from, type, to: other, act: 'remove', mayBeHidden: true });
    if (to !== null) this.#changeEdge({ from, type, to, act: 'add' });
    // There is no association to authorize, but the operation still changes the entity.
    else if (others.length === 0 && !this.#hasOwnGrants(type)) this.#change(from, 'update');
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
    if (act === 'update') this.#noteChanged(entity);
    if (this.#may(act, entity) !== false) return;
    const reason =
      association === undefined
        ? ''
        : `, to which the association ${associationName(declaredAssociation(this.#draft.declarations, association))} belongs`;
    const verb = act === 'update' ? 'change' : act;
    this.#refuse(`${verb} ${this.#nameOf(entity)}${reason}`, this.#ruleOf(act, entity));
  }

  #noteChanged(entity: Entity): void {
    const heldBefore = (rule: Rule): boolean => this.#allows(rule, entity.id) === true;
    this.#changed.set(entity.id, entity);
    this.#rulesAfter.set(entity.id, ruleAfterUpdate(this.#ruleOf('update', entity), heldBefore));
  }

  #changeProperties({ id, properties }: OperationOf<'update-entity'>): void {
    const entity = this.#see(id);
    if (entity === null) return;
    for (const { property, read, write } of this.#rulesOfProperties(entity)) {
      if (![property.name, propertyName(property)].some((name) => Object.hasOwn(properties, name))) continue;
      // Whether the entity changes would tell the value.
      if (this.#allows(read, entity.id) === false)
        this.#refuse(`change the ${propertyName(property)} of ${this.#nameOf(entity)}, which you may not read`, read);
      if (this.#allows(write, entity.id) === false) this.#kept.push({ before: entity, property, rule: write });
    }
  }

  #rulesOfProperties({ type }: Entity) {
    const stated = this.#rules.properties.get(type);
    if (stated === undefined) return [];
    const declared = this.#draft.declarations.entities.get(type)?.properties;
    return [...stated].flatMap(([name, rules]) => {
      const property = declared?.get(name);
      return property === undefined ? [] : { property, ...rules };
    });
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
    const rule = associations.get(stated.type)?.[act] ?? noRule;
    const owners = rule.grants === null ? owningEnds(declaration, inverse).map((end) => edge[end]) : [];
    const named: NamedEdge = { edge, owners, later: [] };
    this.#edges.push(named);
    if (!isOpen(rule)) this.#authorizeStated(named, stated, rule);
    // The client chooses from which end it names a symmetric association.
    if (inverse === declaration && rule.denials.length > 0)
      this.#authorizeStated(named, { ...edge, from: to, to: from }, { grants: null, denials: rule.denials });
    for (const owner of owners) this.#change(owner, 'update', type);
    // Otherwise the evaluation refuses with NOT_FOUND.
    if (edge.mayBeHidden === true && owners.some((owner) => this.#isHidden(owner)))
      this.#refuseEdge(edge, ', which needs the right to change the present one');
  }

  #hasOwnGrants(type: AssociationType): boolean {
    const { associations } = this.#rules;
    const { inverse } = declaredAssociation(this.#draft.declarations, type);
    const { add = noRule, remove = noRule } = associations.get(type) ?? associations.get(inverse ?? '') ?? {};
    return add.grants !== null || remove.grants !== null;
  }

  /** Clauses about entities that exist are decided at once, and those about new entities at the end. */
  #authorizeStated(named: NamedEdge, edge: ChangedEdge, stated: Rule): void {
    const { grants, denials } = stated;
    const { from, to } = edge;
    // The evaluation refuses with NOT_FOUND.
    if ((this.#isHidden(from) || this.#isHidden(to)) && edge.mayBeHidden !== true) return;
    const isAboutNew = ({ where, ofTarget = [] }: Clause): boolean =>
      (where.length > 0 && typeof from !== 'number') || (ofTarget.length > 0 && typeof to !== 'number');
    // A person who signs up with this command is new too.
    const isDeniedLater = (denial: Clause): boolean => isAboutNew(denial) || !this.#hadSubject;
    const isGrantedLater = (grant: Clause): boolean =>
      isAboutNew(grant) || (!this.#hadSubject && excludesSomebody(grant));
    const allows = (rule: Rule) => this.#allows(rule, existing(from), existing(to)) !== false;
    const isGranted =
      grants === null || allows({ grants: grants.filter((each) => !isGrantedLater(each)), denials: [] });
    const later = { grants: isGranted ? null : grants.filter(isGrantedLater), denials: denials.filter(isDeniedLater) };
    const now = denials.filter((each) => !isDeniedLater(each));
    const isDenied = now.length > 0 && !allows({ grants: null, denials: now });
    const isRefused = isDenied || later.grants?.length === 0;
    const field = associationName(declaredAssociation(this.#draft.declarations, edge.type));
    const aboutNew = { grants: grants?.filter(isGrantedLater) ?? null, denials: later.denials };
    const needed = { right: edge.act, rule: stated, from, to, field, later: aboutNew };
    if (isRefused || isOpen(later)) this.#decisions?.set(needed, isRefused ? 'refused' : 'allowed');
    if (isRefused) this.#refuseEdge(edge);
    else if (!isOpen(later)) named.later.push({ edge, rule: later, needed });
  }

  #authorizeCreated(id: EntityId): void {
    const entity = this.#view.entity(id);
    if (!entity) return;
    const { subject } = this.#rules;
    const isPerson = entity.type === subject?.type && typeof entity.properties[subject.property] === 'string';
    const name = entityTypeName(this.#draft.declarations, entity.type);
    if (isPerson && id !== this.#subject) this.#refuse(`create a ${name} for somebody else's ${this.#subjectName}`);
    else
      this.#claimAt(
        id,
        { right: 'create', rule: this.#ruleOf('create', entity) },
        (remark) => `create such a ${name}${remark}`,
      );
    for (const { property, write: rule } of this.#rulesOfProperties(entity)) {
      if (hasSameValue(property, entity, { properties: {} })) continue;
      const field = propertyName(property);
      this.#claimAt(id, { right: 'write', rule, field }, (remark) => `set the ${field} of a new ${name}${remark}`);
    }
  }

  #authorizeChanged(id: EntityId, before: Entity): void {
    const entity = this.#view.entity(id);
    if (!entity) return;
    const { subject } = this.#rules;
    const isOther = (property: string): boolean => entity.properties[property] !== before.properties[property];
    if (entity.type === subject?.type && isOther(subject.property))
      return this.#refuse(`change the ${this.#subjectName} of ${this.#nameOf(entity)}, by which tokens find it`);
    const rule = this.#rulesAfter.get(id) ?? nobody;
    this.#claimAt(id, { right: 'update', rule }, (remark) => {
      const isLost = remark === '' && rule === this.#ruleOf('update', entity);
      const how = isLost ? 'such a way that you could not change it afterwards' : `this way${remark}`;
      return `change ${this.#nameOf(entity)} in ${how}`;
    });
  }

  #ruleOf(right: EntityRight, { type }: Entity): Rule {
    return this.#rules.types.get(type)?.[right] ?? noRule;
  }

  /** Whether the subject has the right at the entity, or undefined if that is not known yet. */
  #may(act: EntityRight, entity: Entity): boolean | undefined {
    const rule = this.#ruleOf(act, entity);
    const may = act === 'read' ? this.#check.allows(rule, entity.id) : this.#allows(rule, entity.id);
    this.#decisions?.set({ right: act, rule, from: entity.id }, may ? 'allowed' : 'refused');
    return may;
  }

  /** For changes. These need an entity of the client, if the schema has a subject. */
  #allows(rule: Rule, from: EntityId, target?: EntityId): boolean | undefined {
    if (this.#subject === null && this.#rules.subject !== null) return false;
    return target === undefined ? this.#check.allows(rule, from) : this.#check.allowsEdge(rule, from, target);
  }

  #refuseEdge({ act, type, from, to, mayBeHidden = false }: ChangedEdge, remark = ''): void {
    const { declarations } = this.#draft;
    const declaration = declaredAssociation(declarations, type);
    const { fromType, toType } = declaration;
    const association = associationName(declaration);
    const allowed = this.#rules.associations.get(type)?.[act];
    if (mayBeHidden) return this.#refuse(`replace this ${association}${remark}`, allowed);
    const name = (end: EntityReference, ofType: string): string =>
      typeof end === 'number'
        ? this.#nameOf({ type: this.#view.entity(end)?.type ?? ofType, id: end })
        : `the new ${entityTypeName(declarations, ofType)}`;
    const preposition = declaration.single ? 'as' : act === 'add' ? 'to' : 'from';
    const place = `${preposition} the ${association} of ${name(from, fromType)}`;
    this.#refuse(`${act} ${name(to, toType)} ${place}${remark}`, allowed);
  }

  #refuse(what: string, rule = noRule): void {
    const { subject } = this.#rules;
    if (subject === null) {
      const why = clausesOf(rule).length === 0 && rule.missing === undefined ? ': only operators may' : explained(rule);
      this.#refusal ??= new Refusal('FORBIDDEN', `you may not ${what}${why}`);
      return;
    }
    const type = entityTypeName(this.#draft.declarations, subject.type);
    const own = `first create the ${type} with the ${this.#subjectName} ${JSON.stringify(this.#actor)}, as whom you act`;
    const isNew = this.#subject === null && !this.#hadSubject;
    const why = this.#actor === null ? ': your token names no subject' : isNew ? `: ${own}` : explained(rule);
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

function changedEdge({ from, type, to }: Omit<ChangedEdge, 'act'>, act: ChangedEdge['act']): ChangedEdge {
  return { from, type, to, act };
}

/** No entity has the id 0. */
function existing(reference: EntityReference): EntityId {
  return typeof reference === 'number' ? reference : (0 as EntityId);
}
