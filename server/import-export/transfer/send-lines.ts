/** Sends operations for the lines of a file, and names the line that the cluster refuses. */
import { isTooHeavy } from '#schema/commit-size.ts';
import type { BatchInput } from '#schema/generated/server.ts';
import { GraphError, type Client } from '#server/client/client.ts';
import type { GraphImport } from './import-batches.ts';
import type { SentRecord } from './import-records.ts';

const document = 'mutation Import($input: BatchInput!) { batch(input: $input) { ids commit { index replayed } } }';

/** An operation, with the record of the file that asks for it. */
export interface LineOperation {
  readonly record: SentRecord;
  readonly operation: object;
  /** The id of the existing entity that it updates. */
  readonly updated?: string | undefined;
}

export interface LineBatch {
  readonly lines: readonly LineOperation[];
  /** The other fields of the batch. Only an app with functions has `skipFunctions`. */
  readonly input: Omit<BatchInput, 'operations'> & { readonly skipFunctions?: boolean };
  /** The title of the column with this property, if the file calls it differently. */
  readonly columnTitle?: (property: string) => string | undefined;
  /** What the user can do after a refusal. */
  readonly advice?: string;
  /** The same if a key is taken already. */
  readonly adviceOnConflict?: string;
}

/** Error codes that concern a single line. After other errors, such as FORBIDDEN, the next line would fail too. */
const refusalsOfLines: ReadonlySet<string> = new Set(['BAD_INPUT', 'CONFLICT', 'NOT_FOUND', 'TOO_LARGE']);

/** The cluster has not taken a batch. The message names file and line. */
export class BatchRefused extends GraphError {
  /** The record that was refused. Undefined if the cluster has not named it. */
  readonly record: SentRecord | undefined;
  /** The cause alone. */
  readonly problem: string;
  /** Smaller batches may succeed. */
  readonly isHeavy: boolean;
  /** The rest of the file may succeed without the lines that are to blame. */
  readonly isOfLines: boolean;
  /** The batch has surely had no effect. */
  readonly isCertain: boolean;

  constructor(error: GraphError, batch: LineBatch, file: string) {
    const { lines, input, columnTitle } = batch;
    const { code, field, operation = -1 } = error;
    const stated = error.errors[0]?.extensions['problem'];
    const column = field === undefined ? undefined : columnTitle?.(field);
    const problem = withColumn(typeof stated === 'string' ? stated : error.message, column);
    // Most refusals name the operation. Without one, any of several may be meant.
    const refused = lines[lines.length === 1 ? 0 : operation];
    const message = `${file}, ${lineRange(refused ? [refused.record.line] : lines.map(({ record }) => record.line))}: ${problem}${adviceOn(error, batch)}`;
    super([{ message, extensions: { code } }]);
    this.record = refused?.record;
    this.problem = problem;
    this.isHeavy = isTooHeavy(error) && (code !== 'FUNCTION_FAILED' || !input.skipFunctions);
    this.isOfLines = this.isHeavy || refusalsOfLines.has(code);
    this.isCertain = this.isOfLines || code === 'REFUSED' || code === 'FUNCTION_FAILED' || code === 'FORBIDDEN';
  }
}

/** `column`: the title that the file has for the property, if it is another one. */
export function withColumn(problem: string, column: string | undefined): string {
  return column === undefined ? problem : `${problem} (column ${JSON.stringify(column)})`;
}

/** Sends lines in one commit. `ids`: for each line, the entity that it has created. Throws BatchRefused. */
export async function sendLines(client: Client, batch: LineBatch, { options, target }: GraphImport) {
  const { lines } = batch;
  const input = { operations: lines.map(({ operation }) => operation), mergeAssociations: true, ...batch.input };
  try {
    type Answer = { batch: { ids: (string | null)[]; commit: { index: string; replayed: boolean } } };
    const { ids, commit } = (await client.mutate<Answer>(document, { input })).batch;
    const index = Number(commit.index);
    // A batch is also replayed if this import sent it twice, because the first answer was lost. Its commit is then after `startIndex`.
    return { ids, index, isOld: commit.replayed && index <= target.startIndex };
  } catch (error) {
    throw error instanceof GraphError ? new BatchRefused(error, batch, options.file) : error;
  }
}

function adviceOn(
  { code, reason }: GraphError,
  { advice = '--skip-errors goes on without such lines', adviceOnConflict = advice }: LineBatch,
): string {
  if (!refusalsOfLines.has(code)) return '';
  // A chain that is too long has a reason, and would be as long in an empty cluster.
  return `; ${code === 'CONFLICT' && reason === undefined ? adviceOnConflict : advice}`;
}

export function lineRange(numbers: readonly number[], several = 'lines'): string {
  const [first, last] = [Math.min(...numbers), Math.max(...numbers)];
  return first === last ? `line ${first}` : `${several} ${first} to ${last}`;
}
