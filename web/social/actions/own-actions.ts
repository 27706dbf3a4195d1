import { useSyncExternalStore } from 'react';
import { urqlClient } from '../../connection/page-client.ts';
import { LikeStatusDocument, OwnEdgesDocument, UnlikeStatusDocument } from '../../generated/graphql.ts';
import { useEdgeChanges, type EdgeChange } from '../use-changes.ts';
import { useAsksForFriends, useIsSocial } from '../use-declared.ts';
import { actingPerson, askWhoActs, useActingPerson, type ActingPerson } from './acting-person.ts';
import { OWN_EDGE_TYPES, OwnEdges, REQUEST_TYPES, type OwnEdge, type OwnEdgeType } from './own-edges.ts';
import { perform, type Outcome } from './perform.ts';

const ownEdges = new OwnEdges({
  load: async (me, type, to) => {
    const variables = { me, type, to: [...to], first: to.length };
    const result = await urqlClient.query(OwnEdgesDocument, variables, { requestPolicy: 'network-only' });
    const edges = result.data?.associations?.edges;
    if (edges === undefined) throw result.error ?? new Error('the own edges were not answered');
    return edges.flatMap((edge) => (edge.node === null ? [] : [edge.node.id]));
  },
  afterRender: (act) => {
    setTimeout(act, 0);
  },
});
ownEdges.actAs(actingPerson.get()?.id ?? null);
actingPerson.subscribe(() => ownEdges.actAs(actingPerson.get()?.id ?? null));

/** A cluster with requests may lack mutes, if its app has declared the same name. */
const WITH_REQUESTS = [...OWN_EDGE_TYPES, ...REQUEST_TYPES].filter((type) => type !== 'mutes');

/** Applies changes of the acting person's edges that were made elsewhere. */
export function useOwnEdgeReports(): void {
  const me = useActingPerson();
  const isSocial = useIsSocial() === true;
  const asksForFriends = useAsksForFriends() === true;
  useEdgeChanges({
    from: isSocial ? (me?.id ?? null) : null,
    types: asksForFriends ? WITH_REQUESTS : OWN_EDGE_TYPES,
    after: 'now',
    onChange: reportEdge,
    onLost: () => undefined,
  });
}

/** A report about an earlier person may still arrive after the reader has become another one. */
export function reportEdge(change: Pick<EdgeChange, 'from' | 'type' | 'to' | 'kind'>): void {
  const type = WITH_REQUESTS.find((one) => one === change.type);
  if (type !== undefined && change.from === actingPerson.get()?.id)
    ownEdges.report(type, change.to, change.kind !== 'REMOVED');
}

export function useOwnEdge(type: OwnEdgeType, to: string): OwnEdge {
  return useSyncExternalStore(ownEdges.subscribe, () => ownEdge(type, to));
}

export function ownEdge(type: OwnEdgeType, to: string): OwnEdge {
  return ownEdges.get(type, to);
}

/** An earlier attempt that is repeated, with its key and for the person who made it, even if the reader acts as another one by now. */
export interface Repeated {
  readonly me: ActingPerson;
  readonly key: string;
}

export function setLiked(status: string, isLiked: boolean, repeated?: Repeated): void {
  const me = repeated?.me ?? actingPerson.get();
  if (me === null) {
    askWhoActs(() => setLiked(status, isLiked));
    return;
  }
  const common = {
    input: { user: me.id, status },
    key: repeated?.key,
    retry: (key: string) => setLiked(status, isLiked, { me, key }),
  };
  const sent = isLiked
    ? perform({ ...common, document: LikeStatusDocument, done: 'Liked', refused: 'Not liked' })
    : perform({
        ...common,
        document: UnlikeStatusDocument,
        done: 'Like removed',
        refused: 'Could not remove the like',
      });
  settle(sent, { me, type: 'likes', to: status, isPresent: isLiked });
}

interface ChangedEdge {
  readonly me: ActingPerson;
  readonly type: OwnEdgeType;
  readonly to: string;
  readonly isPresent: boolean;
}

/**
 * Shows the change at once, and reverts it if it is refused. Does nothing while the reader acts as another person, whose edges are
 * different.
 */
export function settle(sent: Promise<Outcome<unknown>>, { me, type, to, isPresent }: ChangedEdge): void {
  const isActing = (): boolean => actingPerson.get()?.id === me.id;
  if (isActing()) ownEdges.begin(type, to, isPresent);
  void sent.then((outcome) => {
    if (!isActing()) return;
    if ('data' in outcome) ownEdges.commit(type, to, isPresent);
    else ownEdges.rollBack(type, to);
  });
}
