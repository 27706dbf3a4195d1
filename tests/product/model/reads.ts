/** The answers to queries, as `docs/queries.md` and `docs/rules.md` describe them. */
import { fieldOf, fieldsOf, propertyOf, shades, typeOf, type Value } from './app.ts';
import { sum, type Actor, type Entity, type Graph } from './graph.ts';

export type Operator = 'eq' | 'lt' | 'gte' | 'startsWith' | 'contains';

export type Condition =
  | { readonly kind: 'value'; readonly property: string; readonly operator: Operator; readonly value: Value }
  | { readonly kind: 'id'; readonly tag: string }
  | { readonly kind: 'some' | 'none' | 'every' | 'leadsTo'; readonly field: string; readonly to: Condition }
  | { readonly kind: 'unset'; readonly field: string }
  | { readonly kind: 'and' | 'or'; readonly of: readonly Condition[] }
  | { readonly kind: 'not'; readonly of: readonly [Condition] };

export interface Selection {
  readonly properties: readonly string[];
  readonly fields: readonly (List & { readonly field: string })[];
}

export interface List {
  readonly select: Selection;
  readonly where?: Condition | undefined;
  /** Without it, the list is read whole and compared in any order. */
  readonly order?: { readonly by: string; readonly isDescending: boolean; readonly first: number } | undefined;
}

/** Whether a list is read as `edges { node }`, and not as `nodes`. About half of them are. */
export function isReadByEdges({ select }: Pick<List, 'select'>): boolean {
  return select.properties.length % 2 === 0;
}

export type Query = { readonly type: string } & (
  | { readonly kind: 'by id' | 'feed'; readonly tag: string; readonly select: Selection }
  | { readonly kind: 'by key'; readonly property: string; readonly value: Value; readonly select: Selection }
  | ({ readonly kind: 'list' } & List)
  | {
      readonly kind: 'search';
      readonly word: string;
      readonly select: Selection;
      readonly where?: Condition | undefined;
    }
  | { readonly kind: 'aggregate'; readonly where?: Condition | undefined }
);

export const idOf = (tag: string): string => `«${tag}»`;

/** What one actor sees of a graph. */
export class View {
  /** The codes of the errors in the answers so far. */
  readonly codes = new Set<string>();
  readonly #graph: Graph;
  readonly #actor: Actor;

  constructor(graph: Graph, actor: Actor) {
    this.#graph = graph;
    this.#actor = actor;
  }

