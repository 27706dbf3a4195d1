import { linkDocuments } from '#schema/link-documents.ts';
import { requestSignInLink } from './mailed-links.ts';
import { GraphError, type Operations } from './operations.ts';

/**
 * Sends a change that needs a proof, such as `deleteAccount`. A person without a password must have just signed in by a
 * link. If they have not, this mails them one, and resolves to `mailed`: they open it, and then repeat the change.
 * `returnTo`: as for `requestSignInLink`. Rejects with any other error of the change.
 *
 * @example
 * const outcome = await withLinkAsProof(graph, () => graph.mutate('mutation { deleteAccount }'));
 */
export async function withLinkAsProof(
  graph: Parameters<typeof requestSignInLink>[0] & Pick<Operations, 'query'>,
  change: () => Promise<unknown>,
  returnTo?: string | null,
): Promise<'done' | 'mailed'> {
  try {
    await change();
    return 'done';
  } catch (error) {
    if (!(error instanceof GraphError) || error.reason !== 'LINK_NEEDED') throw error;
    const { myEmail } = await graph.query<{ readonly myEmail: string | null }>(linkDocuments().ownEmail);
    if (myEmail === null) throw error;
    await requestSignInLink(graph, myEmail, returnTo);
    return 'mailed';
  }
}
