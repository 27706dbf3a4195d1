/** A mailed link signs a new address up, and a known one in. It works once, and ends no session. */
import { deepStrictEqual } from 'node:assert/strict';
import { write } from '../model/writes.ts';
import { itOf, visitor } from '../run.ts';
import { checkEmail, emailOf, mailedCode } from './emails.ts';
import { creationOf, drawAsking } from './people.ts';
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
      const signUp = `mutation ($input: ${input}!, $code: String!) { it: signUpWithLink(input: $input, code: $code) { renewal } }`;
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

      const signIn = `mutation { it: signInWithLink(code: "${await mailed('sign-in')}") { name } }`;
      deepStrictEqual(itOf(await send(signIn)), { name: handle });
      run.compareRefusal(await send(signIn), ['BAD_INPUT']);
      const renew = 'mutation ($renewal: String!) { it: renewSession(renewal: $renewal) { name } }';
      deepStrictEqual(itOf(await send(renew, itOf(joined) ?? {})), { name: handle });
    },
  },
} satisfies Steps;
