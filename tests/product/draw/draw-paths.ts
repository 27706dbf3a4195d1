import { abstractOf, fieldsOf, throughOf, typeOf, type App, type Condition, type Through } from '../model/app.ts';
import { fieldsIn, listStepConditions } from '../model/path-steps.ts';
import type { Draws } from './draws.ts';

interface Path {
  readonly steps: readonly string[];
  readonly to: string;
}

/** Adds a list along paths. Its steps may be earlier lists, so there is no cycle. */
export function withThrough(draws: Draws, app: App): App {
  const type = draws.chance(0.4) ? app.person : draws.pick(app.types).name;
  const repeats = draws.chance(0.3);
  // Which association stands for an entry of a list without repeats depends on times, which the model does not know.
  const drawn = Array.from({ length: 40 }, () => drawPath(draws, app, type)).filter(
    ({ steps }) => !repeats || throughOf(app, fieldsIn(steps.join('.')).at(-1) ?? '')?.repeats !== false,
  );
  const end = draws.pick(drawn).to;
  const to = draws.chance(0.15) || abstractOf(app, end) ? 'Entity' : end;
  const fitting = drawn
    .filter((path) => to === 'Entity' || path.to === to)
    .map(({ steps }) => steps.join('.') || 'self');
  const different = [...new Set(fitting)];
  const paths = different.slice(0, draws.between(1, 3));
  const except = draws.some(0.35, different.slice(paths.length, paths.length + 2));
  const list: Through = { type, name: `reach${app.throughs.length}`, to, paths, except, repeats };
  return { ...app, throughs: [...app.throughs, list] };
}

function drawPath(draws: Draws, app: App, type: string): Path {
  let path: Path = { steps: [], to: type };
  for (let left = draws.chance(0.06) ? 0 : draws.pick([1, 1, 2, 2, 2, 3]); left > 0; left--) {
    const from = path.to;
    // Without an inverse, a last step may end at a deleted entity.
    const fields = fieldsOf(app, from).filter(({ isOneWay }) => !isOneWay || left > 1);
    if (fields.length === 0) break;
    const lists = app.throughs.filter((list) => list.type === from && list.to !== 'Entity');
    const loops = fields.filter(({ to }) => to === from).map(({ name, to }) => ({ name: `${name}+`, to }));
    const { name, to } = draws.pick([...fields, ...lists, ...loops]);
    path = { steps: [...path.steps, withCondition(draws, app, { name, to })], to };
  }
  return path;
}

function withCondition(draws: Draws, app: App, { name, to }: Record<'name' | 'to', string>): string {
  if (!draws.hasListConditions) return name;
  const possible = Object.entries(listStepConditions).filter(([, where]) => fits(app, to, where));
  return possible.length > 0 && draws.chance(0.4) ? `${name}(${draws.pick(possible)[0]})` : name;
}

/** Whether the type has all that the condition asks about. */
function fits(app: App, type: string, where: Condition): boolean {
  if ('of' in where) return where.of.every((each) => fits(app, type, each));
  if (where.kind === 'value') return typeOf(app, type).properties.some(({ name }) => name === where.property);
  if (!('field' in where)) return app.hasRules && type === app.person;
  const field = fieldsOf(app, type).find(({ name }) => name === where.field);
  return field !== undefined && (!('to' in where) || fits(app, field.to, where.to));
}
