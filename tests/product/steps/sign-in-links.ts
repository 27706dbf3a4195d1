/** A mailed link signs a new address up, and a known one in. It works once, ends no session, and stands in for a password. */
import { deepStrictEqual } from 'node:assert/strict';
import type { Draws } from '../draw/draws.ts';
import { write } from '../model/writes.ts';
import { itOf, visitor, type Run, type Session } from '../run.ts';
import { checkEmail, emailOf, mailedCode } from './emails.ts';
import { creationOf, drawAsking, isRefusedRetry, sessionIn } from './people.ts';
import { NotApplicable, type Steps } from './step.ts';

export const signInLinkSteps = {
  'somebody joins by a mailed link': {
    weight: 1,
    async play(run, draws) {
      if (!run.app.hasAccounts) throw new NotApplicable();
      const handle = draws.newTag();
      const change = creationOf(run, draws, handle);
      const send = (query: string, variables = {}) =>
        run.ask(visitor, { query, variables }, { ...drawAsking(run, draws), isVerbatim: true });
      const mailed = async (purpose: string): Promise<string> => {
        deepStrictEqual(
          (await send(`mutation { requestSignInLink(email: "${emailOf(change.tag)}") }`)).errors,
          undefined,
        );
        return mailedCode(run, change.tag, purpose);
      };
      // Only the type is translated, since the app may have renamed a property `code`.
      const input = run.site.translate(`Create${change.type}Input`);
      const signUp = `mutation ($input: ${input}!, $code: String!) { it: signUpWithLink(input: $input, code: $code) { token renewal } }`;
      const joined = await send(signUp, {
        input: run.site.translated(change.values),
        code: await mailed('sign-up'),
      });
      const { after, faults } = write(run.graph, { handle }, [change]);
      if (faults.length > 0) return run.compareRefusal(joined, faults);
      deepStrictEqual(joined.errors, undefined);
      await run.commit(after);
      run.confirmed.add(change.tag);
      await checkEmail(run, change.tag);

      const signIn = `mutation { it: signInWithLink(code: "${await mailed('sign-in')}") { token renewal } }`;
      const signedIn = await send(signIn);
      deepStrictEqual(signedIn.errors, undefined);
      run.compareRefusal(await send(signIn), ['BAD_INPUT']);
      const renew = 'mutation ($renewal: String!) { it: renewSession(renewal: $renewal) { name } }';
      const [first, proven] = [sessionIn(joined, change.tag), sessionIn(signedIn, change.tag)];
      for (const { renewal } of [first, proven])
        deepStrictEqual(itOf(await send(renew, { renewal })), { name: handle });
      await changeWithoutPassword(run, draws, first, proven);
    },
  },
} satisfies Steps;

/** Of two sessions of a person, only the one that a link has signed in may confirm an address or delete the account. */
async function changeWithoutPassword(run: Run, draws: Draws, first: Session, proven: Session): Promise<void> {
  const { tag } = proven;
  const asking = { ...drawAsking(run, draws), isVerbatim: true };
  const send = (session: Session, field: string) =>
    run.ask(run.clientOf(session)(), { query: `mutation { it: ${field} }` }, asking);
  const move = `requestEmailConfirmation(email: "${emailOf(tag)}")`;
  for (const field of [move, 'deleteAccount']) run.compareRefusal(await send(first, field), ['BAD_INPUT']);
  deepStrictEqual(itOf(await send(proven, move)), true);
  deepStrictEqual(
    itOf(await send(first, `confirmEmail(code: "${await mailedCode(run, tag, 'confirm-email')}")`)),
    true,
  );

  const deletion = { act: 'delete', type: run.app.person, tag, values: {}, links: [] } as const;
  // The link is the proof that a session alone lacks.
  const handle = String(run.graph.entities.get(tag)?.values['handle']);
  const { after, faults } = write(run.graph, { handle }, [deletion]);
  const result = await send(proven, 'deleteAccount');
  if (faults.length > 0) return run.compareRefusal(result, faults);
  if (!isRefusedRetry(asking, result)) deepStrictEqual(itOf(result), true);
  await run.site.catchUp();
  await run.commit(after);
  await checkEmail(run, tag);
}
