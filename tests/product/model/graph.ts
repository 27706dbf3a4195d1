import {
  fieldOf,
  isNamedRight,
  isOf,
  partsOfStatement,
  permits,
  propertyOf,
  ruleOf,
  type App,
  type Condition,
  type Inheritance,
  type NamedRight,
  type Right,
  type Rule,
  type Statement,
  type Value,
} from './app.ts';
import { meets, pathsToMe } from './conditions.ts';
import { isFromTarget, needsReading, statementsOfNamed, typesAtEnd } from './inheritance.ts';
import { repetitionsMax, stepsIn } from './path-steps.ts';

export interface Entity {
  /** Names the entity in the test, where the product has an id. It is a property too, so it survives an export. */
  readonly tag: string;
  readonly type: string;
  readonly values: Record<string, Value>;
  /** For each field, the tags of the entities to which it leads, the newest first. */
  readonly ends: Record<string, readonly string[]>;
  /** The ranks of its associations, by the field and the tag of the other end. */
  readonly ranks: Record<`${string} ${string}`, Value>;
}

/** An operator, or whoever has this handle. Visitors have none. */
export type Actor = 'operator' | { readonly handle: string | null; readonly hasSession?: true };

/** Which grants count, by the fields that lead to the person. Null: the grant is to everybody. `isInWhere`: a condition names the person. */
type Counts = (fields: readonly string[] | null, isInWhere?: boolean) => boolean;
const always: Counts = () => true;

/** The entities of an app, and who has which right to them. */
export class Graph {
  readonly app: App;
  readonly entities = new Map<string, Entity>();
  /** How many associations the largest deletion has affected in the change that has led to this graph. */
  deletedEdges = 0;
  /** While the change that leads to this graph is judged: the graph before it, in which its caller counts. */
  protected before: Graph = this;

  constructor(app: App, entities = new Map<string, Entity>()) {
    this.app = app;
    for (const { tag, type, values, ends, ranks } of entities.values())
      this.entities.set(tag, { tag, type, values: { ...values }, ends: { ...ends }, ranks: { ...ranks } });
  }

  /** The same entities, and no copies of them, under another schema. */
  under(app: App): Graph {
    const graph = new Graph(app);
    for (const [tag, entity] of this.entities) graph.entities.set(tag, entity);
    return graph;
  }

  judgedAfter(before: Graph): Graph {
    const graph = this.under(this.app);
    graph.before = before;
    return graph;
  }

  /** Whether the actor meets what a statement asks of the caller. For a person who is just created, only denials count. */
  concerns(actor: Actor, { caller, isDenial }: Statement): boolean {
    if (caller === undefined) return true;
    const graph = isDenial && !this.before.personOf(actor) ? this : this.before;
    const person = graph.personOf(actor);
    return person !== undefined && graph.meets(actor, person, caller);
  }

  /** Whether an entity meets the condition of a rule, if there is one. */
  meets(actor: Actor, entity: Entity, where: Condition | undefined): boolean {
    if (where === undefined) return true;
    return meets({ me: this.personOf(actor), ends: this.ends.bind(this), value: this.value.bind(this) }, entity, where);
  }

  all(type?: string): Entity[] {
    return [...this.entities.values()].filter((entity) => type === undefined || isOf(this.app, entity.type, type));
  }

  /** A single association means only its newest entry. It may have more if it was a list before. */
  ends(entity: Entity, field: string): Entity[] {
    const hasSeveral = (entity.ends[field]?.length ?? 0) > 1;
    return this.storedEnds(entity, field, hasSeveral && fieldOf(this.app, field).isSingle ? 1 : Infinity);
  }

  storedEnds(entity: Entity, field: string, newest = Infinity): Entity[] {
    return (entity.ends[field] ?? []).slice(0, newest).flatMap((tag) => this.arriveAt(tag) ?? []);
  }

  /** The entity at the end of an association. */
  arriveAt(tag: string): Entity | undefined {
    return this.entities.get(tag);
  }

  value(entity: Entity, name: string): Value {
    const { computed, default: fallback = null } = propertyOf(this.app, entity.type, name);
    if (computed === undefined) return entity.values[name] ?? fallback;
    const { where } = computed;
    const listed = this.ends(entity, computed.list).filter((each) => where === undefined || meets(this, each, where));
    if (computed.by === 'count') return listed.length;
    const sizes = listed.map((each) => this.value(each, 'size')).filter((size) => typeof size === 'number');
    if (computed.by === 'sum') return sum(sizes);
    if (sizes.length === 0) return null;
    return computed.by === 'avg' ? sum(sizes) / sizes.length : Math[computed.by](...sizes);
  }

