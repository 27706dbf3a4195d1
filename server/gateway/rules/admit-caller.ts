import type { NodeService } from '#server/cluster/node-service.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { CallReads } from '../context/call-reads.ts';
import type { Caller } from '../context/caller.ts';
import type { SessionCheck } from '../context/module-services.ts';
import { readAtOneIndex } from '../context/read-at-one-index.ts';
import { authorizeAction } from './authorize-action.ts';
import { idOfCaller } from './id-of-caller.ts';

export interface Admission {
  readonly service: NodeService;
  readonly declarations: Declarations;
  readonly sessions: SessionCheck | null;
}

/**
 * Decides whether a client with the needed role may call an async function, and finds its entity. The function can act as an operator, so the leader
 * would notice neither an ended session nor a ban. `action` null: no rule applies. Rejects with GraphError.
 */
export async function admitCaller(
  admission: Admission,
  client: Omit<Caller, 'me'>,
  action: string | null,
): Promise<Caller> {
  const { service, declarations, sessions } = admission;
  const { actor, atLeast, session } = client;
  const reads = CallReads.of(client.liveRun);
  await Promise.all([
    session && sessions?.confirm(session),
    action && authorizeAction(admission, actor, action, reads),
  ]);
  const person = actor ?? { subject: client.subject, ...(session && { person: session.person }) };
  if (person.subject === null) return { ...client, me: null };
  const read = await service.openRead({ consistency: 'SESSION', atLeast });
  return { ...client, me: await readAtOneIndex(read, (reader) => idOfCaller(person, reader, declarations), reads) };
}
