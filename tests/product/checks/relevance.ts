/** A search by relevance is ordered by BM25 over the entities that the client sees, as `docs/reference/types.md` describes it. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import { lastWord, words } from '../draw/draw-changes.ts';
import type { Property } from '../model/app.ts';
import { sum, type Entity } from '../model/graph.ts';
import { View } from '../model/reads.ts';
import { itOf, type Run, type Who } from '../run.ts';
import { plural } from '../site/names.ts';

const texts = [words.slice(0, 1), words.slice(1, 3), [lastWord]];

export async function checkRelevance(run: Run, who: Who, node: number): Promise<void> {
  for (const { name: type, properties } of run.app.types) {
    const searched = properties.filter(({ isSearched }) => isSearched);
    if (!searched.some(({ searchWeight }) => searchWeight)) continue;
    const seen = new View(run.graph, who.actor).matching(type, undefined);
    const documents = seen.map((entity) => documentOf(entity, searched));
    for (const asked of texts) {
      const query = `{ it: search${plural(type)}(text: "${asked.join(' ')}", orderBy: RELEVANCE, first: 1000) { nodes { tag } } }`;
      const result = await run.ask(who, { query }, { node });
      deepStrictEqual(result.errors, undefined);
      const tags = (itOf(result) as { nodes: { tag: string }[] }).nodes.map(({ tag }) => tag);
      const expected = scoresOf(documents, asked);
      deepStrictEqual(tags.toSorted(), [...expected.keys()].sort());
      const scores = tags.map((tag) => expected.get(tag) ?? 0);
      ok(
        scores.every((score, nth) => score > (scores[nth + 1] ?? 0) - 1e-5),
        `${query} has the scores ${scores.join()}`,
      );
      if (new Set(scores).size > 1) run.saw('an order by relevance');
    }
  }
}

function documentOf({ tag, values }: Entity, searched: readonly Property[]) {
  const counts = new Map<string, number>();
  let length = 0;
  for (const { name, searchWeight = 1 } of searched)
    for (const word of String(values[name] ?? '').match(/[\p{L}\d]+/gu) ?? []) {
      counts.set(word, (counts.get(word) ?? 0) + searchWeight);
      length += 1;
    }
  return { tag, counts, length };
}

/** By the tags of the documents that have all words. */
function scoresOf(documents: readonly ReturnType<typeof documentOf>[], asked: readonly string[]) {
  const average = sum(documents.map(({ length }) => length)) / documents.length;
  const scoreOf = (word: string, length: number, count = 0): number => {
    const having = documents.filter(({ counts }) => counts.has(word)).length;
    const idf = Math.log(1 + (documents.length - having + 0.5) / (having + 0.5));
    return (idf * count) / (count + 1.2 * (0.25 + (0.75 * length) / average));
  };
  const found = documents.filter(({ counts }) => asked.every((word) => counts.has(word)));
  return new Map(
    found.map(({ tag, counts, length }) => [tag, sum(asked.map((word) => scoreOf(word, length, counts.get(word))))]),
  );
}
