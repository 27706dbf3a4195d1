import {
  abstractOf,
  drawnPropertiesOf,
  hasSecret,
  propertyOf,
  readFieldsOf,
  typeOf,
  type Condition,
  type Operator,
} from '../model/app.ts';
import type { Graph } from '../model/graph.ts';
import { isGuarded } from '../model/inheritance.ts';
import { conditionsAlong } from '../model/paths.ts';
import { measures, type List, type Query, type Selection } from '../model/reads.ts';
import { drawValue, words } from './draw-changes.ts';
import type { Draws } from './draws.ts';

export class QueryDraws {
  readonly #draws: Draws;
  readonly #graph: Graph;
  /** A condition of a rule may be about private properties of any entity, but not about computed ones. */
  readonly #isForRule: boolean;

  constructor(draws: Draws, graph: Graph, { isForRule = false } = {}) {
    this.#isForRule = isForRule;
    this.#draws = draws;
    this.#graph = graph;
  }

  query(): Query {
    const draws = this.#draws;
    const { name: type, key, properties } = draws.pick(this.#graph.app.types);
    const select = this.selection(type, 2);
    const { tag } = draws.among(this.#graph.all(type)) ?? {};
    const where = draws.maybe(0.6, () => this.condition(type));
    const keys = properties.filter(({ name, isUnique }) => isUnique || name === key);
    const candidates: Query[] = [{ kind: 'list', type, ...this.#list(type, 2) }];
    if (tag !== undefined) candidates.push({ kind: 'by id', type, tag, select }, { kind: 'by id', type, tag, select });
    if (tag !== undefined && type === 'User')
      candidates.push({ kind: 'feed', type, tag, select: this.selection('Status', 1) });
    for (const by of keys)
      candidates.push({ kind: 'by key', type, property: by.name, value: drawValue(draws, by), select });
    if (properties.some(({ isSearched }) => isSearched))
      candidates.push(
        { kind: 'aggregate', type, where },
        { kind: 'search', type, word: draws.pick(words), select, where },
      );
    return draws.pick([...candidates, ...candidates.slice(0, 1)]);
  }

  /** A leaderboard, a sorted search, or a list whose missing values count as the greatest, also along paths. */
  ranking(type = this.#draws.pick(this.#graph.app.types).name): Query {
    const draws = this.#draws;
    const { app } = this.#graph;
    const isSearched = typeOf(app, type).properties.some((each) => each.isSearched);
    const withMissingGreatest = <Sorted extends List>(list: Sorted): Sorted => ({
      ...list,
      order: list.order && { ...list.order, isMissingGreatest: draws.chance(0.7) },
    });
    const sorted = (of: string): List => {
      const where = draws.maybe(0.4, () => this.condition(of));
      return { ...withMissingGreatest(this.#list(of, 0, 1)), where };
    };
    const candidates: Query[] = [{ kind: 'list', type, ...sorted(type) }];
    const lists = [
      ...app.throughs.filter((each) => each.type === type),
      ...readFieldsOf(app, type).filter(({ isSingle }) => !isSingle),
    ];
    const fields = draws
      .shuffled(lists.filter(({ to }) => to !== 'Entity' && !abstractOf(app, to)))
      .slice(0, 2)
      .map(({ name: field, to }) => ({ field, ...sorted(to) }));
    candidates.push({ kind: 'list', type, select: { properties: [], fields } });
    if (isSearched) candidates.push({ kind: 'search', type, word: draws.pick(words), ...sorted(type) });
    for (const { name: field } of draws
      .shuffled(readFieldsOf(app, type).filter(({ isSingle }) => isSingle))
      .slice(0, 2)) {
      const by = isSearched && draws.chance(0.5) ? 'size' : 'count';
      const order = {
        by,
        isDescending: draws.chance(0.5),
        isMissingGreatest: draws.chance(0.3),
        first: draws.between(1, 3),
      };
      candidates.push({ kind: 'leaderboard', type, field, order, where: draws.maybe(0.3, () => this.condition(type)) });
    }
    return draws.pick(candidates);
  }

  /** Users by their handles and names, and a filtered feed. Only queries use these indexes, so the draws of apps stay as they are. */
  ofUsers(): readonly Query[] {
    const draws = this.#draws;
    const select = { properties: [], fields: [] };
    const user = draws.among(this.#graph.all('User'));
    if (user === undefined) return [];
    const property = draws.pick(['handle', 'name']);
    const value = String(this.#graph.value(user, property));
    const where: Condition = draws.chance(0.5)
      ? { kind: 'value', property, operator: 'eq', value }
      : { kind: 'value', property, operator: 'startsWith', value: value.slice(0, 2) };
    const order = { by: draws.pick(['handle', 'name']), isDescending: draws.chance(0.5), first: draws.between(1, 4) };
    const friends = { field: 'friends', select, order };
    return [
      {
        kind: 'list',
        type: 'User',
        select: { properties: [], fields: [friends] },
        order,
        where: draws.maybe(0.5, () => where),
      },
      { kind: 'feed', type: 'User', tag: user.tag, select, where: this.condition('Status', 1) },
    ];
  }

  /** One list along paths, of each entity that has it. Undefined: the app has none whose entities are of one type. */
  alongPaths(): Query | undefined {
    const lists = this.#graph.app.throughs.filter(({ to }) => to !== 'Entity');
    if (lists.length === 0) return undefined;
    const { name: field, type, to } = this.#draws.pick(lists);
    return { kind: 'list', type, select: { properties: [], fields: [{ field, ...this.#list(to, 0, 0.3, measures) }] } };
  }

  selection(type: string, depth: number): Selection {
    const draws = this.#draws;
    const { app } = this.#graph;
    if (abstractOf(app, type)) return { properties: [], fields: [] };
    const properties = draws.some(0.5, drawnPropertiesOf(app, type)).map(({ name }) => name);
    const fields = draws.shuffled(readFieldsOf(app, type)).slice(0, depth === 0 ? 0 : draws.below(3));
    const throughs = app.throughs.filter((list) => depth > 0 && list.type === type && list.to !== 'Entity');
    const lists = [
      ...draws
        .some(0.25 * depth, throughs)
        .map(({ name: field, to }) => ({ field, ...this.#list(to, depth - 1, 0.3, measures) })),
      ...fields.map(({ name: field, isSingle, to }) =>
        isSingle ? { field, select: this.selection(to, depth - 1) } : { field, ...this.#list(to, depth - 1, 0.25) },
      ),
    ];
    // With more, the estimated size of the answer may be beyond its limit.
    return { properties, fields: lists.slice(0, 2) };
  }

  /** `stepsLeft`: how many associations away it may look. Apart from `aboutPrivate`, only the entities of the list itself are filtered by private properties. */
  condition(type: string, stepsLeft = 2, isCombined = false): Condition {
    const draws = this.#draws;
    const { app } = this.#graph;
    const fields = readFieldsOf(app, type).filter(({ to }) => !abstractOf(app, to));
    const asksPrivate = draws.hasPrivateDefaults && !this.#isForRule && stepsLeft > 0 && draws.chance(0.3);
    const ofPrivate = asksPrivate ? this.aboutPrivate(type) : undefined;
    if (ofPrivate) return ofPrivate;
    if (draws.hasPathConditions && !this.#isForRule && stepsLeft === 2 && draws.chance(0.3))
      return draws.maybe(0.6, () => this.aboutPaths(type)) ?? this.farAway(type);
    if (!isCombined && draws.chance(0.3)) {
      const [one, other] = [this.condition(type, stepsLeft, true), this.condition(type, stepsLeft, true)];
      return draws.pick<Condition>([
        { kind: 'not', of: [one] },
        { kind: 'or', of: [one, other] },
        { kind: 'and', of: [one, other] },
      ]);
    }
    if (stepsLeft > 0 && draws.chance(0.45)) {
      const { name: field, isSingle, to } = draws.pick(fields);
      if (isSingle && draws.chance(0.3)) return { kind: 'unset', field };
      const kind = isSingle ? 'leadsTo' : draws.pick(['some', 'some', 'none', 'every'] as const);
      return { kind, field, to: this.condition(to, stepsLeft - 1) };
    }
    if (!draws.isOfEarlySeed && !this.#isForRule && app.hasRules && type === app.person && draws.chance(0.4))
      return { kind: 'isMe', value: draws.chance(0.7) };
    const indexed = typeOf(app, type).properties.filter(
      ({ name, computed, isIndexed }) =>
        isIndexed && name !== 'tag' && (this.#isForRule ? !computed : name !== 'secret' || stepsLeft === 2),
    );
    const entity = draws.among(this.#graph.all(type));
    if (indexed.length === 0 || draws.chance(0.1))
      return entity
        ? { kind: 'id', tag: entity.tag }
        : { kind: 'value', property: 'tag', operator: 'contains', value: String(draws.between(1, 4)) };
    const property = draws.pick(indexed);
    const isText = property.kind === 'String';
    const operator = draws.pick<Operator>(
      isText ? ['eq', 'startsWith', 'contains'] : property.kind === 'Shade' ? ['eq'] : ['eq', 'lt', 'gte'],
    );
    if (operator === 'eq' && draws.chance(0.1))
      return { kind: 'value', property: property.name, operator, value: null };
    const present = entity && operator === 'eq' ? this.#graph.value(entity, property.name) : undefined;
    const value = present === undefined ? (isText ? draws.pick(words) : drawValue(draws, property)) : present;
    return { kind: 'value', property: property.name, operator, value };
  }

  /** A condition on the private property of associated entities, which is null where it is hidden. Undefined: none has one. */
  aboutPrivate(type: string): Condition | undefined {
    const draws = this.#draws;
    const { app } = this.#graph;
    const fields = readFieldsOf(app, type).filter(({ to }) => !abstractOf(app, to) && hasSecret(app, to));
    if (fields.length === 0) return undefined;
    const { name: field, isSingle, to } = draws.pick(fields);
    const operator = draws.pick<Operator>(['eq', 'eq', 'lt', 'gte']);
    const { default: fallback = null } = propertyOf(app, to, 'secret');
    const value = operator === 'eq' ? draws.pick([null, fallback, draws.below(10)]) : draws.below(10);
    const kind = isSingle ? 'leadsTo' : draws.pick(['some', 'none', 'every'] as const);
    return { kind, field, to: { kind: 'value', property: 'secret', operator, value } };
  }

  /** A condition on a list along paths. Undefined: the type has none that `where` can ask about. */
  aboutPaths(type: string): Condition | undefined {
    const draws = this.#draws;
    const { app } = this.#graph;
    const lists = app.throughs.filter((list) => list.type === type && conditionsAlong(app, list) !== 'none');
    if (lists.length === 0) return undefined;
    const list = draws.pick(lists);
    const { name: field, to } = list;
    if (conditionsAlong(app, list) === 'any')
      return { kind: draws.pick(['some', 'some', 'none', 'every'] as const), field, to: this.condition(to, 0, true) };
    const entity = draws.among(this.#graph.all(to));
    return entity && { kind: draws.pick(['some', 'none'] as const), field, to: { kind: 'id', tag: entity.tag } };
  }

  /** A condition on entities that are so many associations away. Only one of these has a rule, or the conditions could be too many. */
  farAway(type: string, steps = this.#draws.between(3, 4), mayHaveRule = true): Condition {
    const draws = this.#draws;
    const { app } = this.#graph;
    const fields = readFieldsOf(app, type).filter(
      (each) => !abstractOf(app, each.to) && (mayHaveRule || !isGuarded(app, each)),
    );
    if (steps === 0 || fields.length === 0) return this.condition(type, 0, true);
    const field = draws.pick(fields);
    const kind = field.isSingle ? 'leadsTo' : draws.pick(['some', 'some', 'none', 'every'] as const);
    return { kind, field: field.name, to: this.farAway(field.to, steps - 1, mayHaveRule && !isGuarded(app, field)) };
  }

  /** The `where` of a rule. */
  ruleCondition(type: string): Condition {
    const draws = this.#draws;
    const aboutClient = draws.hasRoles ? draws.maybe(0.5, () => this.#aboutClient(type, 3)) : undefined;
    return aboutClient ?? this.condition(type);
  }

  /** All entities of a type, or some of their lists, without those that lead to the client, as in "not muted by me". */
  excluding(type: string): Query {
    const draws = this.#draws;
    const { app } = this.#graph;
    const list = (of: string): List => {
      const exclusion: Condition = { kind: 'not', of: [this.#aboutClient(of, 2)] };
      const where: Condition = draws.chance(0.6) ? exclusion : { kind: 'and', of: [exclusion, this.condition(of, 1)] };
      return { ...this.#list(of, 0, 0.5), where };
    };
    if (draws.chance(0.4)) return { kind: 'list', type, ...list(type) };
    const lists = [
      ...app.throughs.filter((each) => each.type === type),
      ...readFieldsOf(app, type).filter(({ isSingle }) => !isSingle),
    ];
    const fields = draws
      .shuffled(lists.filter(({ to }) => to !== 'Entity' && !abstractOf(app, to)))
      .slice(0, 2)
      .map(({ name: field, to }) => ({ field, ...list(to) }));
    return { kind: 'list', type, select: { properties: [], fields } };
  }

  /** A condition that has `isMe`, at most so many associations away. */
  #aboutClient(type: string, stepsLeft: number): Condition {
    const draws = this.#draws;
    const { app } = this.#graph;
    if (draws.chance(0.3)) {
      const kind = draws.pick(['and', 'and', 'or', 'not'] as const);
      const one = this.#aboutClient(type, stepsLeft);
      if (kind === 'not') return { kind, of: [one] };
      return {
        kind,
        of: [one, draws.chance(0.3) ? this.#aboutClient(type, stepsLeft) : this.condition(type, 0, true)],
      };
    }
    const fields = readFieldsOf(app, type).filter(({ to }) =>
      stepsLeft > 1 ? !abstractOf(app, to) : to === app.person,
    );
    if (type === app.person && (stepsLeft < 2 || draws.chance(0.7))) return { kind: 'isMe', value: draws.chance(0.75) };
    const { name: field, isSingle, to } = draws.pick(fields);
    const kind = isSingle ? 'leadsTo' : draws.pick(['some', 'some', 'none', 'every'] as const);
    return { kind, field, to: this.#aboutClient(to, stepsLeft - 1) };
  }

  #list(type: string, depth: number, likelihood = 0.6, otherOrders: readonly string[] = []): List {
    const draws = this.#draws;
    const { properties } = typeOf(this.#graph.app, type);
    const sortable = [
      ...properties.filter(({ kind, isIndexed }) => isIndexed && kind !== 'String').map(({ name }) => name),
      ...otherOrders,
    ];
    return {
      select: this.selection(type, depth),
      where: draws.maybe(abstractOf(this.#graph.app, type) ? 0 : likelihood, () => this.condition(type)),
      order: draws.maybe(sortable.length === 0 ? 0 : likelihood, () => ({
        by: draws.pick(sortable),
        isDescending: draws.chance(0.5),
        first: draws.between(1, 5),
      })),
    };
  }
}
