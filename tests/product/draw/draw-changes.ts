import {
  drawnPropertiesOf,
  fieldsOf,
  isOf,
  longText,
  shades,
  type Field,
  type Property,
  type Value,
} from '../model/app.ts';
import type { Actor, Entity, Graph } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { deletionOf, type Change, type Link } from '../model/changes.ts';
import { write } from '../model/writes.ts';
import type { Draws } from './draws.ts';

export const handles = ['ada', 'bob', 'cyd', 'dan', 'eve'];
/** The code points of the Ukrainian words are not in the order of their alphabet. */
export const words = ['harbour', 'mountain', 'єдність', 'майдан'];
/** Only long texts have it. */
export const lastWord = 'finale';
export const pictures = ['picture1', 'picture2', 'picture3'];
/** Pairs of them differ only in a space. */
const keys = Array.from({ length: 8 }, (_, nth) => [`key${nth}`, `key ${nth}`]).flat();

/** Few values, so that keys collide and conditions match. */
export function drawValue(draws: Draws, { kind, name }: Property): Value {
  if (kind === 'Int' || kind === 'Float') return draws.below(10);
  if (kind === 'Shade') return draws.pick(shades);
  if (kind === 'DateTime') return new Date(Date.UTC(2027, 4, draws.between(1, 5), 14, 37)).toISOString();
  if (kind === 'Picture') return idOf(draws.pick(pictures));
  if (name === 'handle') return draws.pick(handles);
  if (name === 'code' || name === 'slot') return draws.pick(keys);
  // An index holds only the beginning of a long text.
  return `${name === 'title' && draws.chance(0.15) ? 'z'.repeat(300) : draws.pick(words)} ${draws.pick(words)}`;
}

/** A title decides the text that is written with it: a short one, one of many bytes, or one of many characters. */
export function withLongText(values: Change['values']): Change['values'] {
  const { title } = values;
  if (typeof title !== 'string') return title === undefined ? values : { ...values, [longText]: null };
  const rest = title.endsWith('harbour') ? '、'.repeat(6_000) : title.endsWith('mountain') ? '-'.repeat(40_000) : '';
  return { ...values, [longText]: `${title}${rest} ${lastWord}` };
}

export interface Wanted {
  readonly act?: Change['act'];
  readonly type?: string;
}

export class ChangeDraws {
  readonly #draws: Draws;
  readonly #actor: Actor;
  /** Entities that were deleted. Clients may still name them. */
  readonly #gone: readonly Entity[];

  constructor(draws: Draws, actor: Actor, gone: readonly Entity[]) {
    this.#draws = draws;
    this.#actor = actor;
    this.#gone = gone;
  }

  /** Changes for one commit. Later ones may refer to what earlier ones create. */
  several(graph: Graph, count: number): Change[] {
    const changes: Change[] = [];
    while (changes.length < count) {
      const { after, faults } = write(graph, 'operator', changes);
      // A later change could add what an earlier one lacks. A function may do that, but the input of a mutation may not.
      if (faults.includes('BAD_INPUT')) break;
      changes.push(this.one(after));
    }
    return changes;
  }

  /** Most random changes are refused, so this tries a few times to find one that is not. */
  one(graph: Graph, wanted: Wanted = {}): Change {
    for (let tries = this.#draws.pick([1, 8, 8]); ; tries--) {
      const change = this.any(graph, wanted);
      if (tries === 1 || write(graph, this.#actor, [change]).faults.length === 0) return change;
    }
  }

  update(graph: Graph, { tag, type }: Pick<Entity, 'tag' | 'type'>): Change {
    const draws = this.#draws;
    const values = this.#values(graph, type, ({ name }) => draws.chance(name === 'handle' ? 0.1 : 0.25));
    for (const name of draws.some(0.15, Object.keys(values))) values[name] = null;
    const links = draws.some(0.25, fieldsOf(graph.app, type)).flatMap((field): Link[] => {
      const present = draws.maybe(0.5, () =>
        draws.among(graph.all().filter((to) => to.ends[field.inverse]?.includes(tag))),
      );
      const to = present?.tag ?? this.#target(graph, field, tag);
      if (field.isSingle) return [{ how: 'set', field: field.name, to: present && !field.isRequired ? null : to }];
      return to === null ? [] : [{ how: present ? 'remove' : 'add', field: field.name, to, rank: this.#rank(field) }];
    });
    return {
      act: 'update',
      type,
      tag,
      values: withLongText(values),
      links: links.filter(({ to, field }) => to !== null || !isRequired(graph, field)),
    };
  }

  any(graph: Graph, wanted: Wanted = {}): Change {
    const draws = this.#draws;
    const type = wanted.type ?? draws.pick(graph.app.types).name;
    const entity = draws.among((draws.chance(0.05) ? this.#gone : graph.all()).filter((each) => each.type === type));
    const { length } = graph.all(type);
    const weights = {
      create: type === graph.app.person ? 0.5 : Math.max(9 - length, 0.5),
      update: 5,
      delete: length / 8,
    };
    const act = wanted.act ?? draws.pickByWeight(['create', 'update', 'delete'], weights);
    if (entity === undefined || act === 'create') return this.#create(graph, type);
    return act === 'update' ? this.update(graph, entity) : deletionOf(entity);
  }

  #create(graph: Graph, type: string): Change {
    const draws = this.#draws;
    const tag = draws.newTag();
    const values = this.#values(graph, type, ({ isRequired }) => draws.chance(isRequired ? 0.97 : 0.7));
    const likelihood = ({ name, isRequired, isSingle }: Field): number =>
      isRequired ? 0.8 : name.endsWith('Of') ? 0.05 : isSingle ? 0.75 : 0.4;
    const links = fieldsOf(graph.app, type)
      .filter((field) => draws.chance(likelihood(field)))
      .map((field): Link => ({
        how: 'add',
        field: field.name,
        to: this.#target(graph, field, tag),
        rank: this.#rank(field),
      }));
    return {
      act: 'create',
      type,
      tag,
      values: withLongText({ ...values, tag }),
      links: links.filter(({ to }) => to !== null),
    };
  }

  #values(graph: Graph, type: string, isGiven: (property: Property) => boolean): Record<string, Value> {
    const given = drawnPropertiesOf(graph.app, type).filter(
      (each) => !each.computed && each.name !== 'tag' && isGiven(each),
    );
    return Object.fromEntries(given.map((property) => [property.name, drawValue(this.#draws, property)]));
  }

  #rank({ hasRank }: Field): number | undefined {
    return hasRank ? this.#draws.below(4) : undefined;
  }

  #target(graph: Graph, { to }: Field, from: string): string | null {
    const self = graph.personOf(this.#actor);
    const entities =
      self?.type === to && this.#draws.chance(0.5) ? [self] : this.#draws.chance(0.03) ? this.#gone : graph.all();
    return (
      this.#draws.among(entities.filter(({ tag, type }) => isOf(graph.app, type, to) && tag !== from))?.tag ?? null
    );
  }
}

function isRequired({ app }: Graph, name: string): boolean {
  return app.fields.some((field) => field.name === name && field.isRequired);
}
