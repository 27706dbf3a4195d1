/** People come and go. With accounts they have sessions, which must never pass to somebody else. */
import { deepStrictEqual } from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { v7 as newKey } from 'uuid';
import type { GraphResult } from '#server/client/client.ts';
import { handles } from '../draw/draw-changes.ts';
import type { Draws } from '../draw/draws.ts';
import { hasSecret } from '../model/app.ts';
import type { Change } from '../model/changes.ts';
import { write } from '../model/writes.ts';
import { itOf, visitor, type Run, type Session } from '../run.ts';
import { secondProvider, type Asking } from '../site/site.ts';
import { checkStoredSession } from './client-sessions.ts';
import { checkEmail, confirmEmail, emailOf, mailedCode } from './emails.ts';
import { sendTyped } from './mutations.ts';
import { addIdentity, checkIdentity, checkTakenEmail } from './open-id.ts';
import { NotApplicable, type Steps } from './step.ts';

const tokens = '{ token renewal }';

export const peopleSteps = {
  'somebody joins': { weight: 2, play: (run, draws) => join(run, draws, draws.pick(handles)) },
  'somebody takes a handle over': {
    weight: 1,
    async play(run, draws) {
      const person = draws.among(run.graph.all(run.app.person));
      if (person === undefined) throw new NotApplicable();
      const { tag, type } = person;
      const handle = String(person.values['handle']);
      const free = handles.find((other) => run.graph.find(type, 'handle', other) === undefined);
      const act = free !== undefined && draws.chance(0.6) ? 'update' : 'delete';
      await sendTyped(run, draws, run.operator, {
        act,
        type,
        tag,
        values: act === 'update' ? { handle: free ?? '' } : {},
        links: [],
      });
      if (run.graph.find(type, 'handle', handle) !== undefined) throw new NotApplicable();
      await join(run, draws, handle);
      run.saw('a handle that is taken over');
      for (const session of run.sessions.filter((each) => each.tag === tag)) await checkSession(run, draws, session);
    },
  },
  'a session is renewed': {
    weight: 1,
    async play(run, draws) {
      const session = draws.among(run.sessions);
      if (session === undefined) throw new NotApplicable();
      await checkSession(run, draws, session);
    },
  },
  'somebody signs out': {
    weight: 0.5,
    async play(run, draws) {
      const session = draws.among(run.sessions.filter((each) => !run.hasEnded(each)));
      if (session === undefined) throw new NotApplicable();
      const { tag } = session;
      const next = newPassword(draws);
      const isChange = draws.chance(0.5);
      await resetByLink(run, draws, session);
      const field = isChange
        ? `changePassword(password: "${run.passwords.get(tag)}", next: "${next}") ${tokens}`
        : 'signOutEverywhere';
      const result = await endOwnSession(run, draws, session, field);
      deepStrictEqual(result?.errors, undefined);
      run.endSessions(tag);
      if (isChange) run.passwords.set(tag, next);
      if (isChange && result !== null) begin(run, tag, next, result);
      else if (isChange) await signIn(run, draws, tag);
      await checkSession(run, draws, session);
    },
  },
  'somebody signs in': {
    weight: 1.5,
    async play(run, draws) {
      const isSignedOut = ({ tag }: { tag: string }): boolean =>
        run.sessions.every((each) => each.tag !== tag || each.isEnded);
      const person = draws.among(run.graph.all(run.app.person).filter(isSignedOut));
      if (!run.app.hasAccounts || person === undefined) throw new NotApplicable();
      await signIn(run, draws, person.tag);
    },
  },
} satisfies Steps;

