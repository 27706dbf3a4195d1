import type { ListPrefix } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { isOpen, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { holdsAny, isAllowed, subjectEntity, type RuleView } from '#server/graph/rules/access-paths.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { unparsedProperties, withoutProperties } from '#server/graph/payload/large-properties.ts';
import { propertyName } from '#server/graph/schema-names.ts';
import { allOf, andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { GraphReader, Reader } from '../context/reader.ts';
import { RunMemo, type MemoReader } from '../context/run-memo.ts';
import type { Actor } from './actors.ts';
import {
  rightsOf,
  type EdgeClause,
  type EdgeRule,
  type GuardedProperty,
  type ReadRights,
} from '#server/graph/rules/read-rights.ts';

/** An entity as a client sees it. */
export interface VisibleEntity extends Entity {
  /** Properties that the client may not read. They are not in `properties`. */
  readonly unreadable?: ReadonlySet<string>;
}

export interface AuthorizerOptions<Read extends UnfilteredReader = UnfilteredReader> {
  readonly reader: Read;
  readonly declarations: Declarations;
  readonly actor: Actor;
  /** Whether every association of a type has its inverse. Those from before a change of the schema may lack it. */
  readonly isPaired: (type: AssociationType) => boolean;
}

/** The most associations by which a denial is decided from the end of the client. */
const ownEdgesMax = 200;

/** Decides what rules allow a client. It decides on each entity once in each run of an operation. */
export class ReadAuthorizer {
  readonly #options: AuthorizerOptions;
  readonly #rights: ReadRights;
  readonly #known: KnownValues;
  readonly #decisions: RunMemo<EntityId, boolean>;
  readonly #readable: RunMemo<EntityId, VisibleEntity>;
  readonly #subject: RunMemo<null, EntityId | null>;
  readonly #inForce: RunMemo<Rule, Rule>;

  constructor(options: AuthorizerOptions) {
    const { reader, declarations } = options;
    this.#options = options;
    this.#rights = rightsOf(declarations);
    this.#known = new KnownValues(reader, declarations);
    this.#decisions = new RunMemo(reader);
    this.#readable = new RunMemo(reader);
    this.#subject = new RunMemo(reader);
    this.#inForce = new RunMemo(reader);
  }

  /** Undefined: it has not been decided yet. */
  known(id: EntityId): MaybePromise<boolean> | undefined {
    return this.#decisions.known(id);
  }

  mayRead({ id, type }: Entity): MaybePromise<boolean> {
    const rule = this.#rights.ruleOf(type);
    return isOpen(rule) || this.#decisions.get(id, () => this.allows(rule, id));
  }

  /** Records that the client may read where some edges lead, without checking each. `read`: repeats the look-ups that have shown this. */
  allow(edges: readonly Association[], read: () => MaybePromise<boolean>): void {
    const allowed = { value: true, read, dependencies: undefined };
    for (const { to } of edges) this.#decisions.set(to, allowed);
  }

  /** The entity without the properties that the client may not read. */
  readable(entity: Entity): MaybePromise<VisibleEntity> {
    const guarded = this.#rights.guardedOf(entity.type);
    if (guarded === undefined) return entity;
    return this.#readable.get(entity.id, () =>
      andThen(allOf(guarded.map(({ rule }) => this.allows(rule, entity.id))), (isAllowed) =>
        without(
          entity,
          guarded.filter((_, position) => isAllowed[position] === false),
        ),
      ),
    );
  }

  /** Whether the rule at an entity gives the client its right. */
  allows(stated: Rule, from: EntityId): MaybePromise<boolean> {
    return andThen(this.inForce(stated), (rule) => {
      if (isOpen(rule)) return true;
      return andThen(this.subject(), (subject) =>
        this.#known.decide((view) => isAllowed(view, rule, { subject, from }), true),
      );
    });
  }

  /** Whether the client may read all entities of these types. */
  seesAll(types: string): MaybePromise<boolean> {
    return this.#rights.isOpen(types) || andThen(this.inForce(this.#rights.ruleOf(types)), isOpen);
  }

  /** False: the client may read no entity of the type, so none needs to be checked. */
  maySeeSome(types: string): MaybePromise<boolean> {
    const { grants } = this.#rights.ruleOf(types);
    if (!this.#options.declarations.entities.has(types) || grants === null) return true;
    return (
      grants.some(({ steps }) => steps === null) || (grants.length > 0 && andThen(this.subject(), (id) => id !== null))
    );
  }

  /** What the rule of a list's associations asks of each listed entity, when the part about the owner of the list is decided. */
  ofListed(from: EntityId, { grants, denials }: EdgeRule): MaybePromise<Rule> {
    const rest = (clauses: readonly EdgeClause[], subject: EntityId | null, ifUnknown: boolean) => {
      const each = clauses.map((clause) =>
        this.#known.decide((view) => holdsAny(view, [clause.from], { subject, from }), ifUnknown),
      );
      return andThen(allOf(each), (holds) => clauses.flatMap(({ to }, position) => (holds[position] ? to : [])));
    };
    const isForAll = ({ steps, where }: Clause): boolean => steps === null && where.length === 0;
    return andThen(this.subject(), (subject) =>
      andThen(
        allOf([rest(grants ?? [], subject, true), rest(denials, subject, false)]),
        ([granted = [], denied = []]) => {
          if (denied.some(isForAll)) return { grants: [], denials: [] };
          return { grants: grants === null || granted.some(isForAll) ? null : granted, denials: denied };
        },
      ),
    );
  }

  /**
   * The rule as it applies to this client. Most people are blocked by nobody, or by a few. So the last step of a denial is read once from the end of
   * the client, and a denial that leads to it from nowhere is left out.
   */
  inForce(rule: Rule): MaybePromise<Rule> {
    if (rule.denials.length === 0) return rule;
    return this.#inForce.get(rule, () => {
      const denials = andThen(this.subject(), (subject) =>
        allOf(rule.denials.map((each) => this.#shortened(each, subject))),
      );
      return andThen(denials, (all) => ({ grants: rule.grants, denials: all.filter((each) => each !== null) }));
    });
  }

  #shortened(denial: Clause, subject: EntityId | null): MaybePromise<Clause | null> {
    const { reader, declarations, isPaired } = this.#options;
    const { steps } = denial;
    if (steps === null) return denial;
    if (subject === null) return null;
    const { type = '', inverse = null, fromType = '' } = declarations.associations.get(steps.at(-1)?.type ?? '') ?? {};
    // The way back must find all entities that lead to the client, and none of other types.
    if (inverse === null || !isPaired(type) || !isPaired(inverse) || !declarations.entities.has(fromType))
      return denial;
    return andThen(reader.list(subject, inverse, ownEdgesMax + 1), ({ edges }) => {
      if (edges.length > ownEdgesMax) return denial;
      return edges.length === 0 ? null : { ...denial, steps: steps.slice(0, -1), ends: edges.map(({ to }) => to) };
    });
  }

  /** The rules as conditions for the database. */
  conditions(): MaybePromise<RuleConditions> {
    const { declarations, isPaired } = this.#options;
    return andThen(this.subject(), (subject) => new RuleConditions(declarations, subject, isPaired));
  }

  /** The entity that the client acts as; null: there is none. */
  subject(): MaybePromise<EntityId | null> {
    const { actor, declarations } = this.#options;
    const property = declarations.rules?.subject ?? null;
    if (property === null) return null;
    if (actor.person !== undefined) return actor.person;
    return this.#subject.get(null, () =>
      this.#known.decide((view) => subjectEntity(view, property, actor.subject), null),
    );
  }
}