  answer(query: Query): unknown {
    const all = this.matching(query.type, 'where' in query ? query.where : undefined);
    switch (query.kind) {
      case 'by id':
        return this.select(this.#graph.entities.get(query.tag), query.select);
      case 'by key':
        return this.select(
          all.find((entity) => this.#value(entity, query.property) === query.value),
          query.select,
        );
      case 'list':
        return this.#list(all, query, query.type !== 'Status');
      case 'search': {
        const found = all.filter((entity) => String(this.#value(entity, 'title')).split(' ').includes(query.word));
        return this.#list(found, { select: query.select }, true);
      }
      case 'aggregate': {
        const groups = [...Map.groupBy(all, (entity) => this.#value(entity, 'shade'))];
        const unordered = groups.map(([shade, entities]) => ({ keys: { shade }, ...this.#numbers(entities) }));
        return { ...this.#numbers(all), unordered };
      }
      case 'feed': {
        const user = all.find(({ tag }) => tag === query.tag);
        const statuses = user && this.#ends(user, 'friends').flatMap((friend) => this.#ends(friend, 'statuses'));
        return statuses ? { feed: this.#list(statuses, query, false) } : null;
      }
    }
  }

  matching(type: string, where: Condition | undefined): Entity[] {
    return this.#graph.all(type).filter((entity) => this.sees(entity) && this.#passes(entity, where));
  }

  sees(entity: Entity | undefined): entity is Entity {
    return entity !== undefined && this.#graph.may(this.#actor, 'read', entity);
  }

  /** Null also if a required association leads to a hidden entity. */
  select(entity: Entity | undefined, { fields, properties }: Selection): object | null {
    if (!this.sees(entity)) return null;
    const selected: Record<string, unknown> = { id: idOf(entity.tag), tag: entity.tag };
    for (const name of properties) selected[name] = this.#value(entity, name);
    for (const list of fields) {
      const { name, hasRank, isRequired, isSingle } = fieldOf(this.#graph.app, list.field);
      const ends = this.#ends(entity, name).filter((end) => this.#passes(end, list.where));
      selected[name] = isSingle ? this.select(ends[0], list.select) : this.#list(ends, list, true);
      if (hasRank) selected[`${name}Ranks`] = { unordered: this.#edges(entity, name) };
      if (isRequired && selected[name] === null) {
        this.codes.add('NOT_FOUND');
        return null;
      }
    }
    return selected;
  }

  /** All that the actor can know. */
  everything(): unknown {
    const { app } = this.#graph;
    return this.#graph
      .all()
      .filter((entity) => this.sees(entity))
      .map((entity) => [
        typeOf(app, entity.type).properties.map(({ name }) => [this.#reads(entity, name), this.#value(entity, name)]),
        fieldsOf(app, entity.type).map(({ name }) => this.#edges(entity, name)),
      ]);
  }

  #list(entities: readonly Entity[], { order, select }: List, isCounted: boolean): object {
    const listed = order === undefined ? entities : entities.filter((entity) => this.#reads(entity, order.by));
    const counted = isCounted ? { totalCount: listed.length } : {};
    const itemOf = (entity: Entity): object | null =>
      isReadByEdges({ select }) ? { node: this.select(entity, select) } : this.select(entity, select);
    if (order === undefined) return { ...counted, unordered: listed.map(itemOf) };
    const orderOf = (entity: Entity): number => rankOf(this.#value(entity, order.by)) * (order.isDescending ? -1 : 1);
    const sorted = listed.toSorted((a, b) => orderOf(a) - orderOf(b) || (a.tag < b.tag ? -1 : 1));
    return {
      ...counted,
      items: sorted.slice(0, order.first).map(itemOf),
      pageInfo: { hasNextPage: sorted.length > order.first },
    };
  }

  #numbers(entities: readonly Entity[]): object {
    const sizes = entities.map((entity) => this.#value(entity, 'size')).filter((size) => typeof size === 'number');
    const of = (size: number) => ({ size: sizes.length === 0 ? null : size });
    return { count: entities.length, sum: of(sum(sizes)), max: of(Math.max(...sizes)) };
  }

  /** A list that is filtered by a private property has only the entities whose value the actor may read. */
  #passes(entity: Entity, where: Condition | undefined): boolean {
    if (where === undefined) return true;
    return propertiesIn(where).every((name) => this.#reads(entity, name)) && this.#meets(entity, where);
  }

  #meets(entity: Entity, condition: Condition): boolean {
    if (condition.kind === 'id') return entity.tag === condition.tag;
    if (condition.kind === 'value')
      return compares(this.#value(entity, condition.property), condition.operator, condition.value);
    if (condition.kind === 'unset') return this.#ends(entity, condition.field).length === 0;
    const met =
      'of' in condition
        ? condition.of.map((each) => this.#meets(entity, each))
        : this.#ends(entity, condition.field).map((end) => this.#meets(end, condition.to));
    if (condition.kind === 'and' || condition.kind === 'every') return !met.includes(false);
    return condition.kind === 'not' || condition.kind === 'none' ? !met.includes(true) : met.includes(true);
  }

  #ends(entity: Entity, field: string): Entity[] {
    return this.#graph.ends(entity, field).filter((end) => this.sees(end));
  }

  #edges(entity: Entity, field: string): object[] {
    return this.#ends(entity, field).map(({ tag }) => ({
      node: { tag },
      properties: { rank: entity.ranks[`${field} ${tag}`] },
    }));
  }

  #reads(entity: Entity, name: string): boolean {
    return this.#graph.allows(this.#actor, propertyOf(this.#graph.app, entity.type, name).read, entity);
  }

  #value(entity: Entity, name: string): Value {
    return this.#reads(entity, name) ? this.#graph.value(entity, name) : null;
  }
}

function propertiesIn(condition: Condition): readonly string[] {
  if (condition.kind === 'value') return [condition.property];
  return 'of' in condition ? condition.of.flatMap(propertiesIn) : [];
}

function compares(own: Value, operator: Operator, value: Value): boolean {
  if (operator === 'eq' || own === null) return operator === 'eq' && own === value;
  if (operator === 'startsWith') return String(own).startsWith(String(value));
  if (operator === 'contains') return String(own).includes(String(value));
  return rankOf(own) < rankOf(value) === (operator === 'lt');
}

/** Missing values come first. No number is negative. */
function rankOf(value: Value): number {
  if (typeof value !== 'string') return value ?? -1;
  return shades.includes(value) ? shades.indexOf(value) : Date.parse(value);
}
