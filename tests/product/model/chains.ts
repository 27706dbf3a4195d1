/** The chains of associations that rules repeat, as «Repeated steps» in `docs/reference/rules.md` describes them. */
import { partsOfStatement, type App } from './app.ts';
import { withRules } from './features.ts';
import type { Entity, Graph } from './graph.ts';
import { repetitionsMax, stepsIn } from './path-steps.ts';

const repeatedIn = new WeakMap<App, ReadonlySet<string>>();

/** The fields that a rule repeats. */
export function repeatedFields(app: App): ReadonlySet<string> {
  return repeatedIn.getOrInsertComputed(app, findRepeatedFields);
}

function findRepeatedFields(app: App): ReadonlySet<string> {
  const fields = new Set<string>();
  withRules((rule = []) => {
    const paths = rule.flatMap(partsOfStatement).flatMap((part) => part.inherits?.path ?? part.paths);
    for (const { field, isRepeated } of paths.flatMap(stepsIn)) if (isRepeated) fields.add(field);
    return rule;
  })(app);
  return fields;
}

/** Whether a change makes a chain that is too long, or a cycle. One that was stored before may move up. */
export function makesLongChain(before: Graph, after: Graph): boolean {
  return [...repeatedFields(after.app)].some((field) => {
    const inverse = after.app.fields.find(({ name }) => name === field)?.inverse ?? '';
    return after.all().some((from) => {
      const old = before.entities.get(from.tag);
      const added = after.ends(from, field).filter(({ tag }) => !old?.ends[field]?.includes(tag));
      return added.some((to) => {
        const depth = 1 + longest(after, to, field);
        const isDeeper = depth > (old ? longest(before, old, field) : 0);
        return depth + (isDeeper ? longest(after, from, inverse) : 0) > repetitionsMax;
      });
    });
  });
}

/** The steps of the longest chain from an entity, up to one beyond the bound. */
function longest(graph: Graph, from: Entity, field: string): number {
  let steps = 0;
  for (let level = graph.ends(from, field); level.length > 0 && steps <= repetitionsMax; steps++)
    level = [...new Set(level.flatMap((each) => graph.ends(each, field)))];
  return steps;
}