  find(type: string, property: string, value: Value | undefined): Entity | undefined {
    return value === null ? undefined : this.all(type).find((entity) => this.value(entity, property) === value);
  }

  personOf(actor: Actor): Entity | undefined {
    return actor === 'operator' ? undefined : this.find(this.app.person, 'handle', actor.handle);
  }

  may(actor: Actor, right: Right, entity: Entity, counts = always): boolean {
    if (actor === 'operator') return true;
    const applies = (each: Statement) => this.#applies(actor, each, [entity, entity], each.isDenial ? always : counts);
    return (
      (right === 'read' || this.canChange(actor)) &&
      permits(ruleOf(this.app, entity.type, right), applies, counts(null))
    );
  }

  /** Whether a statement about a type holds at an entity. */
  holds(actor: Actor, statement: Statement, entity: Entity): boolean {
    return this.#applies(actor, statement, [entity, entity]);
  }

  /** Whether the actor has a named right. That does not depend on the right to read the entity. */
  has(actor: Actor, right: NamedRight, entity: Entity): boolean {
    return this.allows(actor, ruleOf(this.app, entity.type, right), entity);
  }

  mayCall(actor: Actor): boolean {
    const names = (path: string): boolean => path === 'everybody' || this.personOf(actor) !== undefined;
    const applies = (each: Statement): boolean => this.concerns(actor, each) && each.paths.some(names);
    return actor === 'operator' || permits(this.app.call, applies, true);
  }

  /** Without an entity, a client has no right to any change, not even as `everybody`. */
  canChange(actor: Actor): boolean {
    return actor === 'operator' || this.personOf(actor) !== undefined;
  }

  /** For a rule of an association, `target` is the entity at the other end. */
  allows(actor: Actor, rule: Rule, from: Entity, target = from): boolean {
    return actor === 'operator' || permits(rule, (statement) => this.#applies(actor, statement, [from, target]), true);
  }

  /** Whether the rule of an association lets the actor read it. It is stated at one end, and valid for both. */
  shows(actor: Actor, from: Entity, field: string, to: Entity): boolean {
    const { inverse, read } = fieldOf(this.app, field);
    if (inverse === field && actor !== 'operator') return this.#showsSymmetric(actor, read, from, to);
    return this.allows(actor, read, from, to) && this.allows(actor, fieldOf(this.app, inverse).read, to, from);
  }

  /** The ends of a path. `isCut`: a repeated step goes on beyond its bound. */
  #follow(path: string, from: Entity, actor: Actor): { readonly reached: Entity[]; readonly isCut: boolean } {
    let [reached, isCut] = [[from], false];
    for (const { field, isRepeated, where } of stepsIn(path)) {
      const take = (at: readonly Entity[]): Entity[] =>
        [...new Set(at.flatMap((each) => this.ends(each, field)))].filter((end) => this.meets(actor, end, where));
      const levels = [take(reached)];
      while (levels.length <= (isRepeated ? repetitionsMax : 0)) levels.push(take(levels.at(-1) ?? []));
      isCut ||= (levels[repetitionsMax] ?? []).length > 0;
      reached = levels.slice(0, repetitionsMax).flat();
    }
    return { reached, isCut };
  }

  /** Whether the path of a denial goes on beyond its bound. It then leads to everybody whom the denial may concern. */
  #deniesBeyondBound(path: string | Inheritance, from: Entity, actor: Actor): boolean {
    if (!this.#follow(typeof path === 'string' ? path : path.path, from, actor).isCut) return false;
    return typeof path === 'string' || this.#mayConcern(actor, path);
  }

