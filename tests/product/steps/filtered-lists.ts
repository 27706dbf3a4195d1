import { deepStrictEqual } from 'node:assert/strict';
import { QueryDraws } from '../draw/draw-queries.ts';
import { abstractOf, readFieldsOf } from '../model/app.ts';
import { idOf, View } from '../model/reads.ts';
import { itOf } from '../run.ts';
import { filterOf } from '../site/documents.ts';
import { backwards, checkBackwards } from './backwards.ts';
import { NotApplicable, type Steps } from './step.ts';

interface Owner {
  readonly list: { readonly entries: readonly { readonly node: { readonly tag: string } | null }[] };
}

export const filteredListSteps = {
  // The model has no clock, so the order is that of the list without the condition.
  'a condition keeps the order of a list': {
    weight: 1,
    async play(run, draws) {
      const who = run.drawClient(draws, 0.5)();
      const view = new View(run.graph, who.actor);
      const lists = run.graph
        .all()
        .filter((entity) => view.sees(entity))
        .flatMap((owner) =>
          readFieldsOf(run.app, owner.type)
            .filter(
              ({ name, to, isSingle }) => !isSingle && !abstractOf(run.app, to) && view.ends(owner, name).length > 1,
            )
            .map((field) => ({ owner, field })),
        );
      if (who.isRefused || lists.length === 0) throw new NotApplicable();
      for (const { owner, field } of draws.shuffled(lists).slice(0, 4)) {
        const query = `query (${backwards.variables}, $first: Int, $where: ${field.to}Filter) {
          it: node(id: "${idOf(owner.tag)}") { ... on ${owner.type} {
            list: ${field.name}(${backwards.arguments}, first: $first, where: $where) { entries: edges { cursor node { tag } } ${backwards.selected} } } } }`;
        const ask = async (variables: Readonly<Record<string, unknown>>, node = draws.below(3)) => {
          const result = await run.ask(who, { query, variables }, { node });
          deepStrictEqual(result.errors, undefined);
          return (itOf(result) as Owner).list;
        };
        const condition = new QueryDraws(draws, run.graph).condition(field.to);
        const matches = new Set(view.matching(field.to, condition).map(({ tag }) => tag));
        const expected = (await ask({ first: 1_000 })).entries.filter(({ node }) => node && matches.has(node.tag));
        const where = filterOf(condition);
        deepStrictEqual((await ask({ first: 1_000, where })).entries, expected);
        await checkBackwards(run, draws, expected, (page, node) => ask({ ...page, where }, node));
      }
    },
  },
} satisfies Steps;
