import { isDoomedByCommand } from '../deletion/doomed.ts';
import type { Command } from './command.ts';
import type { GraphDraft } from './graph-draft.ts';
import { Refusal } from './refusal.ts';

/**
 * Refuses changes that delete the person whose token has sent them, also by a cascade. A token may be stolen or left on a
 * device, so `deleteAccount` asks for a proof, and then sends a session without a device. Throws KeysMissing.
 */
export function refuseOwnDeletion(draft: GraphDraft, { session }: Command): void {
  if (session?.device === undefined) return;
  if (draft.entity(session.person) !== null && !isDoomedByCommand(draft, session.person)) return;
  const message = 'this would delete your account: use deleteAccount, which asks for your password or another proof';
  throw new Refusal('FORBIDDEN', message).about({ reason: 'PROOF_NEEDED' });
}
