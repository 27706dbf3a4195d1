/** The answers to queries, as `docs/reference/queries.md` and `docs/reference/rules.md` describe them. */
import {
  fieldOf,
  fieldsOf,
  hasSecret,
  longText,
  propertyOf,
  throughOf,
  typeOf,
  type App,
  type Condition,
  type Through,
  type Value,
} from './app.ts';
import { meets, partsOf, rankOf } from './conditions.ts';
import { sum, type Actor, type Entity, type Graph } from './graph.ts';
import { failsIfHidden } from './inheritance.ts';
import { entriesOf, type Entry } from './paths.ts';

export interface Selection {
  readonly properties: readonly string[];
  /** Associations, and lists along paths. */
  readonly fields: readonly (List & { readonly field: string })[];
}

export interface List {
  readonly select: Selection;
  readonly where?: Condition | undefined;
  /** Without it, the list is read whole and compared in any order. */
  readonly order?: Order | undefined;
}

export interface Order {
  readonly by: string;
  readonly isDescending: boolean;
  /** Missing values come last if it ascends, and otherwise first. */
  readonly isMissingGreatest?: boolean;
  readonly first: number;
}

export function namesToRead(properties: Selection['properties']): readonly string[] {
  return properties.includes('title') ? [...properties, longText] : properties;
}

/** Whether a list is read as `edges { node }`, and not as `nodes`. About half of them are. */
export function isReadByEdges({ select }: Pick<List, 'select'>): boolean {
  return select.properties.length % 2 === 0;
}

/** Whether the entities of a list have the properties that aggregates add up and group by. */
export function hasSums(app: App, field: string): boolean {
  const { to } = throughOf(app, field) ?? fieldOf(app, field);
  return app.types.some(({ name, properties }) => name === to && properties.some(({ isSearched }) => isSearched));
}

/** Whether the aggregate of a list is read beside it. It is for about a third of them. */
export function isAggregated(app: App, { field, select }: Selection['fields'][number]): boolean {
  const hasOne = !(throughOf(app, field)?.repeats ?? fieldOf(app, field).isSingle);
  return hasOne && select.properties.length % 3 === 1;
}

/** What only the edges of a list along paths have. Such a list can be sorted by them. */
export const measures = ['pathCount', 'distance'] as const;

type Row = Pick<Entry, 'end'> & Partial<Entry>;

/** The parts of a unique combination: the values of its properties, and the tags of the ends of its associations. */
export interface Parts {
  readonly values: Readonly<Record<string, Value>>;
  readonly ends: Readonly<Record<string, string>>;
}