function without(entity: Entity, hidden: readonly GuardedProperty[]): VisibleEntity {
  if (hidden.length === 0) return entity;
  const unreadable = new Set(hidden.map(({ property }) => property.name));
  // A value may also be stored under the present name of the property, or follow from an accumulator.
  const names = new Set(
    hidden.flatMap(({ property }) => [property.name, propertyName(property), property.computed?.key]),
  );
  const shown = (): Entity['properties'] =>
    Object.fromEntries(Object.entries(entity.properties).filter(([name]) => !names.has(name)));
  if (unparsedProperties(entity) === undefined) return { ...entity, properties: shown(), unreadable };
  // Large properties are parsed only when they are read, and are not kept.
  return Object.defineProperty({ ...withoutProperties(entity), unreadable }, 'properties', { get: shown });
}

/** Reads the whole graph, including hidden entities. */
export type UnfilteredReader = GraphReader & MemoReader & Pick<Reader, 'work' | 'charge'>;

/** The values that the reader has in memory. Rules are evaluated on them, and missing values are loaded. */
class KnownValues implements RuleView {
  readonly declarations: Declarations;
  readonly #reader: UnfilteredReader;
  /** Of the present attempt at a decision. */
  #loading: Promise<unknown>[] = [];
  #lookups = 0;

  constructor(reader: UnfilteredReader, declarations: Declarations) {
    this.declarations = declarations;
    this.#reader = reader;
  }

  entity(id: EntityId): Entity | null | undefined {
    return this.#inMemory(this.#reader.entity(id));
  }

  unique(type: EntityType, key: string): EntityId | null | undefined {
    return this.#inMemory(this.#reader.unique(type, key));
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    return this.#inMemory(this.#reader.association(from, type, to));
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    return this.#inMemory(this.#reader.list(from, type, length));
  }

  /** Calls `attempt`, and again after each load, until all values that it needs are in memory. `ifUnknown`: the decision if it depends on `lostProperties`. */
  decide<Decision>(attempt: (view: RuleView) => Decision | undefined, ifUnknown: Decision): MaybePromise<Decision> {
    return this.#reader.work.step(() => {
      this.#lookups = 0;
      const decision = attempt(this);
      const loading = this.#loading;
      if (loading.length > 0) this.#loading = [];
      if (decision !== undefined) return decision;
      if (loading.length === 0) return ifUnknown;
      // The next attempt repeats them. A query that is within the limit with a full cache must also be with an empty one.
      this.#reader.charge(-this.#lookups);
      return andThen(allOf(loading), () => this.decide(attempt, ifUnknown));
    });
  }

  #inMemory<Value>(value: MaybePromise<Value>): Value | undefined {
    this.#lookups += 1;
    if (!isPromise(value)) return value;
    this.#loading.push(value);
    return undefined;
  }
}
