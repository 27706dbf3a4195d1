/** A list that is sorted by a string follows the default collation of Unicode. */
import { deepStrictEqual } from 'node:assert/strict';
import { View } from '../model/reads.ts';
import { itOf, type Run, type Who } from '../run.ts';
import { plural, uncapitalized } from '../site/names.ts';

const collator = new Intl.Collator('en');
/** Longer strings are sorted only by their beginnings. */
const sortedLength = 255;

export async function checkTextOrder(run: Run, who: Who, node: number): Promise<void> {
  for (const { name: type, properties } of run.app.types) {
    if (!properties.some(({ name, isIndexed }) => name === 'title' && isIndexed)) continue;
    const seen = new View(run.graph, who.actor).matching(type, undefined);
    const titles = new Map(
      seen.map((each) => [each.tag, String(run.graph.value(each, 'title') ?? '').slice(0, sortedLength)]),
    );
    const query = `{ it: ${uncapitalized(plural(type))}(orderBy: { title: ASC }, first: 1000) { nodes { tag } } }`;
    const result = await run.ask(who, { query }, { node });
    deepStrictEqual(result.errors, undefined);
    const listed = (itOf(result) as { nodes: { tag: string }[] }).nodes.map(({ tag }) => titles.get(tag));
    deepStrictEqual(listed, [...titles.values()].sort(collator.compare), query);
  }
}