export type Query = { readonly type: string } & (
  | { readonly kind: 'by id'; readonly tag: string; readonly select: Selection }
  | ({ readonly kind: 'feed'; readonly tag: string } & List)
  | { readonly kind: 'by key'; readonly property: string; readonly value: Value; readonly select: Selection }
  | ({ readonly kind: 'by combination'; readonly select: Selection } & Parts)
  | ({ readonly kind: 'list' } & List)
  | ({ readonly kind: 'search'; readonly word: string } & List)
  /** Groups by a single association. They are sorted by `count`, or by the sum of a property. */
  | {
      readonly kind: 'leaderboard';
      readonly field: string;
      readonly order: Order;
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
    const all = this.matching(query.type, 'where' in query && query.kind !== 'feed' ? query.where : undefined);
    switch (query.kind) {
      case 'by id':
        return this.select(this.#graph.entities.get(query.tag), query.select);
      case 'by key':
        return this.select(
          all.find((entity) => this.value(entity, query.property) === query.value),
          query.select,
        );
      case 'by combination':
        return this.select(this.withCombination(query.type, query), query.select);
      case 'list':
        return this.#list(rowsOf(all), query);
      case 'search': {
        const found = all.filter((entity) => String(this.value(entity, 'title')).split(' ').includes(query.word));
        return this.#list(rowsOf(found), query);
      }
      case 'aggregate':
        return this.#aggregate(all);
      case 'leaderboard':
        return this.#leaderboard(all, query.field, query.order);
      case 'feed': {
        const user = all.find(({ tag }) => tag === query.tag);
        const statuses = user && this.ends(user, 'friends').flatMap((friend) => this.ends(friend, 'statuses'));
        const listed = statuses?.filter((status) => this.#passes(status, query.where));
        return listed ? { feed: this.#list(rowsOf(listed), query) } : null;
      }
    }
  }

  matching(type: string, where: Condition | undefined): Entity[] {
    return this.#graph.all(type).filter((entity) => this.sees(entity) && this.#passes(entity, where));
  }

  withCombination(type: string, { values, ends }: Parts): Entity | undefined {
    return this.matching(type, undefined).find(
      (entity) =>
        Object.entries(values).every(([name, value]) => value !== null && this.value(entity, name) === value) &&
        Object.entries(ends).every(([field, tag]) => this.ends(entity, field)[0]?.tag === tag),
    );
  }

  sees(entity: Entity | undefined): entity is Entity {
    return entity !== undefined && this.#graph.may(this.#actor, 'read', entity);
  }

  ends(entity: Entity, field: string): Entity[] {
    return this.#graph
      .ends(entity, field)
      .filter((end) => this.sees(end) && this.#graph.shows(this.#actor, entity, field, end));
  }

  entries(entity: Entity, list: Through, where?: Condition): Entry[] {
    const mayRead = ({ read }: Through, at: Entity): boolean => this.#graph.allows(this.#actor, read, at);
    const isMet = (end: Entity, ofStep: Condition): boolean => this.sees(end) && this.#passes(end, ofStep);
    return entriesOf(this.#graph, { ends: this.ends.bind(this), mayRead, meets: isMet }, entity, list).filter(
      ({ end }) => this.#passes(end, where),
    );
  }

  /** Null also if a required association leads to a hidden entity. */
  select(entity: Entity | undefined, { fields, properties }: Selection): object | null {
    if (!this.sees(entity)) return null;
    const selected: Record<string, unknown> = { id: idOf(entity.tag), tag: entity.tag };
    for (const name of namesToRead(properties)) selected[name] = this.value(entity, name);
    for (const list of fields) {
      const through = throughOf(this.#graph.app, list.field);
      if (through !== undefined) {
        const entries = this.entries(entity, through, list.where);
        selected[list.field] = this.#list(entries, list);
        Object.assign(
          selected,
          this.#aggregateBeside(
            list,
            entries.map(({ end }) => end),
          ),
        );
        continue;
      }
      const field = fieldOf(this.#graph.app, list.field);
      const { name, hasRank, isSingle } = field;
      const ends = this.ends(entity, name).filter((end) => this.#passes(end, list.where));
      selected[name] = isSingle ? this.select(ends[0], list.select) : this.#list(rowsOf(ends), list);
      Object.assign(selected, this.#aggregateBeside(list, ends));
      if (hasRank) selected[`${name}Ranks`] = { unordered: this.#edges(entity, name) };
      if (failsIfHidden(this.#graph.app, field) && selected[name] === null) {
        this.codes.add('NOT_FOUND');
        return null;
      }
    }
    return selected;
  }

  /** A list as a function reads it. Without an order, it has all entities, sorted by their tags. */
  tagsIn(entity: Entity, field: string, { where, order }: Omit<List, 'select'>): object {
    const ends = this.ends(entity, field).filter(
      (end) => this.#passes(end, where) && (order === undefined || this.#reads(end, order.by)),
    );
    const orderOf = (end: Entity): number => (order ? rankIn(order, this.value(end, order.by)) : 0);
    const sorted = ends.toSorted((a, b) => orderOf(a) - orderOf(b) || (a.tag < b.tag ? -1 : 1));
    return { count: ends.length, tags: sorted.slice(0, order?.first).map(({ tag }) => tag) };
  }

  /** Null also if the type has no such property. */
  secretOf(entity: Entity): Value {
    return hasSecret(this.#graph.app, entity.type) ? this.value(entity, 'secret') : null;
  }

  /** All that the actor can know. */
  everything(): unknown {
    const { app } = this.#graph;
    return this.#graph
      .all()
      .filter((entity) => this.sees(entity))
      .map((entity) => [
        typeOf(app, entity.type).properties.map(({ name }) => [this.#reads(entity, name), this.value(entity, name)]),
        fieldsOf(app, entity.type).map(({ name }) => this.#edges(entity, name)),
        // `except` sees the whole graph, so these lists may tell more.
        app.throughs
          .filter(({ type }) => type === entity.type)
          .map((list) => this.entries(entity, list).map(({ end, pathCount }) => [end.tag, pathCount])),
      ]);
  }

  #list(rows: readonly Row[], { order, select }: List): object {
    const measure = measures.find((name) => name === order?.by);
    const listed = order === undefined || measure ? rows : rows.filter(({ end }) => this.#reads(end, order.by));
    const counted = { totalCount: listed.length };
    const itemOf = ({ end, pathCount, distance }: Row): object | null => {
      const node = this.select(end, select);
      // The repeats of an end tie in every order that the model knows, so it cannot say which of them is on the page.
      if (isReadByEdges({ select })) return order ? { node } : { node, pathCount, distance };
      return node;
    };
    if (order === undefined) return { ...counted, unordered: listed.map(itemOf) };
    const orderOf = (row: Row): number =>
      rankIn(order, measure ? (row[measure] ?? null) : this.value(row.end, order.by));
    const textOf = ({ end }: Row): string => String(this.value(end, order.by));
    const compare = (a: Row, b: Row): number =>
      ['handle', 'name'].includes(order.by)
        ? (order.isDescending ? -1 : 1) * textOf(a).localeCompare(textOf(b), 'en')
        : orderOf(a) - orderOf(b);
    const sorted = listed.toSorted((a, b) => compare(a, b) || (a.end.tag < b.end.tag ? -1 : 1));
    return {
      ...counted,
      items: sorted.slice(0, order.first).map(itemOf),
      pageInfo: { hasNextPage: sorted.length > order.first },
    };
  }

  #aggregateBeside(list: Selection['fields'][number], ends: readonly Entity[]): object {
    const { app } = this.#graph;
    if (!isAggregated(app, list)) return {};
    return { [`${list.field}Aggregate`]: hasSums(app, list.field) ? this.#aggregate(ends) : { count: ends.length } };
  }

  #aggregate(all: readonly Entity[]): object {
    const groups = [...Map.groupBy(all, (entity) => this.value(entity, 'shade'))];
    const unordered = groups.map(([shade, entities]) => ({ keys: { shade }, ...this.#numbers(entities) }));
    return { ...this.#numbers(all), groupCount: groups.length, unordered };
  }

  /** The model does not know the ids by which ties are sorted. So the sorted groups show only the number that sorts them. */
  #leaderboard(all: readonly Entity[], field: string, order: Order): object {
    const groups = [...Map.groupBy(all, (entity) => this.ends(entity, field)[0]?.tag ?? null)];
    const measureOf = (entities: readonly Entity[]): number | null => {
      if (order.by === 'count') return entities.length;
      const values = entities
        .map((entity) => this.value(entity, order.by))
        .filter((value) => typeof value === 'number');
      return values.length === 0 ? null : sum(values);
    };
    const shown = (measure: number | null) =>
      order.by === 'count' ? { count: measure } : { sum: { [order.by]: measure } };
    const measured = groups.map(([tag, entities]) => ({ tag, measure: measureOf(entities) }));
    const sorted = measured.toSorted((a, b) => rankIn(order, a.measure) - rankIn(order, b.measure));
    return {
      groupCount: groups.length,
      unordered: measured.map(({ tag, measure }) => ({
        keys: { [field]: tag && { id: idOf(tag) } },
        ...shown(measure),
      })),
      leaders: sorted.slice(0, order.first).map(({ measure }) => shown(measure)),
    };
  }

  #numbers(entities: readonly Entity[]): object {
    const sizes = entities.map((entity) => this.value(entity, 'size')).filter((size) => typeof size === 'number');
    const of = (size: number) => ({ size: sizes.length === 0 ? null : size });
    return { count: entities.length, sum: of(sum(sizes)), max: of(Math.max(...sizes)) };
  }

  /** A list that is filtered by a private property has only the entities whose value the actor may read. */
  #passes(entity: Entity, where: Condition | undefined): boolean {
    if (where === undefined) return true;
    const ends = (from: Entity, field: string): Entity[] => {
      const list = throughOf(this.#graph.app, field);
      return list === undefined ? this.ends(from, field) : this.entries(from, list).map(({ end }) => end);
    };
    const sight = { me: this.#graph.personOf(this.#actor), ends, value: this.value.bind(this) };
    const isReadable = partsOf(where).every((part) => part.kind !== 'value' || this.#reads(entity, part.property));
    return isReadable && meets(sight, entity, where);
  }

  #edges(entity: Entity, field: string): object[] {
    return this.ends(entity, field).map(({ tag }) => ({
      node: { tag },
      properties: { rank: entity.ranks[`${field} ${tag}`] },
    }));
  }

  #reads(entity: Entity, name: string): boolean {
    return this.#graph.allows(this.#actor, propertyOf(this.#graph.app, entity.type, name).read, entity);
  }

  value(entity: Entity, name: string): Value {
    return this.#reads(entity, name) ? this.#graph.value(entity, name) : null;
  }
}

function rankIn({ isDescending, isMissingGreatest }: Order, value: Value): number {
  const rank = value === null && isMissingGreatest === true ? Number.MAX_SAFE_INTEGER : rankOf(value);
  return isDescending ? -rank : rank;
}

function rowsOf(entities: readonly Entity[]): Row[] {
  return entities.map((end) => ({ end }));
}
