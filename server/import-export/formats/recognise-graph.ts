import { type PlainRecord } from './graph-record.ts';
import { type FormatOptions } from './format-options.ts';
import { FileValues } from './file-values.ts';
import { FormatError } from './format-error.ts';
import { readJsonLines, refuseOtherJson } from './json-lines.ts';
import { refuseOtherText } from './other-forms.ts';
import { readTable, formOf } from './table-form.ts';
import { readXmlGraph } from './xml-graph.ts';

export interface RecognisedGraph {
  readonly description: string;
  readonly holds: 'edges' | 'nodes' | 'both';
  /** The line that names the columns. */
  readonly header: string | null;
  readonly records: AsyncIterable<readonly PlainRecord[]>;
  readonly values: FileValues;
}

const sampleLinesMax = 1_000;
const sampleCharactersMax = 2 ** 20;

type Beginning = Awaited<ReturnType<typeof beginningOf>>;

/** The first lines of a file, and an iterable over all its lines that can be read once. */
async function beginningOf(lines: AsyncIterable<readonly string[]>) {
  const rest = lines[Symbol.asyncIterator]();
  const read: (readonly string[])[] = [];
  let count = 0;
  let characters = 0;
  while (count < sampleLinesMax && characters < sampleCharactersMax) {
    const next = await rest.next();
    if (next.done === true) break;
    read.push(next.value);
    count += next.value.length;
    for (const line of next.value) characters += line.length;
  }
  const all = async function* (): AsyncGenerator<readonly string[]> {
    while (read.length > 0) yield read.shift() ?? [];
    yield* { [Symbol.asyncIterator]: () => rest };
  };
  const close = async (): Promise<void> => {
    await rest.return?.();
  };
  return { sample: read.flat().slice(0, sampleLinesMax), lines: all(), close };
}

/** Recognises the format of a graph that another program wrote. Throws FormatError. */
export async function recogniseGraph(
  lines: AsyncIterable<readonly string[]>,
  options: FormatOptions,
): Promise<RecognisedGraph> {
  const beginning = await beginningOf(lines);
  try {
    return recogniseBeginning(beginning, options);
  } catch (error) {
    await beginning.close();
    throw error;
  }
}

function recogniseBeginning({ sample, lines: all }: Beginning, options: FormatOptions): RecognisedGraph {
  const first = sample.find((line) => line.trim() !== '')?.trim() ?? '';
  const values = options.values ?? new FileValues();
  const both = { holds: 'both', header: null, values } as const;
  if (/^[[{]/.test(first)) {
    refuseOtherJson(first);
    if (options.columns !== undefined)
      throw new FormatError('JSON lines name their fields: leave out --columns, and use --from and --to, or --id');
    return { ...both, description: 'JSON lines', records: readJsonLines(all, options, values) };
  }
  if (!isXml(first)) {
    refuseOtherText(sample.join('\n'));
    const form = formOf(sample, options, values);
    const { description, holds, header } = form;
    const records = readTable(all, form, { values, keepsText: options.keepsText ?? false });
    return { description, holds, header, records, values };
  }
  const [, root = ''] =
    /<(?:\w+:)?([A-Za-z]+)[\s>]/.exec(sample.join('\n').replaceAll(/<!--.*?-->|<[?!][^>]*>/gs, '')) ?? [];
  const name = { graphml: 'GraphML', gexf: 'GEXF' }[root.toLowerCase()];
  if (name === undefined) throw new FormatError(`XML with <${root}>: only GraphML and GEXF can be read`);
  if (options.id !== undefined) throw new FormatError(`a ${name} file has an id for each node: leave out --id`);
  return { ...both, description: name, records: readXmlGraph(all, values, options) };
}

/** An element, a comment or a declaration. `<ada@example.org>` is none. */
function isXml(first: string): boolean {
  return /^<(?:[?!]|[\w:.-]+(?:[\s/>]|$))/.test(first);
}
