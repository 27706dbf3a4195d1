/** People come and go. With accounts they have sessions, which must never pass to somebody else. */
import { deepStrictEqual } from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import type { GraphResult } from '#server/client/client.ts';
import { waitFor } from '#tests/support/wait.ts';
import { handles } from '../draw/draw-changes.ts';
import type { Draws } from '../draw/draws.ts';
import type { Change } from '../model/changes.ts';
import { write } from '../model/writes.ts';
import { itOf, type Run, type Session, type Who } from '../run.ts';
import { waitMsMax } from '../site/site.ts';
import { sendTyped } from './mutations.ts';
import { NotApplicable, type Steps } from './step.ts';

const visitor: Who = { actor: { handle: null }, token: null };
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
      await resetByLink(run, session);
      const field = isChange
        ? `changePassword(password: "${run.passwords.get(tag)}", next: "${next}") ${tokens}`
        : 'signOutEverywhere';
      const result = await run.ask(
        run.clientOf(session)(),
        { query: `mutation { it: ${field} }` },
        { node: draws.below(3) },
      );
      deepStrictEqual(result.errors, undefined);
      endSessions(run, tag);
      if (isChange) begin(run, tag, next, result);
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

export async function join(run: Run, draws: Draws, handle: string): Promise<void> {
  const { app, graph } = run;
  const tag = draws.newTag();
  const values = { handle, tag, secret: draws.below(10), ...(app.isSocial ? { name: handle } : {}) };
  const change: Change = { act: 'create', type: app.person, tag, values, links: [] };
  if (!app.hasAccounts) return sendTyped(run, draws, run.operator, change);
  const password = newPassword(draws);
  const holder = graph.find(app.person, 'handle', handle);
  // A name is taken in whichever case.
  const input = holder && run.passwords.has(holder.tag) ? { ...values, handle: handle.toUpperCase() } : values;
  const query = `mutation ($input: Create${app.person}Input!) { it: signUp(input: $input, password: "${password}") ${tokens} }`;
  const result = await run.ask(visitor, { query, variables: { input } }, { node: draws.below(3) });
  const { after, faults } = write(graph, { handle }, [change]);
  if (faults.length > 0) return run.compareRefusal(result, faults);
  begin(run, tag, password, result);
  await run.commit(after);
}

/** An operator first gives an account to a person who has none. */
export async function signIn(run: Run, draws: Draws, tag: string): Promise<void> {
  const password = run.passwords.get(tag) ?? newPassword(draws);
  const given = `name: "${run.graph.entities.get(tag)?.values['handle']}", password: "${password}"`;
  if (!run.passwords.has(tag))
    deepStrictEqual((await run.ask(run.operator(), { query: `mutation { setAccount(${given}) }` })).errors, undefined);
  begin(
    run,
    tag,
    password,
    await run.ask(visitor, { query: `mutation { it: signIn(${given}) ${tokens} }` }, { node: draws.below(3) }),
  );
}

/** Its token and its renewal stand for its person, or for nobody. */
export async function checkSession(run: Run, draws: Draws, session: Session): Promise<void> {
  const who = run.clientOf(session)();
  run.compare(await run.ask(who, { query: '{ it: me { tag } }' }, { node: draws.below(3) }), who, (view) =>
    view.sees(run.graph.entities.get(session.tag)) ? { tag: session.tag } : null,
  );
  const query = `mutation { it: renewSession(renewal: "${session.renewal}") { person { tag } } }`;
  const result = await run.ask(visitor, { query }, { node: draws.below(3) });
  if (who.isRefused) run.compareRefusal(result, ['UNAUTHENTICATED']);
  else deepStrictEqual(result.errors, undefined);
}

/** Sets the same password again, and gives the session its new tokens. Only once in a run, since nodes send few links. */
async function resetByLink(run: Run, session: Session): Promise<void> {
  const password = run.passwords.get(session.tag);
  const fileOf = (purpose: string): string => `${run.site.folder}/${purpose}.log`;
  if (existsSync(fileOf('confirm-email'))) return;
  const mailed = async (purpose: string, fields: string): Promise<string> => {
    deepStrictEqual((await run.ask(run.clientOf(session)(), { query: `mutation { ${fields} }` })).errors, undefined);
    const read = (): string => (existsSync(fileOf(purpose)) ? readFileSync(fileOf(purpose), 'utf8') : '');
    await waitFor('the link', () => read().endsWith('\n'), waitMsMax);
    return read().split('\n')[0] ?? '';
  };
  const code = await mailed(
    'confirm-email',
    `requestEmailConfirmation(email: "a@example.org", password: "${password}")`,
  );
  const name = run.graph.entities.get(session.tag)?.values['handle'];
  const reset = await mailed('reset-password', `confirmEmail(code: "${code}") requestPasswordReset(name: "${name}")`);
  const query = `mutation { it: resetPassword(code: "${reset}", password: "${password}") ${tokens} }`;
  const result = await run.ask(visitor, { query }, { node: 1 });
  deepStrictEqual(result.errors, undefined);
  run.compareRefusal(await run.ask(visitor, { query }, { node: 2 }), ['BAD_INPUT']);
  Object.assign(session, itOf(result));
}

function begin(run: Run, tag: string, password: string, result: GraphResult): void {
  deepStrictEqual(result.errors, undefined);
  run.passwords.set(tag, password);
  run.sessions.push({ ...(itOf(result) as Pick<Session, 'token' | 'renewal'>), tag, isEnded: false });
}

function endSessions(run: Run, tag: string): void {
  for (const session of run.sessions) if (session.tag === tag) session.isEnded = true;
}

function newPassword(draws: Draws): string {
  return `a long password ${draws.newTag()}`;
}
