import {
  fieldOf,
  isOf,
  permits,
  propertyOf,
  ruleOf,
  type App,
  type Right,
  type Rule,
  type Statement,
  type Value,
} from './app.ts';
import { meets } from './conditions.ts';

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
export type Actor = 'operator' | { readonly handle: string | null };

/** The entities of an app, and who has which right to them. */
export class Graph {
  readonly app: App;
  readonly entities = new Map<string, Entity>();
  /** How many associations the largest deletion has affected in the change that has led to this graph. */
  deletedEdges = 0;
  /** While the change that leads to this graph is judged: the graph before it, in which its caller counts. */
  #before: Graph = this;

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
    graph.#before = before;
    return graph;
  }

  /** Whether the actor meets what a statement asks of the caller. For a person who is just created, only denials count. */
  concerns(actor: Actor, { caller, isDenial }: Statement): boolean {
    if (caller === undefined) return true;
    const graph = isDenial && !this.#before.personOf(actor) ? this : this.#before;
    const person = graph.personOf(actor);
    return person !== undefined && meets(graph, person, caller);
  }

  all(type?: string): Entity[] {
    return [...this.entities.values()].filter((entity) => type === undefined || isOf(this.app, entity.type, type));
  }

  /** A single association means only its newest entry. It may have more if it was a list before. */
  ends(entity: Entity, field: string, newest = Infinity): Entity[] {
    const hasSeveral = (entity.ends[field]?.length ?? 0) > 1;
    return this.storedEnds(entity, field, hasSeveral && fieldOf(this.app, field).isSingle ? 1 : newest);
  }

  storedEnds(entity: Entity, field: string, newest = Infinity): Entity[] {
    return (entity.ends[field] ?? []).slice(0, newest).flatMap((tag) => this.entities.get(tag) ?? []);
  }

  value(entity: Entity, name: string): Value {
    const { computed, default: fallback = null } = propertyOf(this.app, entity.type, name);
    if (computed === undefined) return entity.values[name] ?? fallback;
    const listed = this.ends(entity, computed.list);
    if (computed.by === 'count') return listed.length;
    const sizes = listed.map((each) => this.value(each, 'size')).filter((size) => typeof size === 'number');
    if (computed.by === 'sum') return sum(sizes);
    return sizes.length === 0 ? null : sum(sizes) / sizes.length;
  }

  find(type: string, property: string, value: Value | undefined): Entity | undefined {
    return value === null ? undefined : this.all(type).find((entity) => this.value(entity, property) === value);
  }

  personOf(actor: Actor): Entity | undefined {
    return actor === 'operator' ? undefined : this.find(this.app.person, 'handle', actor.handle);
  }

  may(actor: Actor, right: Right, entity: Entity): boolean {
    return (
      (right === 'read' || this.canChange(actor)) && this.allows(actor, ruleOf(this.app, entity.type, right), entity)
    );
  }

  /** Without an entity, a client has no right to any change, not even as `everybody`. */
  canChange(actor: Actor): boolean {
    return actor === 'operator' || this.personOf(actor) !== undefined;
  }

  /** For a rule of an association, `target` is the entity at the other end. */
  allows(actor: Actor, rule: Rule, from: Entity, target = from): boolean {
    return actor === 'operator' || permits(rule, (statement) => this.#applies(actor, statement, from, target), true);
  }

  /** Whether the rule of an association lets the actor read it. It is stated at one end, and valid for both. */
  shows(actor: Actor, from: Entity, field: string, to: Entity): boolean {
    const { inverse, read } = fieldOf(this.app, field);
    if (inverse === field && actor !== 'operator') return this.#showsSymmetric(actor, read, from, to);
    return this.allows(actor, read, from, to) && this.allows(actor, fieldOf(this.app, inverse).read, to, from);
  }

  leads(path: string, from: Entity, actor: Actor): boolean {
    if (path === 'everybody') return true;
    const fields = path.split('.').filter((step) => step !== 'self' && step !== 'target');
    const newestAt = (nth: number): number => (nth < fields.length - 1 ? this.app.bounds.followedMax : Infinity);
    const reached = fields.reduce(
      (at, field, nth) => at.flatMap((entity) => this.ends(entity, field, newestAt(nth))),
      [from],
    );
    const person = this.personOf(actor);
    return reached.some((entity) => entity === person);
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
      rule?.some((each) => !each.isDenial && each.paths.includes('everybody') && this.#applies(actor, each, end, end)),
    );
    const applies = (each: Statement): boolean =>
      !each.isDenial && each.paths.includes('everybody')
        ? isPublic
        : this.#applies(actor, each, one, other) || this.#applies(actor, each, other, one);
    return permits(rule, applies, true);
  }

  #applies(actor: Actor, statement: Statement, from: Entity, target: Entity): boolean {
    const { paths, where } = statement;
    return (
      this.concerns(actor, statement) &&
      paths.some((path) => this.leads(path, path.startsWith('target') ? target : from, actor)) &&
      (where === undefined || meets(this, from, where))
    );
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