export const providerSteps = {
  'somebody joins through the provider': {
    weight: 1,
    async play(run, draws) {
      if (!run.app.hasAccounts) throw new NotApplicable();
      for (const user of run.identities.keys()) await checkIdentity(run, draws, user);
      const handle = draws.newTag();
      const change = creationOf(run, draws, handle);
      const query = run.site.translate(
        `mutation ($input: Create${change.type}Input!, $ticket: String!) { it: signUpWithOpenId(input: $input, ticket: $ticket) { name } }`,
      );
      const variables = { input: run.site.translated(change.values), ticket: await checkIdentity(run, draws, handle) };
      const result = await run.ask(visitor, { query, variables }, { node: draws.below(3), isVerbatim: true });
      const { after, faults } = write(run.graph, { handle }, [change]);
      if (faults.length > 0) return run.compareRefusal(result, faults);
      run.compare(result, visitor, () => ({ name: handle }));
      run.identities.set(handle, change.tag);
      await run.commit(after);
      await checkIdentity(run, draws, handle);
      await checkTakenEmail(run, draws.aside, `${handle}@${secondProvider}`);
      run.saw('an account without a password');
    },
  },
} satisfies Steps;

export async function join(run: Run, draws: Draws, handle: string): Promise<void> {
  const { app, graph } = run;
  const change = creationOf(run, draws, handle);
  const { tag, values } = change;
  if (!app.hasAccounts) return sendTyped(run, draws, run.operator, change);
  const password = newPassword(draws);
  const holder = graph.find(app.person, 'handle', handle);
  // A name is taken in whichever case.
  const input = holder && run.passwords.has(holder.tag) ? { ...values, handle: handle.toUpperCase() } : values;
  // Two of three people give an address. The number in the tag decides, so that the draws of known seeds stay the same.
  const email = Number(tag.replaceAll(/\D/g, '')) % 3 === 0 ? null : emailOf(tag);
  const query = `mutation ($input: Create${app.person}Input!) { it: signUp(input: $input, password: "${password}", email: ${JSON.stringify(email)}) ${tokens} }`;
  const result = await run.ask(visitor, { query, variables: { input } }, drawAsking(run, draws));
  const { after, faults, named } = write(graph, { handle }, [change]);
  if (faults.length > 0) return run.compareRefusal(result, faults, named);
  const session = begin(run, tag, password, result);
  await run.commit(after);
  if (email !== null) {
    await confirmEmail(run, session);
    run.saw('a sign-up with an address');
  }
  if (draws.aside.chance(0.4)) await addIdentity(run, draws.aside, session, handle);
}

/** An operator first gives a password and an address to a person who has none, which removes their identity. */
export async function signIn(run: Run, draws: Draws, tag: string): Promise<void> {
  const password = run.passwords.get(tag) ?? newPassword(draws);
  const handle = run.graph.entities.get(tag)?.values['handle'];
  if (!run.passwords.has(tag)) {
    const query = `mutation { setAccount(name: "${handle}", password: "${password}", email: "${emailOf(tag)}") }`;
    deepStrictEqual((await run.ask(run.operator(), { query })).errors, undefined);
    run.confirmed.add(tag);
    for (const user of usersOf(run, tag)) run.identities.delete(user);
  }
  if (run.confirmed.has(tag)) run.saw('a sign-in by address');
  const given = `name: "${run.confirmed.has(tag) ? emailOf(tag) : handle}", password: "${password}"`;
  begin(
    run,
    tag,
    password,
    await run.ask(visitor, { query: `mutation { it: signIn(${given}) ${tokens} }` }, drawAsking(run, draws)),
  );
}

/** Its token and its renewal stand for its person, or for nobody. So do the address and the identity of that person. */
export async function checkSession(run: Run, draws: Draws, session: Session): Promise<void> {
  const who = run.clientOf(session)();
  run.compare(await run.ask(who, { query: '{ it: me { tag } }' }, { node: draws.below(3) }), who, (view) =>
    view.sees(run.graph.entities.get(session.tag)) ? { tag: session.tag } : null,
  );
  const query = `mutation { it: renewSession(renewal: "${session.renewal}") { person { tag } } }`;
  const result = await run.ask(visitor, { query }, { node: draws.below(3), isVerbatim: true });
  if (who.isRefused) run.compareRefusal(result, ['UNAUTHENTICATED']);
  else deepStrictEqual(result.errors, undefined);
  await checkStoredSession(run, session);
  await checkEmail(run, session.tag);
  for (const user of usersOf(run, session.tag)) await checkIdentity(run, draws.aside, user);
}

