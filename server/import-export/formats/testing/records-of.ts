import type { GraphRecord } from '../graph-record.ts';
import type { FormatOptions } from '#server/import-export/formats/format-options.ts';
import { recogniseGraph } from '../recognise-graph.ts';

/** Reads lines as an import does: a first time to learn what their values mean, and a second time to use it. */
export async function recordsOf(
  lines: () => AsyncIterable<readonly string[]>,
  options: FormatOptions = {},
): Promise<{ readonly records: readonly GraphRecord[]; readonly doubts: readonly string[] }> {
  const graph = await recogniseGraph(lines(), options);
  const { values } = graph;
  for await (const records of graph.records(lines())) values.see(records);
  const found: GraphRecord[] = [];
  for await (const records of values.readAll(graph.records(lines()))) found.push(...records);
  return { records: found, doubts: values.doubts };
}

/** The lines of a text. */
export async function* linesOf(text: string): AsyncGenerator<readonly string[]> {
  const lines = text.split('\n');
  if (lines.at(-1) === '') lines.pop();
  // In two pieces, as from a file.
  yield lines.slice(0, 3);
  yield lines.slice(3);
}

function written(record: GraphRecord): string {
  if (record.kind === 'unread') return `line ${record.line}: ${record.cause}`;
  const names = record.kind === 'edge' ? [record.from, record.to] : [record.name];
  const time = record.kind === 'edge' && record.time !== null ? [record.time.replace(':00.000Z', '')] : [];
  const properties = Object.entries(record.properties ?? {}).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return [...names, ...time, ...properties].join(' ');
}

/** The graph of a text as lines: `a b` is an edge from a to b, `a` alone is an entity; time and properties follow. */
export async function graphOf(text: string, options: FormatOptions = {}): Promise<readonly string[]> {
  const found = await recordsOf(() => linesOf(text), options);
  return found.records.map(written);
}
