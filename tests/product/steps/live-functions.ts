/** A live `@async` query follows what its function reads, with the rights of each caller or of an operator. */
import { deepStrictEqual } from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { waitFor } from '#tests/support/wait.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import type { Graph } from '../model/graph.ts';
import { View, type Query } from '../model/reads.ts';
import { itOf, sorted, type Client, type Run } from '../run.ts';
import { queryRequest } from '../site/documents.ts';
import { waitMsMax } from '../site/site.ts';
import { sendTyped } from './mutations.ts';
import { answerIn, findChange } from './reads.ts';
import type { Steps } from './step.ts';

export const liveFunctionSteps = {
  'a live query of a function': {
    weight: 1,
    async play(run, draws) {
      for (let round = 0; round < 6; round++) await follow(run, draws, new QueryDraws(draws, run.graph).query());
    },
  },
} satisfies Steps;

const relay =
  'query ($request: JSON!, $asOperator: Boolean!) { it: relayLive(request: $request, asOperator: $asOperator) }';

async function follow(run: Run, draws: Draws, query: Query): Promise<void> {
  const holders = [false, false, true].map((asOperator) => hold(run, run.drawClient(draws, 0), query, asOperator));
  try {
    for (const { check } of holders) await check();
    for (const { reader } of holders) {
      const before = answerIn(run.graph, reader, query);
      const change = findChange(
        run,
        draws,
        (after: Graph) => !isDeepStrictEqual(answerIn(after, reader, query), before),
      );
      if (change !== undefined) await sendTyped(run, draws, run.operator, change);
      for (const { check } of holders) await check();
    }
  } finally {
    for (const { stop } of holders) stop();
  }
}

function hold(run: Run, client: Client, query: Query, asOperator: boolean) {
  const request = queryRequest(run.app, query);
  const reader = asOperator ? run.operator : client;
  run.trace.push(`${JSON.stringify(reader().actor)}, live in a function: ${request.query}`);
  const { results, stop } = run.site.watch(client(), { query: relay, variables: { request, asOperator } });
  const isCurrent = (): boolean => {
    if (client().isRefused) return true;
    const last = results.at(-1);
    if (last === undefined) return false;
    const expected = run.site.translated(new View(run.graph, reader().actor).answer(query));
    deepStrictEqual([sorted(itOf(last)), last.errors], [sorted(expected), undefined]);
    return true;
  };
  return { reader, stop, check: () => waitFor('the answer of the function', isCurrent, waitMsMax / 3) };
}
