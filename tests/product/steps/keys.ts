/** Look-ups and upserts by unique combinations, and upserts that change nothing. */
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { fieldsOf, longText, shades, typeOf } from '../model/app.ts';
import type { Change, Link } from '../model/changes.ts';
import type { Entity, Graph } from '../model/graph.ts';
import type { Parts } from '../model/reads.ts';
import { foundByCombination, updateOf } from '../model/upserts.ts';
import { write } from '../model/writes.ts';
import type { Client, Run } from '../run.ts';
import { sendTyped, sendUpsert, type Upsert } from './mutations.ts';
import { checkLive, readAround, watch } from './reads.ts';
import { NotApplicable, type Steps } from './step.ts';

export const keySteps = {
  'an upsert by a combination': {
    weight: 1,
    async play(run, draws) {
      for (let nth = 0; nth < 8; nth++) {
        const upsert = drawAttempt(run, nth % 2 === 0, () => drawByCombination(run, draws));
        if (upsert && (await sendUpsert(run, draws, upsert.client, upsert)) && upsert.isWanted)
          run.saw('an upsert changes what its combination finds');
      }
    },
  },
  'an upsert that changes nothing': {
    weight: 1,
    async play(run, draws) {
      for (let nth = 0; nth < 6; nth++) {
        const upsert = drawAttempt(run, nth % 3 === 0, () => drawVain(run, draws));
        if (upsert && (await sendUpsert(run, draws, upsert.client, upsert)) && upsert.isWanted)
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
          ? { ...drawn, values: { shade: draws.pick(shades), title: `moved ${nth}`, [longText]: null } }
          : drawn;
        for (const change of [away, updateOf(run.graph, 'operator', entity, back)]) {
          await readAround(run, client, { query, after: type }, () => sendTyped(run, draws, run.operator, change));
          await checkLive(run);
        }
      }
    },
  },
} satisfies Steps;

interface Attempt extends Upsert {
  readonly client: Client;
  /** It is of the kind that its step is about. */
  readonly isWanted: boolean;
}

/** Most random upserts are refused. With `mustSucceed`, it looks for a wanted one that is not. */
function drawAttempt({ graph }: Run, mustSucceed: boolean, draw: () => Attempt | null): Attempt | null {
  for (let tries = 0; tries < 40; tries++) {
    const attempt = draw();
    if (attempt === null) continue;
    const { actor, refusal } = attempt.client();
    if (!mustSucceed) return attempt;
    if (attempt.isWanted && !refusal && write(graph, actor, [attempt.change]).faults.length === 0) return attempt;
  }
  return null;
}

function drawByCombination(run: Run, draws: Draws): Attempt | null {
  const { graph } = run;
  const [{ entity, parts }, client] = [drawCombined(run, draws), run.drawClient(draws)];
  const { actor } = client();
  const drawn = run.changes(draws, actor).any(graph, { act: 'create', type: entity.type });
  const wanted = withParts(drawn, parts, { keepsValues: draws.chance(0.3) });
  // A unique property would come first.
  const { code: _code, slot: _slot, ...values } = wanted.values;
  const found = foundByCombination(graph, actor, wanted);
  const tag = found?.tag ?? drawn.tag;
  const given = { ...wanted, values: { ...values, tag }, links: wanted.links.filter(({ to }) => to !== tag) };
  if (!isCreation(graph, { ...given, tag: drawn.tag })) return null;
  return { client, given, change: found ? updateOf(graph, actor, found, given) : given, isWanted: found !== undefined };
}

function drawVain(run: Run, draws: Draws): Attempt | null {
  const { graph } = run;
  const isFound = (each: Entity): boolean => typeOf(run.app, each.type).key === 'code' || partsOf(graph, each) !== null;
  const [entity, client] = [draws.among(graph.all().filter(isFound)), run.drawClient(draws, 0)];
  if (entity === undefined) throw new NotApplicable();
  const { actor } = client();
  const given = drawRepetition(graph, draws, entity);
  const found = 'code' in given.values ? entity : foundByCombination(graph, actor, given);
  if (found === undefined || !isCreation(graph, { ...given, tag: draws.newTag() })) return null;
  return { client, given, change: updateOf(graph, actor, found, given), isWanted: !graph.may(actor, 'update', found) };
}

function drawCombined({ graph }: Run, draws: Draws): { readonly entity: Entity; readonly parts: Parts } {
  const entity = draws.among(graph.all().filter((each) => partsOf(graph, each) !== null));
  const parts = entity && partsOf(graph, entity);
  if (!entity || !parts) throw new NotApplicable();
  return { entity, parts };
}

/** The parts of the entity's combination. Null if its type has no combination, or it lacks a part. */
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
