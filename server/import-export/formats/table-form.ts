import Papa from 'papaparse';
import { type Writing } from './column.ts';
import { isTime } from './cell-times.ts';
import { isMissing, isSpreadsheetError, isWholeNumber, numberIn } from './cell-values.ts';
import { FormatError } from './format-error.ts';
import { columnsNamedBy, groupsOfEnds, namedEdges, unnamedColumns, wantsTitles } from './columns.ts';
import type { NamedColumns, TableColumn } from './columns.ts';
import { orUnread, type PlainRecord } from './graph-record.ts';
import { type FormatOptions } from './format-options.ts';
import { type FileValues } from './file-values.ts';
import { refuseOtherLists } from './other-forms.ts';
import { arrowIn, beginsRecord, isSpace, RowSplitting, withoutDictionary, RowRecords } from './table-rows.ts';
import type { Lines, Row, Separator, Splitting, TableShape } from './table-rows.ts';

interface TableForm {
  readonly records: RowRecords;
  readonly splitting: Splitting;
  /** The line of the first row of data. The lines above it, such as titles and the header, are already evaluated. */
  readonly firstLine: number;
  /** The line that names the columns. */
  readonly header: string | null;
  readonly description: string;
}

const separators: readonly Separator[] = ['\t', ';', ',', '|'];
const separatorNames: Readonly<Record<Separator, string>> = {
  '\t': 'tabs',
  ';': 'semicolons',
  ',': 'commas',
  '|': 'bars',
  'white space': 'spaces',
  'no-break spaces': 'no-break spaces',
};
/** Titles, counts and notes above the data. */
const linesAboveMax = 20;

