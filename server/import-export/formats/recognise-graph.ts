import { type PlainRecord } from './graph-record.ts';
import { type FormatOptions } from './format-options.ts';
import { FileValues } from './file-values.ts';
import { FormatError } from './format-error.ts';
import { readJsonLines } from './json-lines.ts';
import { refuseOtherText } from './other-forms.ts';
import { readTable, formOf } from './table-form.ts';
import { readXmlGraph } from './xml-graph.ts';

type Lines = AsyncIterable<readonly string[]>;

export interface RecognisedGraph {
  readonly description: string;
  readonly holds: 'edges' | 'nodes' | 'both';
  /** The line that names the columns. */
  readonly header: string | null;
  /** Takes the lines of the whole file apart, at each reading. */
  readonly records: (lines: Lines) => AsyncIterable<readonly PlainRecord[]>;
  readonly values: FileValues;
}

const sampleLinesMax = 1_000;
const sampleCharactersMax = 2 ** 20;

async function firstLinesOf(lines: Lines): Promise<readonly string[]> {
  const sample: string[] = [];
  let characters = 0;
  for await (const some of lines) {
    for (const line of some.slice(0, sampleLinesMax - sample.length)) {
      sample.push(line);
      characters += line.length;
    }
    if (sample.length === sampleLinesMax || characters >= sampleCharactersMax) break;
  }
  return sample;
}

/** Recognises the format of a graph that another program wrote, and reads only its first lines. Call `refuseOtherJson` before. Throws FormatError. */
export async function recogniseGraph(lines: Lines, options: FormatOptions): Promise<RecognisedGraph> {
  const sample = await firstLinesOf(lines);
  const first = sample.find((line) => line.trim() !== '')?.trim() ?? '';
  const values = new FileValues();
  const both = { holds: 'both', header: null, values } as const;
  if (/^[[{]/.test(first)) {
    if (options.columns !== undefined)
      throw new FormatError('JSON lines name their fields: leave out --columns, and use --from and --to, or --id');
    return { ...both, description: 'JSON lines', records: (all) => readJsonLines(all, options, values) };
  }
  if (!isXml(first)) {
    refuseOtherText(sample.join('\n'));
    const form = formOf(sample, options, values);
    const { description, header } = form;
    const records = (all: Lines) => readTable(all, form, options);
    return { description, holds: form.records.holds, header, records, values };
  }
  const [, root = ''] =
    /<(?:\w+:)?([A-Za-z]+)[\s>]/.exec(sample.join('\n').replaceAll(/<!--.*?-->|<[?!][^>]*>/gs, '')) ?? [];
  const name = { graphml: 'GraphML', gexf: 'GEXF' }[root.toLowerCase()];
  if (name === undefined) throw new FormatError(`XML with <${root}>: only GraphML and GEXF can be read`);
  if (options.id !== undefined) throw new FormatError(`a ${name} file has an id for each node: leave out --id`);
  return { ...both, description: name, records: (all) => readXmlGraph(all, values, options) };
}

/** An element, a comment or a declaration. `<ada@example.org>` is none. */
function isXml(first: string): boolean {
  return /^<(?:[?!]|[\w:.-]+(?:[\s/>]|$))/.test(first);
}
