/** Lists along paths, as `docs/reference/paths.md` describes them. */
import { fieldOf, throughOf, type App, type Condition, type Through } from './app.ts';
import { sum, type Entity, type Graph } from './graph.ts';
import { isGuarded } from './inheritance.ts';
import { stepsIn } from './path-steps.ts';

/** The ways on which a path reaches an entity by one last association. */
export interface Arrival {
  readonly end: Entity;
  /** The last step of the path. Null if the path is `self`. */
  readonly by: { readonly from: Entity; readonly field: string } | null;
  readonly path: string;
  readonly pathCount: number;
  readonly distance: number;
}

export interface Entry extends Pick<Arrival, 'end' | 'pathCount' | 'distance'> {
  /** The newest of them gives the entry its time. */
  readonly arrivals: readonly Arrival[];
}

/** What somebody sees of a graph. */
export interface Walker {
  ends(entity: Entity, field: string): readonly Entity[];
  mayRead(list: Through, entity: Entity): boolean;
  /** Whether the client sees that the entity meets the condition of a step. */
  meets(entity: Entity, where: Condition): boolean;
}

/** In no order, since the model does not know the times. */
export function entriesOf(graph: Graph, walker: Walker, start: Entity, list: Through): Entry[] {
  if (!walker.mayRead(list, start)) return [];
  const whole: Walker = { ...walker, ends: graph.ends.bind(graph), mayRead: () => true };
  const excepted = new Set(list.except.flatMap((path) => follow(graph, whole, start, path)).map(({ end }) => end));
  const arrivals = list.paths
    .flatMap((path) => follow(graph, walker, start, path))
    .filter(({ end }) => !excepted.has(end));
  return merged(arrivals, list.repeats);
}

/** What `where` can ask about the entries of a list. It is `none` also if the conditions may be too many, or too far away. */
export function conditionsAlong(app: App, list: Through): 'any' | 'ids' | 'none' {
  const steps = stepsOf(app, list);
  const isRefused = ({ field, isRepeated }: Step): boolean =>
    isRepeated || (throughOf(app, field)?.except.length ?? 0) > 0;
  if (list.to === 'Entity' || steps.length > 7 || steps.some(isRefused)) return 'none';
  // Each rule of an association may repeat the conditions behind it.
  const guarded = steps.filter(({ field }) => !throughOf(app, field) && isGuarded(app, fieldOf(app, field)));
  if (guarded.length > 1 && steps.length > 2) return 'none';
  return list.except.length > 0 ? 'ids' : 'any';
}

type Step = ReturnType<typeof stepsIn>[number];

/** The steps of all paths, with those of the lists that are among them. */
function stepsOf(app: App, { paths, except }: Through): readonly Step[] {
  return [...paths, ...except].flatMap(stepsIn).flatMap((step) => {
    const inner = throughOf(app, step.field);
    return inner === undefined ? step : [step, ...stepsOf(app, inner)];
  });
}

function merged(all: readonly Arrival[], repeats: boolean): Entry[] {
  const groups = Map.groupBy(all, ({ end, by }) => (repeats ? `${end.tag} ${by?.from.tag} ${by?.field}` : end.tag));
  return [...groups.values()].flatMap((arrivals) =>
    arrivals.slice(0, 1).map(({ end }) => ({
      end,
      arrivals,
      pathCount: sum(arrivals.map(({ pathCount }) => pathCount)),
      distance: Math.min(...arrivals.map(({ distance }) => distance)),
    })),
  );
}

function follow(graph: Graph, walker: Walker, start: Entity, path: string): readonly Arrival[] {
  const take = (arrivals: readonly Arrival[], field: string): Arrival[] =>
    merged(arrivals, false).flatMap(({ end: from, pathCount, distance }) => {
      const list = throughOf(graph.app, field);
      if (list === undefined)
        return walker
          .ends(from, field)
          .map((end) => ({ end, by: { from, field }, path, pathCount, distance: distance + 1 }));
      // Each entry of the other list is one way, however many lead to it there.
      return entriesOf(graph, walker, from, list).flatMap((entry) =>
        entry.arrivals.map((inner, nth) => ({
          ...inner,
          path,
          pathCount: nth === 0 ? pathCount : 0,
          distance: distance + entry.distance,
        })),
      );
    });
  const step = (arrivals: readonly Arrival[], field: string, where?: Condition): Arrival[] =>
    take(arrivals, field).filter(({ end }) => where === undefined || walker.meets(end, where));
  // The step is taken once from each entity that it reaches, however many ways lead there.
  const repeat = (first: readonly Arrival[], field: string, where?: Condition): Arrival[] => {
    const nearest = new Map<Entity, Arrival>();
    for (let found = first; found.length > 0;) {
      const nearer = found.filter(({ end, distance }) => distance < (nearest.get(end)?.distance ?? Infinity));
      for (const each of nearer.toSorted((a, b) => b.distance - a.distance))
        nearest.set(each.end, { ...each, pathCount: 1 });
      found = step(nearer, field, where);
    }
    return step([...nearest.values()], field, where);
  };
  let arrivals: readonly Arrival[] = [{ end: start, by: null, path, pathCount: 1, distance: 0 }];
  for (const { field, isRepeated, where } of stepsIn(path))
    arrivals = isRepeated ? repeat(arrivals, field, where) : step(arrivals, field, where);
  return arrivals;
}
