import { deepStrictEqual } from 'node:assert/strict';
import { reportOf } from '#server/client/connection.ts';
import type { Query } from '../model/reads.ts';
import type { Run, Who } from '../run.ts';
import { queryRequest } from '../site/documents.ts';
import type { Asking } from '../site/site.ts';

/** A request for plans gets the same answer as any other. Only operators get the plans, also with the rights of a person. */
export async function checkPlans(run: Run, who: Who, query: Query, asking: Asking): Promise<void> {
  if (who.isRefused) return;
  const request = { ...queryRequest(run.app, query), extensions: { instaface: { plans: true } } };
  const getsPlans = async (sender: Who): Promise<boolean> => {
    const result = await run.ask(sender, request, asking);
    run.compare(result, sender, (view) => view.answer(query));
    return 'plans' in reportOf(result);
  };
  if (who.actor === 'operator') {
    deepStrictEqual(await getsPlans(who), true, 'an operator gets plans');
    return run.saw('plans for an operator');
  }
  // Without accounts there are no tokens, so everybody is an operator.
  if (run.app.hasAccounts) {
    deepStrictEqual(await getsPlans(who), false, 'people and visitors get no plans');
    run.saw('no plans for a person');
  }
  if (who.actor.handle === null) return;
  deepStrictEqual(await getsPlans(run.as(who.actor.handle)), true, 'an operator gets plans as a person');
  run.saw('plans as a person');
}
