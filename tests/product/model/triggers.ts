/** What the triggers of guarded types write, as `guardOf` in `tests/product/site/app-files.ts` has it. No other step draws these sizes. */
import { typeOf } from './app.ts';
import { deletionOf, type Change } from './changes.ts';
import type { Entity, Graph } from './graph.ts';

export const writingSizes = {
  /** The entity gives itself and all in its list `counted` the size 1. */
  spreading: -60,
  /** It gets the size `spreading` when that list gets shorter. */
  watching: -66,
  /** It deletes itself. */
  vanishing: -55,
  /** It changes between this size and the next lower one without end. */
  restless: -44,
} as const;

export function resized({ tag, type }: Entity, size: number): Change {
  return { act: 'update', type, tag, values: { size }, links: [] };
}

export function isRestless(graph: Graph, entity: Entity): boolean {
  return typeOf(graph.app, entity.type).guard !== undefined && entity.values['size'] === writingSizes.restless;
}

/** The changes with which triggers answer a change of the graph. */
export function changesOfTriggers(before: Graph, after: Graph): readonly Change[] {
  return after.all().flatMap((entity) => {
    const { guard } = typeOf(after.app, entity.type);
    if (guard === undefined) return [];
    const listed = (graph: Graph): Entity[] =>
      guard.counted === undefined ? [] : graph.storedEnds(graph.entities.get(entity.tag) ?? entity, guard.counted);
    switch (entity.values['size']) {
      case writingSizes.spreading:
        return [entity, ...listed(after).filter(({ values }) => 'size' in values)].map((each) => resized(each, 1));
      case writingSizes.watching:
        return listed(after).length < listed(before).length ? resized(entity, writingSizes.spreading) : [];
      case writingSizes.vanishing:
        return deletionOf(entity);
      default:
        return [];
    }
  });
}
