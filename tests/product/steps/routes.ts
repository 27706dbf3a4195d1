/** A route reads with the rights of its caller, and only while the caller's session lasts. */
import { deepStrictEqual } from 'node:assert/strict';
import { waitFor } from '#tests/support/wait.ts';
import type { Draws } from '../draw/draws.ts';
import { idOf, View } from '../model/reads.ts';
import type { Run } from '../run.ts';
import { waitMsMax } from '../site/site.ts';
import { NotApplicable, type Steps } from './step.ts';

export const routeSteps = { 'a route': { weight: 1, play: readByRoute } } satisfies Steps;

async function readByRoute(run: Run, draws: Draws): Promise<void> {
  const { graph, site } = run;
  const entity = draws.among(graph.all());
  if (entity === undefined) throw new NotApplicable();
  const url = draws.pick(site.urls);
  if (site.setup.servesPages) deepStrictEqual(await (await fetch(`${url}/a/deep/link`)).text(), 'index.html');
  const call = (method: string, token: string | null, queries: readonly string[]) => {
    const address = `${url}/api/execute?${queries.map((query) => `query=${encodeURIComponent(query)}`).join('&')}`;
    const attempt = async () => {
      const answer = await fetch(address, { method, headers: token ? { authorization: `Bearer ${token}` } : {} });
      const [{ status }, text] = [answer, await answer.text()];
      if (status === 429 || status === 503) throw new Error(text);
      return { status, text };
    };
    return waitFor('a final answer of the route', attempt, waitMsMax);
  };
  const id = site.translate(idOf(entity.tag));
  const query = `query @read(consistency: LINEARIZABLE) { it: node(id: "${id}") { id } }`;
  for (const who of [run.operator(), run.drawClient(draws, 0)(), run.drawClient(draws, 0)()]) {
    if (who.isRefused || who.refusal !== undefined) continue;
    const isVisible: boolean = new View(graph, who.actor).select(entity, { properties: [], fields: [] }) !== null;
    const text: string = JSON.stringify({ it: isVisible ? { id } : null });
    deepStrictEqual(await call('GET', who.token, [query]), { status: 200, text });
    deepStrictEqual(await call('HEAD', who.token, [query]), { status: 200, text: '' });
  }
  const session = draws.among(run.sessions.filter((each) => !run.hasEnded(each)));
  if (session === undefined) return;
  deepStrictEqual((await call('GET', session.token, ['mutation { signOutEverywhere }', query])).status, 401);
  run.endSessions(session.tag);
  await site.catchUp();
}