/** A line that begins with `#` or `%`. Errors of spreadsheets, such as `#REF!`, are not comments. */
function isComment(line: string): boolean {
  return /^\s*[#%]/.test(line) && !isSpreadsheetError(line.trim());
}

/** A line that databases and Markdown draw around or within a table, or the number of rows that `psql` writes below it. */
function isFrame(line: string): boolean {
  return /^```|^\s*[|+-][\s|+:-]*--[\s|+:-]*$|^\(\d+ \p{L}+\)\s*$/u.test(line);
}

/** Recognises the form of a table by its first lines. Throws FormatError. */
export function formOf(sample: readonly string[], options: FormatOptions, values: FileValues): TableForm {
  const { splitting, comments, rows: found } = splitSample(sample, options);
  const { separator } = splitting;
  const published = publishedHeader(comments);
  const all = withRowNumbers(found, options);
  if (all.length === 0) throw new FormatError(`the file holds no ${options.key === undefined ? 'edges' : 'entities'}`);
  const width = usualWidth(all);
  const start = startOf(all, width, options);
  if (start > linesAboveMax) throw new FormatError(`no table begins in the first ${linesAboveMax} rows`);
  const rows = all.slice(published?.hasSizeRow ? Math.max(start, 1) : start);
  const size = published?.hasSizeRow ? all[0] : undefined;
  const named = namesFor({ all, rows, comments, separator, width }, options);
  const data = named.isInFirstRow ? rows.slice(1) : rows;
  const columns = withoutWeight(named, published);
  const samples = columns.titles.map((_, index) => data.map((row) => cellsOf(row)[index] ?? ''));
  if (options.joinsTypes !== true) refuseTypes(published, size, columns.titles);
  const header = named.isInFirstRow ? rows[0] : undefined;
  const isTable = header !== undefined && splitting.arrow === null && !isSpace(separator);
  const form = {
    splitting: { ...splitting, table: isTable ? shapeOf(header, columns) : undefined },
    records: new RowRecords(columns, { values, declared: options, writing: writingOf(separator), samples }),
    firstLine: header ? header.line + header.text.split('\n').length : (data[0]?.line ?? (rows.at(-1)?.line ?? 0) + 1),
    header: header?.text ?? null,
  };
  const above = all.slice(0, all.length - rows.length).map(({ line }) => line);
  const isStated = named.isInFirstRow || published !== null;
  const doubt = isStated ? '' : doubtAbout(form, { row: rows[0] ?? noRow, columns: options.columns });
  return { ...form, description: `${describe(form, published, above)}${doubt}` };
}

/** All rows of a small table, with its header, split as an import splits them. */
export function tableRows(lines: readonly string[], options: FormatOptions): readonly Row[] {
  const { splitting, rows } = splitSample(lines.slice(0, 1_000), options);
  const [firstLine, width] = [rows[0]?.line ?? 0, usualWidth(rows)];
  const split = new RowSplitting(splitting, (text, line) => line < firstLine || isCommentIn(splitting, width, text));
  return [...split.rows(lines), ...split.end()];
}

function splitSample(sample: readonly string[], options: FormatOptions): SplitSample {
  const [given] = /(?<=^sep=)./i.exec(sample[0] ?? '') ?? [];
  const lines = given === undefined ? sample : sample.with(0, '');
  const stated = separators.find((each) => each === given);
  return splitByHeader(lines, stated, options) ?? splitByGuess(lines, stated);
}

/** The first lines of a file, taken apart. */
interface SplitSample {
  readonly splitting: Splitting;
  readonly rows: readonly Row[];
  readonly comments: readonly string[];
}

/** Takes the separator from a header with known names, so that the content of the cells cannot mislead. Null: there is none. */
function splitByHeader(
  lines: readonly string[],
  stated: Separator | undefined,
  options: FormatOptions,
): SplitSample | null {
  // Above a column of row numbers, `#` is a title.
  const isNote = (text: string): boolean => isFrame(text) || (isComment(text) && !/^#[,;]/.test(text));
  const candidates = [...lines.entries()].filter(([, text]) => text !== '' && !isNote(text)).slice(0, linesAboveMax);
  for (const [nth, [index, text]] of candidates.entries()) {
    const found = splittingOfHeader(text, stated, options);
    if (found === null || (found.table.width === 1 && nth > 0)) continue;
    const isLeftOut = (each: string, line: number) =>
      line <= index + 1 ? isNote(each) : isCommentIn(found, found.table.width, each);
    const rows = new RowSplitting(found, isLeftOut).rows(lines);
    const own = rows.filter(({ line }) => line > index);
    if (own[0]?.text === text && usualWidth(own) === found.table.width)
      return { splitting: found, rows, comments: lines.slice(0, index).filter(isComment) };
  }
  return null;
}

function splittingOfHeader(text: string, stated: Separator | undefined, options: FormatOptions) {
  const { delimiter } = Papa.parse(text, { delimiter: stated ?? '', delimitersToGuess: [',', ...separators] }).meta;
  const separator = separators.find((each) => each === delimiter) ?? ',';
  const [header = noRow] = new RowSplitting({ separator, arrow: null }).rows([text]);
  const titles = cellsOf(header);
  if (titles.length < 2 && titles[0] !== (options.id ?? options.key) && options.isKeyOptional !== true) return null;
  const named = orUnread(header, () => columnsNamedBy(titles, options));
  if (named === null || 'cause' in named || arrowIn([text]) !== null) return null;
  return { separator, arrow: null, table: shapeOf(header, named) };
}

function shapeOf(header: Row, { holds }: NamedColumns): TableShape {
  const titles = cellsOf(header);
  const quotesAll = titles.some((title) => /^\w+$/.test(title) && header.text.includes(`"${title}"`));
  return { width: titles.length, holds, quotesAll };
}

/** Takes the separator from what most lines have in common. */
function splitByGuess(lines: readonly string[], stated: Separator | undefined): SplitSample {
  const arrow = arrowIn(lines.filter((line) => !isCommentOrFrame(line)));
  const splitting = { separator: stated ?? separatorOf(lines, arrow), arrow };
  return { splitting, rows: rowsOf(lines, splitting), comments: lines.filter(isComment) };
}

function isCommentOrFrame(line: string): boolean {
  return isComment(line) || isFrame(line);
}

/** A sample may end within a record. But a quote that is open from the first rows on is more likely a mistake. */
function rowsOf(lines: readonly string[], splitting: Splitting): readonly Row[] {
  const split = new RowSplitting(splitting, isCommentOrFrame);
  const rows = split.rows(lines);
  return rows.length > 1 ? rows : [...rows, ...split.end()];
}

/** Spreadsheets separate cells with semicolons or tabs in languages with decimal commas. */
function writingOf(separator: Separator): Writing {
  return {
    isTable: true,
    hasDecimalCommas: separator !== ',',
    hasGroupingDots: separator === ';' || separator === '\t',
    mayHaveEscapes: separator === '\t',
  };
}

/** R's `write.table` numbers the rows, and writes no title above the numbers. */
function withRowNumbers(rows: readonly Row[], options: FormatOptions): readonly Row[] {
  const [header = noRow, ...others] = rows;
  const titles = cellsOf(header);
  const areNumbered =
    others.length > 0 &&
    others.every((row, nth) => cellsOf(row).length === titles.length + 1 && cellsOf(row)[0] === String(nth + 1));
  if (!areNumbered || columnsNamedBy(titles, options) === null) return rows;
  return [{ ...header, cells: ['', ...titles] }, ...others];
}

const cellsOf = ({ cells }: Row): readonly string[] => (cells instanceof FormatError ? [] : cells);

/** The first row of the table. Names of groups may stand above the names of columns, with empty cells between them. */
function startOf(rows: readonly Row[], width: number, options: FormatOptions): number {
  const start = Math.max(
    rows.findIndex((row) => isWhole(row, width)),
    0,
  );
  const isHeader = (row: Row): boolean => !cellsOf(row).includes('') && columnsNamedBy(cellsOf(row), options) !== null;
  const header = cellsOf(rows[start] ?? rows[0] ?? noRow).includes('')
    ? rows.slice(start, start + 3).findIndex(isHeader)
    : 0;
  return start + Math.max(header, 0);
}

const noRow: Row = { line: 0, text: '', cells: [] };

/** Whether this is a row of the table, not a title. A title has one cell, to which spreadsheets add empty ones. */
function isWhole(row: Row, width: number): boolean {
  const cells = cellsOf(row);
  return cells.length === width && (width < 2 || cells.filter((cell) => cell !== '').length > 1);
}

/**
 * The separator that gives most rows the same number of cells. If several do, the one with the most cells. Papa Parse finds none for two columns
 * if a title or a broken line is among the first ten, and names would then be split at their spaces.
 */
function separatorOf(lines: readonly string[], arrow: RegExp | null): Separator {
  let best: Separator = 'white space';
  let bestWidth = 1;
  const plain = lines.map(withoutDictionary);
  for (const separator of separators) {
    const rows = rowsOf(plain, { separator, arrow });
    const width = usualWidth(rows);
    const from = rows.findIndex((row) => cellsOf(row).length === width);
    const alike = rows.slice(from).filter((row) => cellsOf(row).length === width).length;
    if (width > bestWidth && from <= linesAboveMax && alike >= 0.8 * (rows.length - from))
      [best, bestWidth] = [separator, width];
  }
  const spaced = rowsOf(plain, { separator: 'white space', arrow });
  const isEvenWithSpaces = hasOneWidth(spaced);
  // `ada -> bob 3`: a name may contain spaces, but a number behind it is no part of it.
  if (arrow !== null && bestWidth === 2)
    return isEvenWithSpaces && spaced.every(({ cells }) => isWeighted(cells)) ? 'white space' : best;
  // The last values may be missing in many rows, such as weights.
  if (best === 'white space' && !isEvenWithSpaces) {
    const filled = lines.filter((line) => line.trim() !== '' && !isCommentOrFrame(line));
    return separators.find((separator) => filled.every((line) => line.includes(separator))) ?? best;
  }
  if (best === 'white space' && usualWidth(spaced) < 2) return 'no-break spaces';
  // A tab may also stand among the spaces of a few rows.
  return best === '\t' && isEvenWithSpaces && !hasOneWidth(rowsOf(plain, { separator: best, arrow }))
    ? 'white space'
    : best;
}

function isWeighted(cells: Row['cells']): boolean {
  return !(cells instanceof FormatError) && cells.length > 2 && cells.slice(2).every((cell) => numberIn(cell) !== null);
}

function hasOneWidth(rows: readonly Row[]): boolean {
  return new Set(rows.map((row) => cellsOf(row).length)).size === 1;
}

function usualWidth(rows: readonly Row[]): number {
  const counts = new Map<number, number>();
  for (const row of rows) counts.set(cellsOf(row).length, (counts.get(cellsOf(row).length) ?? 0) + 1);
  const most = Math.max(...counts.values());
  return Math.max(...[...counts].filter(([, count]) => count === most).map(([width]) => width));
}

interface FirstRows {
  /** Also those above the table. */
  readonly all: readonly Row[];
  readonly rows: readonly Row[];
  readonly comments: readonly string[];
  readonly separator: Separator;
  readonly width: number;
}

function namesFor(
  { all, rows, comments, separator, width }: FirstRows,
  options: FormatOptions,
): NamedColumns & { readonly isInFirstRow: boolean } {
  const [first, ...others] = rows;
  const titles = first === undefined ? [] : cellsOf(first);
  const byName = titles.some(isWholeNumber) ? null : columnsNamedBy(titles, options);
  const isHeader = byName !== null || isAboveNumbers(titles, others);
  if (options.columns !== undefined) {
    const { key, isKeyOptional } = options;
    const given =
      columnsNamedBy(options.columns, isKeyOptional === true ? options : { key }) ??
      namedEdges(options.columns, options);
    return { ...given, isInFirstRow: isHeader };
  }
  const hasEnds = options.id === undefined && (options.from !== undefined || options.to !== undefined);
  if (byName !== null) return { ...(hasEnds ? namedEdges(titles, options) : byName), isInFirstRow: true };
  const commented = titlesIn(comments);
  const byComment = commented.length === width ? columnsNamedBy(commented, options) : null;
  if (byComment !== null) return { ...(hasEnds ? namedEdges(commented, options) : byComment), isInFirstRow: false };
  if (isHeader) return { ...namedEdges(titles, options), isInFirstRow: true };
  const published = publishedHeader(comments);
  const isDescribed = published !== null || options.from !== undefined || options.to !== undefined;
  if (!isDescribed) refuseOtherLists({ rows: all, comments, separator });
  const isJoined = width > 2 && rows.every((row) => /^[^\p{L}\p{N}"]+$/u.test(cellsOf(row)[1] ?? ''));
  const isTitled = isJoined || (width > 2 && wordAboveNumbers(titles, others));
  const samples = Array.from({ length: width }, (_, index) => rows.map((row) => cellsOf(row)[index] ?? ''));
  if (options.from !== undefined || options.to !== undefined) {
    if (wantsTitles(options)) throw new FormatError(`no column has that name; the first row is ${titles.join(', ')}`);
    const unnamed = unnamedColumns(samples).titles.map((title, index) => (index < 2 ? `column${index + 1}` : title));
    return { ...namedEdges(unnamed, options), isInFirstRow: false };
  }
  const areNames = !isSpace(separator) && width > 2 && !(samples[0] ?? []).some(isWholeNumber);
  // Weights and times may follow two names. Any two of several texts could be the ends of an edge.
  const isUnclear =
    areNames &&
    samples
      .slice(2)
      .flat()
      .some((cell) => !isMissing(cell) && numberIn(cell, true) === null && !isTime(cell));
  if (width < 2 || isUnclear || isTitled) throw new FormatError(question(titles, options), first?.line ?? null);
  const timeIndex = width > (published?.timeIndex ?? width) ? published?.timeIndex : null;
  return { ...unnamedColumns(samples, timeIndex), isInFirstRow: false };
}

/** What the user has to say about a table whose columns have no known names. */
function question(titles: readonly string[], { id, key, isKeyOptional }: FormatOptions): string {
  const shown = `The first row is ${titles.join(', ')}`;
  if (id !== undefined) return `there is no column ${id}. ${shown}`;
  if (isKeyOptional === true) return `no column has the name of a field. ${shown}: name all columns with --columns`;
  if (titles.length < 2)
    return 'each line has one value only, and an edge needs two: add --columns id if each is the name of an entity';
  if (key !== undefined) return `which column is ${key}? ${shown}: name it with --id, or all columns with --columns`;
  return `which columns are the ends of an edge? ${shown}: name them with --from and --to, or all with --columns; in a table of people, name the column of their handles with --id`;
}

/** Words above two columns of numbers are their names, whichever language they are in. */
function isAboveNumbers(titles: readonly string[], others: readonly Row[]): boolean {
  const areNumbers = others.length > 0 && others.every((row) => cellsOf(row).slice(0, 2).every(isWholeNumber));
  return areNumbers && titles.length > 1 && !titles.some((title) => isWholeNumber(title) || isSpreadsheetError(title));
}

/** Whether the first row names a column of numbers, so that it names the others too. */
function wordAboveNumbers(titles: readonly string[], others: readonly Row[]): boolean {
  if (others.length === 0 || titles.some((title) => numberIn(title) !== null || /^$|^\{/.test(title))) return false;
  return titles.some((_, index) => others.every((row) => numberIn(cellsOf(row)[index] ?? '') !== null));
}

/** In a table of names, a header cannot be distinguished from a row of data. So the user gets a hint about the first row. */
function doubtAbout(
  { splitting: { separator }, records: { columns, holds } }: Omit<TableForm, 'description'>,
  given: { readonly row: Row; readonly columns: readonly string[] | undefined },
): string {
  const { row } = given;
  const areNames = columns.every((column) => !('isNumber' in column) || !column.isNumber);
  const [from, to, ...others] = cellsOf(row);
  const mayBeTitles = areNames && !others.some((cell) => numberIn(cell) !== null);
  if (isSpace(separator) || !mayBeTitles || from === undefined || to === undefined) return '';
  const advice =
    given.columns === undefined ? `add --from ${JSON.stringify(from)} --to ${JSON.stringify(to)}` : 'remove the line';
  const kind = holds === 'edges' ? 'edge' : 'entity';
  return `; line ${row.line} counts as an ${kind}: if it names the columns, ${advice}`;
}

function withoutWeight(named: NamedColumns, published: PublishedHeader | null): NamedColumns {
  if (published?.isUnweighted !== true) return named;
  return { ...named, titles: named.titles.map((title) => (title === 'weight' ? '-' : title)) };
}

/** Refuses a file that joins two types, such as people with films: without `--edge`, its edges would become friendships. */
function refuseTypes(published: PublishedHeader | null, size: Row | undefined, titles: readonly string[]): void {
  const [rows, columns] = size === undefined ? [] : cellsOf(size);
  const [left, right] = groupsOfEnds(titles);
  const found =
    left !== right && right !== undefined
      ? `${left} with ${right}`
      : published?.joinsTypes === true || rows !== columns
        ? 'two kinds of things, which are numbered apart'
        : null;
  if (found !== null)
    throw new FormatError(`the file joins ${found}: name an association from one type to another with --edge`);
}

function describe(
  { splitting, records: { holds, columns }, header }: Omit<TableForm, 'description'>,
  published: PublishedHeader | null,
  above: readonly number[],
): string {
  const what = holds === 'edges' ? 'edges' : 'entities';
  const form = `${published === null ? '' : `${published.format}, `}${what} separated by ${splitting.arrow === null ? '' : 'arrows and '}${separatorNames[splitting.separator]}`;
  const used = columns.map(usedAs);
  const named = columns.map(({ title }, index) =>
    header === null || title === used[index] ? used[index] : `${used[index]} (${title})`,
  );
  const skipped = above.length === 0 ? '' : `; line${above.length > 1 ? 's' : ''} ${above.join(', ')} left out`;
  return `${form}; columns: ${named.join(', ')}${skipped}`;
}

function usedAs(column: TableColumn): string {
  if (column.role !== 'value') return column.role === 'left out' ? '(left out)' : column.role;
  const { name, kind, isDeclared, isTime, isLabel } = column.column.form;
  if (isTime === true) return isDeclared === true ? `time and ${name}` : 'time';
  return kind === 'dictionary' ? 'properties' : isLabel === true ? 'name' : name;
}

/** What the comments above published graphs say: those of KONECT, Network Repository, MatrixMarket and SNAP. */
interface PublishedHeader {
  readonly format: string;
  /** The first row holds the size of the matrix. */
  readonly hasSizeRow: boolean;
  /** All edges have the same weight. A column of weights, if there is one, is only a placeholder before the column of times. */
  readonly isUnweighted: boolean;
  /** The two ends of an edge are numbered separately: 1 on the left and 1 on the right are different entities. */
  readonly joinsTypes: boolean;
  /** The column of the times, if there are so many. */
  readonly timeIndex: number | null;
}

const matrixMarket = /^%%\s*MatrixMarket\s+(\S+)\s+(\S+)\s+(\S+)/i;
const konect = /^%\s*(sym|asym|bip)\b\s*(\w*)/i;

/** Null if the comments do not name a format. Throws FormatError for a format that cannot be imported, such as a dense matrix. */
function publishedHeader(comments: readonly string[]): PublishedHeader | null {
  for (const comment of comments) {
    const [, object, layout, field = ''] = matrixMarket.exec(comment) ?? [];
    if (object !== undefined) {
      if (object.toLowerCase() !== 'matrix' || layout?.toLowerCase() !== 'coordinate')
        throw new FormatError(
          `a MatrixMarket file must be a "matrix coordinate" to be a graph, not "${object} ${layout}"`,
        );
      const isUnweighted = field.toLowerCase() === 'pattern';
      return { format: 'MatrixMarket', hasSizeRow: true, isUnweighted, joinsTypes: false, timeIndex: null };
    }
    const [, shape, weights = ''] = konect.exec(comment) ?? [];
    if (shape === undefined) continue;
    if (weights.toLowerCase() === 'dynamic')
      throw new FormatError('this KONECT file says when edges come and go ("dynamic"), which an import cannot follow');
    return {
      format: 'KONECT',
      hasSizeRow: false,
      isUnweighted: weights.toLowerCase() === 'unweighted',
      joinsTypes: shape.toLowerCase() === 'bip',
      timeIndex: 3,
    };
  }
  return null;
}

/** The names of columns in the last comment, as SNAP writes them: `# FromNodeId	ToNodeId`. */
function titlesIn(comments: readonly string[]): readonly string[] {
  const last =
    comments
      .at(-1)
      ?.replace(/^[#%\s]+/, '')
      .trim() ?? '';
  return last.includes('\t') ? last.split(/\s*\t\s*/) : last.split(/[\s,;]+/);
}

export async function* readTable(
  lines: AsyncIterable<Lines>,
  form: TableForm,
  { keepsText }: FormatOptions,
): AsyncGenerator<readonly PlainRecord[]> {
  const { records, firstLine } = form;
  const { columns } = records;
  const recordOf = ({ line, text, cells, values: exact }: Row): PlainRecord =>
    orUnread({ line, text }, () => {
      if (cells instanceof FormatError) throw cells;
      if (cells.length > columns.length && cells.slice(columns.length).some((cell) => cell !== ''))
        throw new FormatError(`it has ${cells.length} values where ${columns.length} are expected`);
      return records.recordOf(exact ?? cells, keepsText ? { line, text } : { line });
    });
  const splitting = new RowSplitting(
    form.splitting,
    (text, line) => line < firstLine || (mayBeComment(text) && isCommentIn(form.splitting, columns.length, text)),
  );
  for await (const some of lines) yield splitting.rows(some).map(recordOf);
  yield splitting.end().map(recordOf);
}

/** The code of `-`. Letters and digits have higher ones, so that most lines need no closer look. */
const highestOfComments = 45;
/** Markdown has three of them above and below a table. */
const codeOfFence = '`'.charCodeAt(0);

function mayBeComment(text: string): boolean {
  const code = text.charCodeAt(0);
  return code <= highestOfComments || code === codeOfFence;
}

/** Whether the line is a comment. A complete row of a table is not, even if it begins with the name of a channel such as `#general`. */
function isCommentIn(splitting: Splitting, width: number, text: string): boolean {
  const { separator, table } = splitting;
  if (!isCommentOrFrame(text)) return false;
  const isRow = table ? beginsRecord(text, splitting) : !isSpace(separator) && text.split(separator).length === width;
  if (!isRow) return true;
  if (isFrame(text)) return table === undefined || separator === '|' || width === 1;
  // People comment edges out. Among entities, only the notes in a file of left-out lines are comments.
  return (table?.holds === 'nodes' && width > 1 ? /^# line \d+: / : /^\s*[#%]+\s/).test(text);
}
