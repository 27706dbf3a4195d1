/** Look-ups and upserts by unique combinations, and upserts that change nothing. */
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { fieldsOf, shades, typeOf } from '../model/app.ts';
import type { Change, Link } from '../model/changes.ts';
import type { Entity, Graph } from '../model/graph.ts';
import type { Parts } from '../model/reads.ts';
import { foundByCombination, updateOf } from '../model/upserts.ts';
import { write } from '../model/writes.ts';
import type { Run } from '../run.ts';
import { sendTyped, sendUpsert } from './mutations.ts';
import { checkLive, readAround, watch } from './reads.ts';
import { NotApplicable, type Steps } from './step.ts';

export const keySteps = {
  'an upsert by a combination': {
    weight: 1,
    async play(run, draws) {
      for (let nth = 0; nth < 12; nth++) {
        const { entity, parts } = drawCombined(run, draws);
        const client = run.drawClient(draws, 0.2);
        const { actor } = client();
        const drawn = run.changes(draws, actor).one(run.graph, { act: 'create', type: entity.type });
        const wanted = withParts(drawn, parts, { keepsValues: draws.chance(0.3) });
        // A unique property would come first. Some types require one.
        const { code: _code, slot: _slot, ...values } = wanted.values;
        const found = foundByCombination(run.graph, actor, wanted);
        const tag = found?.tag ?? drawn.tag;
        const given = { ...wanted, values: { ...values, tag }, links: wanted.links.filter(({ to }) => to !== tag) };
        if (!isCreation(run.graph, { ...given, tag: drawn.tag })) continue;
        const change = found === undefined ? given : updateOf(run.graph, actor, found, given);
        if ((await sendUpsert(run, draws, client, { given, change })) && found)
          run.saw('an upsert changes what its combination finds');
      }
    },
  },
  'an upsert that changes nothing': {
    weight: 1,
    async play(run, draws) {
      const isFound = (entity: Entity): boolean =>
        typeOf(run.app, entity.type).key === 'code' || partsOf(run.graph, entity) !== null;
      const entities = draws.shuffled(run.graph.all().filter(isFound)).slice(0, 8);
      if (entities.length === 0) throw new NotApplicable();
      for (const { tag } of entities) {
        const [client, entity] = [run.drawClient(draws, 0), run.graph.entities.get(tag)];
        const { actor } = client();
        const given = entity && drawRepetition(run.graph, draws, entity);
        if (entity === undefined || given === undefined) continue;
        const found = 'code' in given.values ? entity : foundByCombination(run.graph, actor, given);
        const creation = { ...given, tag: draws.newTag() };
        if (found === undefined || !isCreation(run.graph, creation)) continue;
        const mayUpdate = run.graph.may(actor, 'update', found);
        const change = updateOf(run.graph, actor, found, given);
        if ((await sendUpsert(run, draws, client, { given, change })) && !mayUpdate)
          run.saw('an upsert without the right to update');
      }
    },
  },
  'a look-up by a combination': {
    weight: 1,
    async play(run, draws) {
      for (let nth = 0; nth < 3; nth++) {
        const { entity, parts } = drawCombined(run, draws);
        const { type } = entity;
        const select = new QueryDraws(draws, run.graph).selection(type, 1);
        const [client, query] = [run.drawClient(draws), { kind: 'by combination', type, select, ...parts } as const];
        if (client().isRefused) continue;
        await watch(run, client, query);
        run.saw(query.kind);
        // The entity mostly loses its combination, and then gets it back.
        const drawn = run.changes(draws, 'operator').update(run.graph, entity);
        const back = { ...withParts({ ...drawn, values: {}, links: [] }, parts), act: 'update' } as const;
        const away = draws.chance(0.6)
          ? { ...drawn, values: { shade: draws.pick(shades), title: `moved ${nth}` } }
          : drawn;
        for (const change of [away, updateOf(run.graph, 'operator', entity, back)]) {
          await readAround(run, client, { query, after: type }, () => sendTyped(run, draws, run.operator, change));
          await checkLive(run);
        }
      }
    },
  },
} satisfies Steps;

function drawCombined({ graph }: Run, draws: Draws): { readonly entity: Entity; readonly parts: Parts } {
  const entity = draws.among(graph.all().filter((each) => partsOf(graph, each) !== null));
  const parts = entity && partsOf(graph, entity);
  if (!entity || !parts) throw new NotApplicable();
  return { entity, parts };
}

/** Null: its type has no combination, or it lacks a part. */
function partsOf(graph: Graph, entity: Entity): Parts | null {
  const { combination } = typeOf(graph.app, entity.type);
  if (combination === undefined) return null;
  const values = combination.properties.map((name) => [name, graph.value(entity, name)] as const);
  const ends = combination.fields.map((name) => [name, graph.ends(entity, name)[0]?.tag ?? ''] as const);
  const isWhole = values.every(([, value]) => value !== null) && ends.every(([, tag]) => tag !== '');
  return isWhole ? { values: Object.fromEntries(values), ends: Object.fromEntries(ends) } : null;
}

/** `keepsValues`: the values that the change has come before those of the parts. */
function withParts(change: Change, { values, ends }: Parts, { keepsValues = false } = {}): Change {
  const links = Object.entries(ends).map(([field, to]): Link => ({ how: 'add', field, to }));
  return {
    ...change,
    values: keepsValues ? { ...values, ...change.values } : { ...change.values, ...values },
    links: [...change.links.filter(({ field }) => !(field in ends)), ...links],
  };
}

/** The input of an upsert with what is required to find the entity, and some more of what it has. */
function drawRepetition(graph: Graph, draws: Draws, entity: Entity): Change {
  const { tag, type } = entity;
  const { key, combination, properties } = typeOf(graph.app, type);
  const values = properties.flatMap(({ name, computed, isRequired, isUnique }) => {
    const value = graph.value(entity, name);
    const isNeeded = isRequired === true || name === key || combination?.properties.includes(name) === true;
    return computed || value === null || !(isNeeded || (!isUnique && draws.chance(0.5)))
      ? []
      : [[name, value] as const];
  });
  const links = fieldsOf(graph.app, type).flatMap(({ name: field, isRequired }): Link[] => {
    const [end] = graph.ends(entity, field);
    if (end === undefined || !(isRequired || draws.chance(0.3))) return [];
    const rank = entity.ranks[`${field} ${end.tag}`];
    return [{ how: 'add', field, to: end.tag, rank: typeof rank === 'number' ? rank : undefined }];
  });
  return { act: 'create', type, tag, values: Object.fromEntries(values), links };
}

/** The input of an upsert is that of a creation, also if the entity is there. */
function isCreation(graph: Graph, change: Change): boolean {
  return !write(graph, 'operator', [change]).faults.includes('BAD_INPUT');
}
