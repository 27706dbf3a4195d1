/** Refuses files in other forms. Many of their lines would pass for edges. */
import { isTime } from './cell-times.ts';
import { isWholeNumber, numberIn } from './cell-values.ts';
import { FormatError } from './format-error.ts';
import { isSpace, type Row, type Separator } from './table-rows.ts';

const saveGraph = 'save the graph as GraphML, GEXF or CSV, for example with Gephi or NetworkX';
const saveTable = 'save the table as CSV';

/** How files of other formats begin, and what the user can do. */
const otherFormats: readonly (readonly [name: string, beginning: RegExp, advice: string])[] = [
  ['GML', /^\s*(?:(?:#|Creator\b|Version\b|Comment\b).*\n\s*)*graph\s*\[/i, saveGraph],
  [
    'Graphviz (DOT)',
    /^\s*(?:(?:\/\/|#).*\n\s*|\/\*[^*]*\*\/\s*)*(?:strict\s+)?(?:di)?graph\b[^[{]{0,200}\{/i,
    saveGraph,
  ],
  ['Pajek', /^\s*(?:%.*\n\s*)*\*(?:network|vertices|arcs|edges)\b/i, saveGraph],
  ['DIMACS', /^\s*(?:c(?: .*)?\n\s*)*p [a-z]+ \d+ \d+\s*\n/, saveGraph],
  ['GDF', /^\s*nodedef\s*>/i, saveGraph],
  ['UCINET DL', /^\s*dl\b[\s,]+n[mrc]?\s*=/i, saveGraph],
  ['NetDraw (VNA)', /^\s*\*(?:node|tie) (?:data|properties)\b/i, saveGraph],
  ['LEDA', /^\s*(?:#.*\n\s*)*LEDA\.GRAPH\b/, saveGraph],
  ['graph6', /^>>(?:graph6|sparse6|digraph6)<</, saveGraph],
  ['SQL', /^\s*(?:(?:--|\/\*).*\n\s*)*(?:CREATE|DROP|INSERT INTO|SET|LOCK TABLES|BEGIN|COPY) .*[;(]/i, saveTable],
  [
    'mixed Neo4j',
    /^\s*"?_id"?,"?_labels"?,.*"?_start"?,"?_end"?,/,
    'it has nodes and relationships in one table; export the graph with apoc.export.json',
  ],
  ['vCard', /^\s*BEGIN:VCARD\b/i, 'save the contacts as CSV'],
  [
    'Twitter archive',
    /^\s*window\.YTD\./,
    "write its entries as JSON lines, for example with `sed '1s/^[^[]*//' FILE | jq -c '.[][]'`",
  ],
];

/** Throws FormatError. */
export function refuseOtherText(sample: string): void {
  const [name, , advice] = otherFormats.find(([, beginning]) => beginning.test(sample)) ?? [];
  if (name !== undefined) throw new FormatError(`a ${name} file cannot be read: ${advice}`);
}

/**
 * Refuses matrices, lists that have a node and all of its neighbours on each line, and lists of names in which spaces separate both the names
 * and their parts. `rows`: all rows of a file that does not name its columns. Throws FormatError.
 */
export function refuseOtherLists({
  rows,
  comments,
  separator,
}: {
  readonly rows: readonly Row[];
  readonly comments: readonly string[];
  readonly separator: Separator;
}): void {
  const all = rows.flatMap(({ cells }) => (cells instanceof FormatError ? [] : [cells]));
  if (isMatrix(all)) throw new FormatError(`an adjacency matrix cannot be read: ${saveGraph}`);
  if (areNeighbours(all) || haveHeads(all, comments))
    throw new FormatError(
      'the lines hold a node and its neighbours, as in an adjacency list: write one edge on each line, as `write_edgelist` of NetworkX does',
    );
  if (isSpace(separator) && haveSpaces(all))
    throw new FormatError(
      'the names seem to contain spaces: separate the values with tabs, as `delimiter="\\t"` of NetworkX does, or name all columns with --columns',
    );
}

function areNeighbours(rows: readonly (readonly string[])[]): boolean {
  // NetworkX writes the properties of an edge behind both ends, and in a list of neighbours behind one.
  if (rows.some((cells) => cells.length === 2 && isDictionary(cells[1])) || rows.every(([node]) => node?.endsWith(':')))
    return true;
  // Rows may have two lengths, such as the size of the graph above the edges, or edges without a weight.
  const ofNumbers = rows.filter(([, ...others]) => others.length > 0 && others.every(isWholeNumber));
  return new Set(ofNumbers.map(({ length }) => length)).size > 2;
}

/** Whether each node stands in a comment above its neighbours, as igraph writes them in the format LGL. */
function haveHeads(rows: readonly (readonly string[])[], comments: readonly string[]): boolean {
  const heads = new Set(comments.map((comment) => /^# (\S+)$/.exec(comment)?.[1]));
  return heads.size > 1 && !heads.has(undefined) && rows.some(([name]) => heads.has(name));
}

/** Whether most rows have several words behind both ends. One may be a label. */
function haveSpaces(rows: readonly (readonly string[])[]): boolean {
  const isWord = (cell: string): boolean => numberIn(cell) === null && !isDictionary(cell) && !isTime(cell);
  return rows.filter((cells) => cells.slice(2).filter(isWord).length > 1).length > rows.length / 2;
}

function isDictionary(cell: string | undefined): boolean {
  return cell !== undefined && /^\{.*\}$/.test(cell);
}

/** Whether a row and a column name the same nodes, or a square of numbers has zeros from corner to corner or consists of 0 and 1. */
function isMatrix(rows: readonly (readonly string[])[]): boolean {
  const [titles = [], ...others] = rows;
  const width = titles.length;
  if (width < 3) return false;
  // A whole number in the corner is the end of an edge: `1 2 3` above `2 3 4` and `3 4 5`.
  const hasNames = others.length > 1 && others.length >= Math.min(width - 1, 500) && !isWholeNumber(titles[0] ?? '');
  const isNamed = ([name, ...values]: readonly string[], nth: number): boolean =>
    name === titles[nth + 1] &&
    values.length === width - 1 &&
    values.every((value) => value === '' || numberIn(value) !== null);
  if (hasNames && others.every(isNamed)) return true;
  if (rows.length !== width || !rows.every((cells) => cells.length === width)) return false;
  const numbers = rows.map((cells) => cells.map((cell) => numberIn(cell)));
  return (
    numbers.every((row) => !row.includes(null)) &&
    (numbers.every((row, nth) => row[nth] === 0) ||
      numbers.every((row) => row.every((value) => value === 0 || value === 1)))
  );
}
