import { graph } from '../../connection/page-client.ts';
import { Observable, useObservable } from '../../parts/observable.ts';
import { useActingPerson, type ActingPerson } from './acting-person.ts';

/** The associations of the acting person that buttons show and change. The last four exist only in clusters with accounts. */
export const OWN_EDGE_TYPES = ['friend', 'likes', 'asks', 'askedby', 'blocks', 'mutes'] as const;
export type OwnEdgeType = (typeof OWN_EDGE_TYPES)[number];

interface OwnEdge {
  readonly isPresent: boolean;
  /** A change of this edge has been sent and not answered yet. */
  readonly isPending: boolean;
}

interface ChangedEdge {
  readonly me: ActingPerson;
  readonly type: OwnEdgeType;
  readonly to: string;
  readonly isPresent: boolean;
}

/** The changes that the live queries do not show yet, the latest last. */
export const foreseenEdges = new Observable<readonly (ChangedEdge & OwnEdge)[]>([]);

/** An edge of the acting person as the reader sees it. `isStored`: what a live query says. */
export function useOwnEdge(type: OwnEdgeType, to: string, isStored: boolean): OwnEdge {
  const me = useActingPerson();
  const all = useObservable(foreseenEdges);
  const foreseen = all.findLast((edge) => edge.me.id === me?.id && edge.type === type && edge.to === to);
  return foreseen ?? { isPresent: isStored, isPending: false };
}

/** Shows a change at once, until the live queries show it. It is taken back if `sent` has no `data`. */
export async function foresee(sent: Promise<object>, change: ChangedEdge): Promise<void> {
  const pending = { ...change, isPending: true };
  const done = { ...change, isPending: false };
  foreseenEdges.set([...foreseenEdges.get(), pending]);
  if ('data' in (await sent)) {
    foreseenEdges.set(foreseenEdges.get().map((edge) => (edge === pending ? done : edge)));
    await graph.untilShown();
  }
  foreseenEdges.set(foreseenEdges.get().filter((edge) => edge !== pending && edge !== done));
}
