import { fieldsOf, typeOf } from '../model/app.ts';
import type { Graph } from '../model/graph.ts';
import type { Condition, List, Operator, Query, Selection } from '../model/reads.ts';
import { drawValue, words } from './draw-changes.ts';
import type { Draws } from './draws.ts';

export class QueryDraws {
  readonly #draws: Draws;
  readonly #graph: Graph;

  constructor(draws: Draws, graph: Graph) {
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

  selection(type: string, depth: number): Selection {
    const draws = this.#draws;
    const { app } = this.#graph;
    const properties = draws.some(0.5, typeOf(app, type).properties).map(({ name }) => name);
    const fields = draws.shuffled(fieldsOf(app, type)).slice(0, depth === 0 ? 0 : draws.below(3));
    return {
      properties,
      fields: fields.map(({ name: field, isSingle, to }) =>
        isSingle ? { field, select: this.selection(to, depth - 1) } : { field, ...this.#list(to, depth - 1, 0.25) },
      ),
    };
  }

  /** `stepsLeft`: how many associations away it may look. Only the entities of the list itself are filtered by private properties. */
  condition(type: string, stepsLeft = 2, isCombined = false): Condition {
    const draws = this.#draws;
    const { app } = this.#graph;
    const fields = fieldsOf(app, type);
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
    const indexed = typeOf(app, type).properties.filter(
      ({ name, isIndexed }) => isIndexed && name !== 'tag' && (name !== 'secret' || stepsLeft === 2),
    );
    const entity = draws.among(this.#graph.all(type));
    if (indexed.length === 0 || draws.chance(0.1))
      return entity
        ? { kind: 'id', tag: entity.tag }
        : { kind: 'value', property: 'tag', operator: 'eq', value: 'none' };
    const property = draws.pick(indexed);
    const isText = property.kind === 'String';
    const operator = draws.pick<Operator>(
      isText ? ['eq', 'startsWith', 'contains'] : property.kind === 'Shade' ? ['eq'] : ['eq', 'lt', 'gte'],
    );
    const present = entity && operator === 'eq' ? this.#graph.value(entity, property.name) : undefined;
    const value = present === undefined ? (isText ? draws.pick(words) : drawValue(draws, property)) : present;
    return { kind: 'value', property: property.name, operator, value };
  }

  #list(type: string, depth: number, likelihood = 0.6): List {
    const draws = this.#draws;
    const sortable = typeOf(this.#graph.app, type).properties.filter(
      ({ kind, isIndexed }) => isIndexed && kind !== 'String',
    );
    return {
      select: this.selection(type, depth),
      where: draws.maybe(likelihood, () => this.condition(type)),
      order: draws.maybe(sortable.length === 0 ? 0 : likelihood, () => ({
        by: draws.pick(sortable).name,
        isDescending: draws.chance(0.5),
        first: draws.between(1, 5),
      })),
    };
  }
}
