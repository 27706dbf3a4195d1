/** One account signs in through both providers. The same `sub` at the two is not the same identity. */
import { secondProvider } from '../site/site.ts';
import { addIdentity, checkIdentity, removeIdentity } from './open-id.ts';
import { join } from './people.ts';
import { NotApplicable, type Steps } from './step.ts';

export const secondProviderSteps = {
  'an account has two providers': {
    weight: 1,
    async play(run, draws) {
      if (!run.app.hasAccounts) throw new NotApplicable();
      const first = draws.newTag();
      const second = `${first}@${secondProvider}`;
      await join(run, draws, first);
      const session = run.sessions.find(({ tag }) => tag === run.graph.find(run.app.person, 'handle', first)?.tag);
      if (session === undefined) throw new NotApplicable();
      const checkBoth = async (): Promise<void> => {
        for (const user of [first, second]) await checkIdentity(run, draws, user);
      };
      if (!run.identities.has(first)) await addIdentity(run, draws, session, first);
      await checkBoth();
      await addIdentity(run, draws, session, second);
      await checkBoth();
      await removeIdentity(run, draws, session, second);
      await checkBoth();
    },
  },
} satisfies Steps;