/** Sets the same password again, and gives the session its new tokens. Only once in a run, since nodes send few links. */
async function resetByLink(run: Run, draws: Draws, session: Session): Promise<void> {
  const password = run.passwords.get(session.tag);
  const mark = `${run.site.folder}/reset-by-link`;
  if (existsSync(mark)) return;
  writeFileSync(mark, '');
  const mailed = async (purpose: string, fields: string): Promise<string> => {
    const { errors } = await run.ask(
      run.clientOf(session)(),
      { query: `mutation { ${fields} }` },
      { ...drawAsking(run, draws), isVerbatim: true },
    );
    deepStrictEqual(errors, undefined);
    return mailedCode(run, session.tag, purpose);
  };
  const code = await mailed(
    'confirm-email',
    `requestEmailConfirmation(email: "${emailOf(session.tag)}", password: "${password}")`,
  );
  run.confirmed.add(session.tag);
  const name = emailOf(session.tag);
  const reset = await mailed('reset-password', `confirmEmail(code: "${code}") requestPasswordReset(name: "${name}")`);
  const query = `mutation { it: resetPassword(code: "${reset}", password: "${password}") ${tokens} }`;
  const result = await run.ask(visitor, { query }, { ...drawAsking(run, draws), isVerbatim: true });
  deepStrictEqual(result.errors, undefined);
  run.compareRefusal(await run.ask(visitor, { query }, { node: 2, isVerbatim: true }), ['BAD_INPUT']);
  Object.assign(session, itOf(result));
  for (const user of usersOf(run, session.tag)) run.identities.delete(user);
}

/** Sends a mutation that ends its session. Null: its answer is lost, and the token of the retry is refused, so only its key tells that it is done. */
async function endOwnSession(run: Run, draws: Draws, session: Session, field: string): Promise<GraphResult | null> {
  const asking = { ...drawAsking(run, draws), key: newKey() };
  const result = await run.ask(run.clientOf(session)(), { query: `mutation { it: ${field} }` }, asking);
  if (!isRefusedRetry(asking, result)) return result;
  const query = `{ it: mutationStatus(idempotencyKey: "${asking.key}") { status } }`;
  run.compare(await run.ask(visitor, { query }), visitor, () => ({ status: 'COMMITTED' }));
  await run.site.catchUp();
  return null;
}

export function isRefusedRetry({ way }: Asking, { errors }: GraphResult): boolean {
  return way === 'a lost answer' && errors?.[0]?.extensions.code === 'UNAUTHENTICATED';
}

/** How a mutation of an account is sent. */
export function drawAsking(run: Run, draws: Draws): Asking {
  const [node, isLost] = [draws.below(3), draws.chance(0.4)];
  if (isLost) run.saw('a lost answer about an account');
  return { node, way: isLost ? 'a lost answer' : 'POST' };
}

function begin(run: Run, tag: string, password: string, result: GraphResult): Session {
  deepStrictEqual(result.errors, undefined);
  run.passwords.set(tag, password);
  const session = sessionIn(result, tag);
  run.sessions.push(session);
  return session;
}

export function sessionIn(result: GraphResult, tag: string): Session {
  return { ...(itOf(result) as Pick<Session, 'token' | 'renewal'>), tag, isEnded: false };
}

export function creationOf({ app }: Run, draws: Draws, handle: string): Change {
  const tag = draws.newTag();
  const values = {
    handle,
    tag,
    ...(hasSecret(app, app.person) ? { secret: draws.below(10) } : {}),
    ...(app.isSocial ? { name: handle } : {}),
  };
  return { act: 'create', type: app.person, tag, values, links: [] };
}

function usersOf({ identities }: Run, tag: string): string[] {
  return [...identities.keys()].filter((user) => identities.get(user) === tag);
}

function newPassword(draws: Draws): string {
  return `a long password ${draws.newTag()}`;
}
