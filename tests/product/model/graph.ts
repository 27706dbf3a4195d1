import { fieldOf, permits, propertyOf, typeOf, type App, type Rule, type Statement, type Value } from './app.ts';
import { meets } from './conditions.ts';

export interface Entity {
  /** Names the entity in the test, where the product has an id. It is a property too, so it survives an export. */
  readonly tag: string;
  readonly type: string;
  readonly values: Record<string, Value>;
  /** For each field, the tags of the entities to which it leads. */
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

  all(type?: string): Entity[] {
    return [...this.entities.values()].filter((entity) => type === undefined || entity.type === type);
  }

  ends(entity: Entity, field: string): Entity[] {
    return (entity.ends[field] ?? []).flatMap((tag) => this.entities.get(tag) ?? []);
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

  may(actor: Actor, right: 'read' | 'create' | 'update' | 'delete', entity: Entity): boolean {
    const { [right]: own = [], write = [] } = typeOf(this.app, entity.type).rules;
    if (right === 'read') return this.allows(actor, own, entity);
    // Grants of the right itself replace those of `write`. Denials add up.
    const ofWrite = write.filter(({ isDenial }) => isDenial || own.every((statement) => statement.isDenial));
    return this.canChange(actor) && this.allows(actor, [...own, ...ofWrite], entity);
  }

  /** Without an entity, a client has no right to any change, not even as `everybody`. */
  canChange(actor: Actor): boolean {
    return actor === 'operator' || this.personOf(actor) !== undefined;
  }

  /** For a rule of an association, `target` is the entity at the other end. */
  allows(actor: Actor, rule: Rule, from: Entity, target = from): boolean {
    const applies = ({ paths, where }: Statement): boolean =>
      paths.some((path) => this.leads(path, path.startsWith('target') ? target : from, actor)) &&
      (where === undefined || meets(this, from, where));
    return actor === 'operator' || permits(rule, applies, true);
  }

  /** Whether the rule of an association lets the actor read it. It is stated at one end, and valid for both. */
  shows(actor: Actor, from: Entity, field: string, to: Entity): boolean {
    const { inverse, read } = fieldOf(this.app, field);
    return this.allows(actor, read, from, to) && this.allows(actor, fieldOf(this.app, inverse).read, to, from);
  }

  leads(path: string, from: Entity, actor: Actor): boolean {
    if (path === 'everybody') return true;
    const fields = path.split('.').filter((step) => step !== 'self' && step !== 'target');
    const reached = fields.reduce((at, field) => at.flatMap((entity) => this.ends(entity, field)), [from]);
    const person = this.personOf(actor);
    return reached.some((entity) => entity === person);
  }

  link(from: Entity, field: string, to: Entity, rank: Value): void {
    const { inverse } = fieldOf(this.app, field);
    this.unlink(from, field, to);
    from.ends[field] = [to.tag, ...(from.ends[field] ?? [])];
    to.ends[inverse] = [from.tag, ...(to.ends[inverse] ?? [])];
    from.ranks[`${field} ${to.tag}`] = to.ranks[`${inverse} ${from.tag}`] = rank;
  }

  unlink(from: Entity, field: string, to: Entity): void {
    const { inverse } = fieldOf(this.app, field);
    from.ends[field] = (from.ends[field] ?? []).filter((tag) => tag !== to.tag);
    to.ends[inverse] = (to.ends[inverse] ?? []).filter((tag) => tag !== from.tag);
  }
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
