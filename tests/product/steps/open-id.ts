/**
 * People sign in through two real providers. Both give `NAME` the same address, which must never join two identities. A user of the second
 * provider is written `NAME@second`, and has the same `sub` as `NAME` at the first.
 */
import { deepStrictEqual } from 'node:assert/strict';
import type { GraphResult } from '#server/client/client.ts';
import type { Draws } from '../draw/draws.ts';
import { itOf, visitor, type Run, type Session, type Who } from '../run.ts';
import { pageOfApp } from '../site/site.ts';

/** Connects an account to a user of the provider, unless that user has one. */
export async function addIdentity(run: Run, draws: Draws, session: Session, user: string): Promise<void> {
  const who = run.clientOf(session)();
  const back = await visitProvider(run, draws, { who, user, password: run.passwords.get(session.tag) });
  const result = await send(run, draws, who, `addOpenId(${back})`);
  if (holderOf(run, user) !== undefined) return run.compareRefusal(result, ['CONFLICT']);
  deepStrictEqual(result.errors, undefined);
  run.identities.set(user, session.tag);
}

/** A user of the provider gets a session of their person. Without one they get a ticket to sign up, which is returned. */
export async function checkIdentity(run: Run, draws: Draws, user: string): Promise<unknown> {
  const back = await visitProvider(run, draws, { who: visitor, user });
  const result = await send(run, draws, visitor, `signInWithOpenId(${back}) { name }`);
  const holder = holderOf(run, user);
  if (holder === undefined) run.compareRefusal(result, ['NOT_FOUND']);
  else run.compare(result, visitor, () => ({ name: holder.values['handle'] }));
  run.saw(holder ? 'an identity with an account' : 'an identity without an account');
  return result.errors?.[0]?.extensions['ticket'];
}

/** The address of this user has an account, so they get neither a session nor a ticket. */
export async function checkTakenEmail(run: Run, draws: Draws, user: string): Promise<void> {
  const back = await visitProvider(run, draws, { who: visitor, user });
  run.compareRefusal(await send(run, draws, visitor, `signInWithOpenId(${back}) { name }`), ['CONFLICT']);
}

/** Disconnects the provider of this user. */
export async function removeIdentity(run: Run, draws: Draws, session: Session, user: string): Promise<void> {
  const given = `provider: "${user.split('@')[1]}", password: "${run.passwords.get(session.tag)}"`;
  deepStrictEqual((await send(run, draws, run.clientOf(session)(), `removeOpenId(${given})`)).errors, undefined);
  run.identities.delete(user);
}

function holderOf({ graph, identities }: Run, user: string) {
  return graph.entities.get(identities.get(user) ?? '');
}

/** Returns the arguments `attempt` and `answer`. */
async function visitProvider(
  run: Run,
  draws: Draws,
  { password, user, who }: { readonly who: Who; readonly user: string; readonly password?: string | undefined },
): Promise<string> {
  const [name = '', provider = null] = user.split('@');
  const given = `returnTo: "${pageOfApp}", provider: ${JSON.stringify(provider)}, password: ${JSON.stringify(password ?? null)}`;
  const result = await send(run, draws, who, `openIdRequest(${given})`);
  deepStrictEqual(result.errors, undefined);
  const { attempt, url } = itOf(result) as { readonly attempt: string; readonly url: string };
  return `attempt: "${attempt}", answer: "${await run.site.visitProvider(url, name)}"`;
}

function send(run: Run, draws: Draws, who: Who, field: string): Promise<GraphResult> {
  return run.ask(who, { query: `mutation { it: ${field} }` }, { node: draws.below(3), isVerbatim: true });
}
