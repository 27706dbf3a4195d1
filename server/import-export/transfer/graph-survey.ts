import type { Fields, EdgeRecord, PlainEdge, PlainRecord } from '#server/import-export/formats/graph-record.ts';
import type { RecognisedGraph } from '#server/import-export/formats/recognise-graph.ts';
import { noHabits } from '#server/import-export/formats/column.ts';
import { SumRows } from '#server/import-export/formats/sum-rows.ts';
import { type ImportKinds } from './declared-types.ts';
import { keyWithoutSpaces } from './find/entity-names.ts';
import { RepeatedItems } from './repeated-items.ts';
import type { UnreadLines } from './import-records.ts';

const recordsShown = 5;
const latestMax = 2 ** 16;

/** Reads all records of a file before the first is sent. Counts them, and finds those that must not be sent, such as repeated edges. */
export class GraphSurvey {
  readonly #graph: RecognisedGraph;
  readonly #kinds: ImportKinds;
  readonly #entities = new RepeatedItems();
  readonly #edges = new RepeatedItems();
  /** Edges near each other often name the same entities, which need not be added again. */
  readonly #latest = new Set<string>();
  #entityRecords = 0;
  #edgeRecords = 0;
  /** The first line, as long as it may be the numbers of people and edges instead of an edge. */
  #first: PlainEdge | null = null;
  /** The highest number that names an entity after the first line. */
  #highest = 0;
  readonly shown: PlainRecord[] = [];
  /** The number of the first line, if that line holds the numbers of people and edges instead of an edge. */
  countsLine: number | null = null;
  readonly sumRows = new SumRows();
  nodes = 0;
  /** The cells that name the other end of a single association. */
  foreignKeys = 0;
  entities = 0;
  /** Different edges between two entities. */
  edges = 0;
  /** Edges from an entity to itself. */
  loops = 0;
  repeated = 0;

  constructor(graph: RecognisedGraph, kinds: ImportKinds) {
    this.#graph = graph;
    this.#kinds = kinds;
  }

  /** Also shows all values to their columns, so that the second reading knows what they mean. */
  add(records: readonly PlainRecord[], unread: UnreadLines): void {
    for (const record of this.#graph.values.see(records)) {
      if (record.kind === 'node' && this.#graph.holds === 'nodes' && !this.sumRows.see(record)) continue;
      if (this.shown.length < recordsShown && record.kind !== 'unread') this.shown.push(record);
      if (record.kind === 'edge') this.#addEdge(record);
      else if (record.kind === 'node') {
        this.nodes += 1;
        this.#countForeignKeys(record.fields);
        this.#addEntity(keyWithoutSpaces(record.name));
      } else unread.add(record);
    }
  }

  #countForeignKeys({ columns, values }: Fields): void {
    const { foreignKeys } = this.#kinds;
    if (foreignKeys.size === 0) return;
    for (const [nth, column] of columns.entries())
      if (column !== null && foreignKeys.has(column.form.name) && column.valueOf(values[nth], noHabits) !== undefined)
        this.foreignKeys += 1;
  }

  #addEdge(edge: PlainEdge): void {
    const [from, to] = [keyWithoutSpaces(edge.from), keyWithoutSpaces(edge.to)];
    if (from === to && this.#kinds.from === this.#kinds.to) {
      this.loops += 1;
      this.#addEntity(from);
      return;
    }
    const number = this.#edgeRecords;
    this.#edgeRecords += 1;
    // Without a header, the first line may hold the numbers of people and edges. That becomes clear only at the end.
    if (number === 0 && this.#graph.header === null && this.#graph.holds === 'edges' && edge.fields === null)
      this.#first = edge;
    else {
      this.#highest = Math.max(this.#highest, numberOf(edge.from), numberOf(edge.to));
      this.#count(from, to, number);
    }
  }

  /** `from` and `to`: the keys of both ends. */
  #count(from: string, to: string, number: number): void {
    const end = this.#kinds.from === this.#kinds.to ? to : `${to}\n`;
    this.#addEntity(from);
    this.#addEntity(end);
    this.#edges.add(this.#kinds.isSymmetric && from > to ? `${end}\n${from}` : `${from}\n${end}`, number);
  }

  #addEntity(key: string): void {
    if (this.#latest.has(key)) return;
    if (this.#latest.size === latestMax) this.#latest.clear();
    // Copied, because a part of a text would keep the whole text in memory.
    this.#latest.add(Buffer.from(key).toString());
    this.#entities.add(key, this.#entityRecords);
    this.#entityRecords += 1;
  }

  finish(): void {
    // Above six edges between the people 1 to 5, the line `5 6` holds their numbers and is not an edge.
    const { from = '', to = '', line = null } = this.#first ?? {};
    const others = this.#edgeRecords - 1 + this.loops;
    const mayBeCounts = others > 0 && numberOf(to) === others && this.#highest <= numberOf(from);
    if (mayBeCounts && this.#entities.count() <= numberOf(from)) this.countsLine = line;
    else if (this.#first !== null) this.#count(keyWithoutSpaces(from), keyWithoutSpaces(to), 0);
    this.entities = this.#entities.count();
    this.edges = this.#edges.count();
    this.repeated = this.#edgeRecords - this.edges - (this.countsLine === null ? 0 : 1);
  }

  /** Whether an edge is to be sent. `number`: its position among the edges of the file that are not loops, from 0 on. */
  isWanted(number: number, { line }: Pick<EdgeRecord, 'line'>): boolean {
    return line !== this.countsLine && !this.#edges.isRepeated(number);
  }

  isLoop({ from, to }: Pick<EdgeRecord, 'from' | 'to'>): boolean {
    return this.#kinds.from === this.#kinds.to && keyWithoutSpaces(from) === keyWithoutSpaces(to);
  }

  [Symbol.dispose](): void {
    this.#entities[Symbol.dispose]();
    this.#edges[Symbol.dispose]();
  }
}

/** Names count as higher than any number. */
function numberOf(name: string): number {
  return /^\d+$/.test(name) ? Number(name) : Number.POSITIVE_INFINITY;
}