  /** Whether a named right has a statement whose conditions on the caller hold, also those that it inherits. */
  #mayConcern(actor: Actor, inherits: Inheritance): boolean {
    const isPerson = this.personOf(actor) !== undefined;
    const mayHold = ({ paths, inherits: further }: Statement): boolean =>
      further ? this.#mayConcern(actor, further) : paths.some((path) => path !== 'signedIn' || isPerson);
    return typesAtEnd(this.app, inherits)
      .flatMap((type) => statementsOfNamed(this.app, type, inherits))
      .some((each) => this.concerns(actor, each) && partsOfStatement(each).every(mayHold));
  }

  leads(path: string | Inheritance, from: Entity, actor: Actor, counts = always): boolean {
    if (path === 'everybody') return counts(null);
    if (path === 'signedIn') return counts(null) && this.personOf(actor) !== undefined;
    const text = typeof path === 'string' ? path : path.path;
    // A repeated step never names one person alone.
    const fields = stepsIn(text).flatMap(({ field, isRepeated }) => (isRepeated ? [field, field] : field));
    const { reached } = this.#follow(text, from, actor);
    if (typeof path === 'string') return counts(fields) && reached.some(({ tag }) => tag === this.personOf(actor)?.tag);
    const further: Counts = (rest, isInWhere) => counts(rest && [...fields, ...rest], isInWhere);
    const { right } = path;
    return reached.some((end) => {
      if (isNamedRight(right))
        return statementsOfNamed(this.app, end.type, path).some((each) =>
          this.#applies(actor, each, [end, end], further),
        );
      if (!needsReading(path)) return this.may(actor, right, end, further);
      // If people read only themselves, that names the person, whoever is granted the change.
      const readers = ruleOf(this.app, end.type, 'read').flatMap(({ paths, isDenial }) => (isDenial ? [] : paths));
      const isNamed = readers.length > 0 && readers.every((each) => each === 'self') && further([], true);
      return this.may(actor, right, end, isNamed ? always : further) && this.may(actor, 'read', end);
    });
  }

  /** An association that is there keeps its position. */
  link(from: Entity, field: string, to: Entity, rank: Value): void {
    const { inverse } = fieldOf(this.app, field);
    const including = (tag: string, tags: readonly string[] = []) => (tags.includes(tag) ? [...tags] : [tag, ...tags]);
    from.ends[field] = including(to.tag, from.ends[field]);
    to.ends[inverse] = including(from.tag, to.ends[inverse]);
    from.ranks[`${field} ${to.tag}`] = to.ranks[`${inverse} ${from.tag}`] = rank;
  }

  unlink(from: Entity, field: string, to: Entity): void {
    const { inverse } = fieldOf(this.app, field);
    from.ends[field] = (from.ends[field] ?? []).filter((tag) => tag !== to.tag);
    to.ends[inverse] = (to.ends[inverse] ?? []).filter((tag) => tag !== from.tag);
  }

  /** A statement may hold at either end. But the association is only public if both ends make it so. */
  #showsSymmetric(actor: Actor, rule: Rule, one: Entity, other: Entity): boolean {
    const isPublic = [one, other].every((end) =>
      rule?.some((each) => !each.isDenial && this.#applies(actor, each, [end, end], (fields) => fields === null)),
    );
    const atEitherEnd = (each: Statement, counts: Counts): boolean =>
      this.#applies(actor, each, [one, other], counts) || this.#applies(actor, each, [other, one], counts);
    const applies = (each: Statement): boolean =>
      each.isDenial
        ? atEitherEnd(each, always)
        : isPublic || atEitherEnd(each, (fields, isInWhere) => fields !== null && !isInWhere);
    return permits(rule, applies, true);
  }

  #applies(actor: Actor, statement: Statement, [from, target]: readonly [Entity, Entity], counts = always): boolean {
    const { where } = statement;
    const ofPath = pathsToMe(where).some((fields) => counts(fields, true)) ? always : counts;
    const leads = ({ paths, inherits, isDenial }: Statement, counting: Counts): boolean =>
      paths.some((path) => {
        const start = isFromTarget(path) ? target : from;
        if (isDenial && this.#deniesBeyondBound(inherits ?? path, start, actor)) return true;
        return this.leads(inherits ?? path, start, actor, counting);
      });
    const parts = partsOfStatement(statement);
    // Joined parts are to everybody if all are, and name the person if one does.
    const isLed = ofPath(null)
      ? parts.every((part) => leads(part, ofPath))
      : parts.some((part) => leads(part, ofPath)) && parts.every((part) => leads(part, always));
    return this.concerns(actor, statement) && isLed && this.meets(actor, from, where);
  }
}

/** Whether a single association has several entries, since it was a list before. */
export function hasSurplus(graph: Graph): boolean {
  return graph.app.fields.some(
    ({ name, type, isSingle }) =>
      isSingle && graph.all(type).some((entity) => graph.storedEnds(entity, name).length > 1),
  );
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
