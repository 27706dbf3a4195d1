/** Our client keeps a session in a storage, as a page does. */
import { deepStrictEqual } from 'node:assert/strict';
import { connect, type Client, type GraphResult } from '#server/client/client.ts';
import { waitFor } from '#tests/support/wait.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import type { View } from '../model/reads.ts';
import { visitor, type Run, type Session, type Who } from '../run.ts';
import { selectionText } from '../site/documents.ts';
import { waitMsMax } from '../site/site.ts';
import { NotApplicable, type Steps } from './step.ts';

export const clientSessionSteps = {
  'a client signs in and out': { weight: 1, play: signInAndOut },
} satisfies Steps;

/** A page is opened again after its token has expired. The client renews the session, or goes on as a visitor if that has ended. */
export async function checkStoredSession(run: Run, session: Session): Promise<void> {
  const { renewal, tag } = session;
  const expired = { token: 'expired', expiresAt: new Date(0), renewal, name: 'an earlier name', person: null };
  const client = openTab(run, { text: JSON.stringify(expired) });
  run.trace.push(`a client with a stored session of ${tag}`);
  const result = await client.ask({ query: '{ it: me { tag } }' }).finally(() => client.close());
  const person = run.hasEnded(session) ? undefined : run.graph.entities.get(tag);
  run.compare(result, person ? run.clientOf(session)() : visitor, (view) => (view.sees(person) ? { tag } : null));
  deepStrictEqual(client.session?.name, person?.values['handle']);
  run.saw(person ? 'a session that the client renews' : 'a session that the client drops');
}

/** A live query and a second tab follow a client that signs in, changes its password, and loses its session. */
async function signInAndOut(run: Run, draws: Draws): Promise<void> {
  const person = draws.among(run.graph.all().filter(({ tag }) => run.passwords.has(tag)));
  if (person === undefined) throw new NotApplicable();
  const [handle, password] = [String(person.values['handle']), run.passwords.get(person.tag) ?? ''];
  const selection = new QueryDraws(draws, run.graph).selection(person.type, 1);
  const request = run.site.translated({ query: `{ it: me ${selectionText(run.app, selection)} }` });
  const stored = { text: null };
  const client = openTab(run, stored);
  const results: GraphResult[] = [];
  const error = (errors: unknown): void =>
    void run.site.errors.push(`a live query has ended: ${JSON.stringify(errors)}`);
  client.watch(request, { next: (result) => void results.push(result), error, complete: () => {} });
  const check = async (who: Who): Promise<void> => {
    run.trace.push(`${JSON.stringify(who.actor)}, live and in another tab: ${request.query}`);
    const expected = (view: View) => view.select(run.graph.personOf(who.actor), selection);
    const isCurrent = (): boolean => {
      run.compare(results.at(-1) ?? {}, who, expected);
      return results.length > 0;
    };
    await waitFor('the live query', isCurrent, waitMsMax / 3);
    await run.site.catchUp();
    const other = openTab(run, stored);
    run.compare(await other.ask(request).finally(() => other.close()), who, expected);
    deepStrictEqual({ handle: other.session?.name ?? null }, who.actor);
  };
  try {
    await check(visitor);
    await check({ actor: { handle }, token: (await client.signIn(handle.toUpperCase(), password)).token });
    const who = { actor: { handle }, token: (await client.changePassword(password, `${password}!`)).token };
    run.passwords.set(person.tag, `${password}!`);
    run.endSessions(person.tag);
    // The last answer is still right. But if the new token ends before it is accepted, that second refusal is final.
    await waitFor('the live query to go on', () => client.untilShown(), waitMsMax);
    await check(who);
    if (draws.chance(0.5)) void client.signOut();
    else deepStrictEqual((await run.ask(who, { query: 'mutation { signOutEverywhere }' })).errors, undefined);
    await check(visitor);
  } finally {
    client.close();
  }
}

function openTab({ site }: Run, stored: { text: string | null }): Client {
  const storage = {
    getItem: () => stored.text,
    setItem: (_: string, text: string) => void (stored.text = text),
    removeItem: () => void (stored.text = null),
  };
  return connect(site.urls, { storage, atLeast: () => String(site.atLeast), patienceMs: waitMsMax });
}
