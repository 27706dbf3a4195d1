/** A reply stays known as one after its association has gone with the other status. The mark is hidden, since a declared property would change the digest. */
import type { StatusIsReplyArgs } from '#schema/generated/server.ts';
import { andThen } from '#server/gateway/context/maybe-promise.ts';
import type { Resolver } from '#server/gateway/resolvers/resolver.ts';
import { replyMarkProperty, type Entity } from '#server/graph/entity.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';

/** Marks only new statuses, since a change would count as an edit. */
export function markReplies(draft: GraphDraft): void {
  const replies = draft.effects.flatMap((effect) =>
    effect.kind === 'association-put' && effect.association.type === 'repliesto' ? effect.association.from : [],
  );
  for (const id of replies) {
    const reply = draft.isNew(id) ? draft.entity(id) : null;
    if (reply?.type !== 'Status') continue;
    draft.putEntity({ ...reply, properties: { ...reply.properties, [replyMarkProperty]: true } }, { created: true });
  }
}

export const isReply: Resolver = (status: Entity, { countsGone }: StatusIsReplyArgs, { declarations, reader }) => {
  if (!declarations.associations.has('repliesto')) return false;
  // The mark would tell of an association that a rule of the app hides.
  const hasRule = ['repliesto', 'repliedby'].some((type) => declarations.rules?.associations.has(type));
  if (countsGone && !hasRule && status.properties[replyMarkProperty] === true) return true;
  return andThen(reader.list(status.id, 'repliesto', 1), ({ edges }) => edges.length > 0);
};
