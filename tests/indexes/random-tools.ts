/** Random changes and queries for a graph of tools, which people own and rate, and of guides with long texts. */
import { hash } from 'node:crypto';
import { seededRandom } from '#consensus/core/testing/network.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { AssociationDeclaration, EntityDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Association, Entity, JsonValue } from '#server/graph/entity.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '#server/graph/identifiers.ts';
import { textReferences } from '#server/graph/long-texts.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type {
  Condition,
  Conditions,
  Direction,
  GroupedAssociation,
  IndexedCountQuery,
  IndexedQuery,
} from '#server/graph/query/indexed-query.ts';
import { edgeTime, entityTimes, sortForm, valueForm } from '#server/graph/query/property-indexes.ts';
import { searchedType } from '#server/graph/query/word-search.ts';
import { ReplayedGraph } from '#server/graph/testing/replayed-graph.ts';

function property(name: string, kind: PropertyDeclaration['kind'], drawn: readonly JsonValue[], more = {}) {
  return { name, kind, drawn, list: false, required: false, defaultValue: undefined, isIndexed: true, ...more };
}
type Drawn = ReturnType<typeof property>;

const texts = [null, '', 'Kreissäge', 'Säge', 'Akkuschrauber akku', 'akku säge', 'Hammer', 'ﬀ\0', '𠮷野 пила'];
const name = property('name', 'String', texts, { isSearched: true });
const state = property('state', 'String', [null, 'NEW', 'USED'], { values: ['NEW', 'USED'] });
const price = property('price', 'Float', [null, -1.5, 0, 2, 7, 1_000]);
const motto = property('motto', 'String', texts, { isSearched: true, isPost: true });
const note = property('note', 'String', texts, { isSearched: true, searchWeight: 2 });
const body = property('body', 'String', texts, {
  isSearched: true,
  isIndexed: false,
  constraint: { maxLength: 100_000 },
});
const stars = property('stars', 'Int', [null, 1, 2, 3]);
const propertiesOf: Readonly<Record<string, readonly Drawn[]>> = {
  Tool: [name, state, price],
  Person: [motto],
  Manual: [name, note, state],
  Guide: [note, body, state],
};
const byName = (all: readonly Drawn[]) => new Map(all.map((each) => [each.name, each]));
const rating = { type: 'Rating', key: null, properties: byName([stars]) };
const associations: readonly AssociationDeclaration[] = [
  { fromType: 'Tool', toType: 'Person', type: 'ownedby', inverse: 'owns', single: true },
  { fromType: 'Person', toType: 'Tool', type: 'owns', inverse: 'ownedby', single: false },
  { fromType: 'Tool', toType: 'Person', type: 'ratedby', inverse: 'rates', single: false, properties: rating },
  { fromType: 'Person', toType: 'Tool', type: 'rates', inverse: 'ratedby', single: false, properties: rating },
  { fromType: 'Person', toType: 'Tool', type: 'wants', inverse: null, single: false },
  { fromType: 'Guide', toType: 'Person', type: 'writtenby', inverse: 'wrote', single: true },
  { fromType: 'Person', toType: 'Guide', type: 'wrote', inverse: 'writtenby', single: false },
];

export const declarations = {
  entities: new Map<string, EntityDeclaration>(
    Object.entries(propertiesOf).map(([type, all]) => [type, { type, key: null, properties: byName(all) }]),
  ),
  associations: new Map(associations.map((each) => [each.type, each])),
};

export class RandomTools {
  readonly graph = new ReplayedGraph();
  readonly random: () => number;
  #effects: Effect[] = [];
  #index = 0 as LogIndex;

  constructor(seed: number) {
    this.random = seededRandom(seed);
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.random() * items.length)] as Item;
  }

  /** The effects of the next entry. */
  change(index: LogIndex): readonly Effect[] {
    [this.#effects, this.#index] = [[], index];
    this.#some(1, 3, () => {
      if (this.#all('Person').length < 4) return this.#put('Person');
      const manuals = this.#all('Manual');
      if (manuals.length < 8) return this.#put('Manual');
      if (this.random() < 0.2) this.#put('Manual', this.pick(manuals));
      if (this.#all('Guide').length < 6 || this.random() < 0.2) this.#changeGuide();
      const [person, tools] = [this.pick(this.#all('Person')), this.#all('Tool')];
      const tool = tools.length < 14 ? this.#put('Tool') : this.pick(tools);
      const edges = [...this.graph.associations.values()].filter(({ from }) => from === tool.id);
      const own = (): void => {
        for (const edge of edges) if (edge.type === 'ownedby') this.#link(edge, false);
        this.#link({ from: tool.id, type: 'ownedby', to: person.id }, true);
      };
      const rate = (): void => this.#link({ from: tool.id, type: 'ratedby', to: person.id }, true);
      const remove = (): void => {
        for (const edge of edges) this.#link(edge, false);
        this.#apply({ kind: 'entity-removed', id: tool.id, type: 'Tool' });
      };
      if (this.random() < 0.3) this.#link({ from: person.id, type: 'wants', to: tool.id }, true);
      const update = () => this.#put('Tool', tool);
      return this.pick([own, own, rate, rate, update, update, remove, () => this.#put('Person', person)])();
    });
    return this.#effects;
  }

  query(): StoreQuery {
    const lists = ['indexed', 'indexed', 'indexed', 'count-indexed', 'groups'] as const;
    const kind = this.pick([...lists, 'find', 'find', 'count-found', 'rank', 'words', 'words'] as const);
    if (kind === 'indexed') return this.#list();
    if (kind === 'count-indexed' || kind === 'groups') {
      const { type, within, where } = this.#list();
      const by = [...new Set(this.#some(0, 2, () => this.pick([name.name, state.name, this.#byOwner()])))];
      const of = by.length > 0 && this.random() < 0.4 ? null : price.name;
      if (kind === 'groups') {
        const order = { sumOf: this.pick([null, price.name]), ...this.#direction() };
        return { kind, type, within, where, by, of, ...(this.random() < 0.6 && { order }), length: this.pick([2, 20]) };
      }
      return { kind, type, within, where };
    }
    const type = this.pick(['Manual', 'Guide', 'Guide', ...(kind === 'rank' ? [] : ['Tool', 'Person'])]);
    const text = this.pick(['säge', 'akku', 'akk', 'sage akku', 'schraub', 'hamer', 'akku sege', 'пил', '野']);
    const options = type === 'Person' ? { ofPosts: true } : { hasParts: true };
    const depth = type === 'Guide' ? 3 : type === 'Manual' ? 0 : 1;
    const where = this.random() < 0.5 ? this.#where(type, '', depth) : [];
    if (kind === 'words') return this.#sortedSearch(type, text, where, this.random() < 0.7);
    if (kind === 'rank') return { kind, type, text, where, after: null, length: 2 };
    const search = { type, text, isNear: this.random() < 0.3, where, ...options };
    return kind === 'find' ? { kind, ...search, after: null, length: 2 } : { kind, ...search };
  }

  /** A page of a list in its own order. Its bounds are at edges, or beside them. */
  page(): StoreQuery {
    const [from, type] = [this.pick(this.#all('Person')).id, this.pick(['owns', 'rates', 'wants'])];
    const positions = [...this.graph.list(from, type, Infinity).edges, { time: this.#index - 10, to: from }];
    const someTime = () => (this.random() < 0.3 ? this.pick(positions).time : null);
    const { time, to } = this.pick(positions);
    const bounds = { after: this.random() < 0.7 ? { time, to } : null, since: someTime(), until: someTime() };
    return {
      kind: 'page',
      from,
      type,
      ...bounds,
      length: this.pick([1, 2, 20]),
      ...(this.random() < 0.5 && { isOldestFirst: true }),
    };
  }

  /** A count whose conditions are like those of a rule: some grants, and perhaps a denial. */
  countUnderRules(): IndexedCountQuery {
    const within = { from: this.pick(this.#all('Person')).id, association: this.pick(['rates', 'wants']) };
    const ofOwner = (): Conditions => {
      const where = this.#where('Person', '', 1);
      return [{ kind: 'associated', association: 'ownedby', inverse: 'owns', type: 'Person', newest: 1, where }];
    };
    const clause = (): Conditions => (this.random() < 0.6 ? ofOwner() : this.#where('Tool', '', 1));
    const denials = this.#some(0, 1, (): Condition => ({ kind: 'not', where: clause() }));
    const where: Conditions = [{ kind: 'any', of: this.#some(1, 3, clause) }, ...denials];
    return { kind: 'count-indexed', type: 'Tool', within, where, ruleConditions: where.length };
  }

  /** Its conditions are like those of rules, which may hide the association or its end. */
  #byOwner(): GroupedAssociation {
    const where = this.random() < 0.5 ? this.#where('Person', '', 1) : [];
    const own = this.random() < 0.3 ? this.#where('Tool', '', 1) : [];
    const end = {
      kind: 'associated',
      association: 'ownedby',
      inverse: 'owns',
      type: 'Person',
      newest: 1,
      where,
    } as const;
    return { association: 'ownedby', when: [...own, end] };
  }

  #direction(): Direction {
    return { isDescending: this.random() < 0.5, ...(this.random() < 0.3 && { isMissingGreatest: true }) };
  }

  #sortedSearch(type: string, text: string, others: Conditions, isPage: boolean): StoreQuery {
    const { isRanked = false, ofPosts = false } = searchedType(declarations, type) ?? {};
    const where: Conditions = [{ kind: 'words', type, text, isRanked, ofPosts }, ...others];
    if (!isPage) return { kind: 'count-indexed', type, within: null, where };
    const by = this.pick(propertiesOf[type]?.filter(({ isIndexed }) => isIndexed) ?? []);
    const order = { property: sortForm(by).key, ...this.#direction() };
    const position = { value: sortForm(by).valueOf(this.pick(by.drawn)), id: this.pick(this.#all(type)).id };
    const after = this.random() < 0.3 ? position : null;
    return { kind: 'indexed', type, within: null, where, order, after, length: this.pick([1, 3, 20]) };
  }

  #list(): IndexedQuery {
    const association = this.pick(['', '', '', 'owns', 'rates', 'wants']);
    const within =
      association === ''
        ? null
        : { from: this.pick(this.#all('Person')).id, association, isIntact: association !== 'wants' };
    const sortable = [name, state, price, entityTimes.updatedAt, ...(association === 'rates' ? [stars] : [])];
    const isInListOrder = within !== null && this.random() < 0.3;
    const sorted = isInListOrder ? [edgeTime] : [...new Set(this.#some(0, 2, () => this.pick(sortable)))];
    const orders = sorted.map((each) => {
      return {
        property: sortForm(each).key,
        isOfAssociation: isInListOrder || each === stars,
        ...(isInListOrder ? { isDescending: this.random() < 0.5 } : this.#direction()),
      };
    });
    const values = sorted.map((each) =>
      sortForm(each).valueOf('drawn' in each ? this.pick(each.drawn) : this.#index - this.pick([0, 5, 20])),
    );
    const position = { value: values.length > 1 ? values : (values[0] ?? null), id: this.pick(this.#all('Tool')).id };
    return {
      kind: 'indexed',
      type: 'Tool',
      within,
      where: this.#where('Tool', association, 2),
      order: orders.length > 1 ? orders : (orders[0] ?? null),
      ...(orders.length === 0 && position.id % 2 === 0 && { isOldestFirst: true }),
      after: this.random() < 0.3 ? position : null,
      length: this.pick([1, 3, 20]),
    };
  }

  #where(type: string, listedBy: string, depth: number): Conditions {
    const compare = (): Condition => {
      const indexed = propertiesOf[type]?.filter(({ isIndexed }) => isIndexed) ?? [];
      const of = this.pick([...indexed, ...(listedBy.startsWith('rate') ? [stars] : [])]);
      const operator = this.pick(['=', '=', '=', '<', '<=', '>', '>='] as const);
      const { key, valueOf } = operator === '=' ? valueForm(of) : sortForm(of);
      const values = this.#some(1, operator === '=' ? 2 : 1, () => valueOf(this.pick(of.drawn)));
      return { kind: 'value', property: key, isOfAssociation: of === stars, operator, values };
    };
    const ids = (): Condition => ({ kind: 'ids', ids: this.#some(1, 3, () => this.pick(this.#all(type)).id) });
    const associated = (): Condition => {
      const {
        type: association,
        inverse,
        toType,
        single,
      } = this.pick(associations.filter((each) => each.fromType === type));
      const where = this.#where(toType, association, depth - 1);
      return { kind: 'associated', association, inverse, type: toType, where, ...(single && { newest: 1 }) };
    };
    const inner = (): Conditions => this.#where(type, listedBy, depth - 1);
    const any = (): Condition => ({ kind: 'any', of: this.#some(1, 2, inner) });
    const not = (): Condition => ({ kind: 'not', where: inner() });
    const kinds = [compare, compare, compare, ids, ...(depth > 0 ? [associated, associated, any, not] : [])];
    if (depth === 2 && type === 'Tool' && listedBy !== '')
      kinds.push(() => ({ kind: 'time', since: this.#index - 20, until: null }));
    return this.#some(depth === 2 ? 0 : 1, 2, () => this.pick(kinds)());
  }

  #some<Item>(min: number, max: number, make: () => Item): readonly Item[] {
    return Array.from({ length: min + Math.floor(this.random() * (max - min + 1)) }, make);
  }

  #all(type: string): readonly Entity[] {
    return [...this.graph.entities.values()].filter((entity) => entity.type === type);
  }

  #properties(all: readonly Drawn[], before?: Entity): Entity['properties'] {
    const valueOf = (each: Drawn) => (this.random() < 0.5 && before?.properties[each.name]) || this.pick(each.drawn);
    return Object.fromEntries(all.map((each) => [each.name, valueOf(each)]).filter(([, value]) => value !== null));
  }

  #changeGuide(): void {
    const guides = this.#all('Guide');
    const before = guides.length < 6 ? undefined : this.pick(guides);
    const action = before === undefined ? 'write' : this.pick(['write', 'write', 'update', 'move', 'remove']);
    const { id } = before === undefined || action === 'write' ? this.#writeGuide(before) : before;
    if (action === 'update') this.#put('Guide', before);
    if (before !== undefined && action !== 'move' && action !== 'remove') return;
    for (const edge of this.graph.list(id, 'writtenby', 1).edges) this.#link(edge, false);
    if (action === 'remove') this.#apply({ kind: 'entity-removed', id, type: 'Guide' });
    else if (this.random() < 0.8)
      this.#link({ from: id, type: 'writtenby', to: this.pick(this.#all('Person')).id }, true);
  }

  /** Some texts are too long to be read while their entry is applied. */
  #writeGuide(before?: Entity): Entity {
    const text = `${this.#some(1, 3, () => this.pick(texts)).join(' ')} `.repeat(this.pick([1, 2, 150]));
    const [old] = textReferences(before?.properties ?? {});
    const { id } = this.#put('__Text', old && this.graph.entities.get(old.id), { text });
    return this.#put('Guide', before, {
      body: { prototype: '__Text', id, hash: hash('sha256', text), bytes: text.length },
    });
  }

  #put(type: string, before?: Entity, given: Entity['properties'] = {}): Entity {
    const version = this.#index;
    const { id = (version * idsPerEntryMax + this.#effects.length) as EntityId, createdAt = version } = before ?? {};
    const properties = { ...this.#properties(propertiesOf[type] ?? [], before), ...given };
    const entity = { id, type, properties, createdAt, updatedAt: version, version, deletingKey: null };
    this.#apply({ kind: 'entity-put', created: before === undefined, entity });
    return entity;
  }

  #link({ from, type, to }: Pick<Association, 'from' | 'type' | 'to'>, exists: boolean): void {
    const properties = this.#properties(type === 'ratedby' ? [stars] : []);
    const back = { from: to, type: declarations.associations.get(type)?.inverse ?? '', to: from };
    for (const edge of [{ from, type, to }, ...(back.type === '' ? [] : [back])]) {
      const association = { ...edge, properties, time: this.#index, version: this.#index };
      this.#apply(exists ? { kind: 'association-put', association } : { kind: 'association-removed', ...edge });
      const count = this.graph.list(edge.from, edge.type, Infinity).edges.length;
      this.#apply({ kind: 'count-put', from: edge.from, type: edge.type, count });
    }
  }

  #apply(effect: Effect): void {
    this.#effects.push(effect);
    this.graph.apply([effect]);
  }
}
