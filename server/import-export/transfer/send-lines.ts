/** Sends operations for the lines of a file, and names the line that the cluster refuses. */
import { isTooHeavy, type CommitSize } from '#schema/commit-size.ts';
import { GraphError, type Client } from '#server/client/client.ts';
import type { SentRecord } from './import-records.ts';

/** The functions of an app have 100 ms for all entities of a commit, so they get smaller batches. */
export function operationsPerBatch({ functions }: Pick<BatchTarget, 'functions'>): number {
  return functions === 'called' ? 100 : 1_000;
}

/** A request body may have 4 MiB, and an entity 16 KiB. */
export const bytesPerBatch = 1024 * 1024;

const document = 'mutation Import($input: BatchInput!) { batch(input: $input) { ids commit { index replayed } } }';

export interface BatchTarget {
  /** Everything that was acknowledged before the lines are sent is in a commit up to this one. */
  readonly startIndex: number;
  /** What becomes of the functions of the app. Absent: it has none. */
  readonly functions?: 'called' | 'skipped';
  /** The lines are an export with the schema of the nodes, whose values are taken as they are. */
  readonly isCopy?: boolean;
  /** An operator imports an export, whose people may share an email address. */
  readonly allowsSharedEmails?: boolean;
}

/** Whether the app has functions: only then can a batch skip them. */
export async function askForBatchOptions(client: Client): Promise<Omit<BatchTarget, 'startIndex'>> {
  const { batch } = await client.query<{ batch: { inputFields: readonly { name: string }[] } }>(
    'query BatchOptions { batch: __type(name: "BatchInput") { inputFields { name } } }',
  );
  return batch.inputFields.some(({ name }) => name === 'skipFunctions') ? { functions: 'called' } : {};
}

export interface BatchAnswer {
  /** For each line, the id of the entity that it created. */
  readonly ids: readonly (string | null)[];
  readonly index: number;
  /** The batch took effect before this import began, and was not executed again. */
  readonly isOld: boolean;
}

/** An operation, with the record of the file that asks for it. */
export interface LineOperation {
  readonly record: SentRecord;
  readonly operation: object;
}

/** What all batches of an import have in common. */
export interface Sending<Target extends BatchTarget = BatchTarget> {
  readonly file: string;
  readonly target: Target;
  /**
   * What the batches have learnt of the size of commits. An export has none, and is never split for slow functions: only
   * its idempotency keys keep it from being imported twice, so each run must split it in the same way.
   */
  readonly size?: CommitSize | undefined;
  /** The title of the column with this property, if the file calls it differently. */
  readonly columnTitle?: ((property: string) => string | undefined) | undefined;
}

export interface LineBatch {
  readonly lines: readonly LineOperation[];
  /** Whether new entities may lack their required associations, and their triggers may fail. */
  readonly allowIncomplete: boolean;
}

interface KeyedBatch extends LineBatch {
  readonly idempotencyKey: string;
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

  constructor(error: GraphError, batch: KeyedBatch, { file, target, columnTitle }: Sending) {
    const { lines } = batch;
    const { code, field, operation = -1 } = error;
    const stated = error.errors[0]?.extensions['problem'];
    const column = field === undefined ? undefined : columnTitle?.(field);
    const problem = withColumn(typeof stated === 'string' ? stated : error.message, column);
    // Most refusals name the operation. Without one, any of several may be meant.
    const refused = lines[lines.length === 1 ? 0 : operation];
    const message = `${file}, ${locationOf(refused ? [refused] : lines)}: ${problem}${adviceOn(error, batch)}`;
    super([{ message, extensions: { code } }]);
    this.record = refused?.record;
    this.problem = problem;
    this.isHeavy = isTooHeavy(error) && (code !== 'FUNCTION_FAILED' || target.functions !== 'skipped');
    this.isOfLines = this.isHeavy || refusalsOfLines.has(code);
    this.isCertain = this.isOfLines || code === 'REFUSED' || code === 'FUNCTION_FAILED' || code === 'FORBIDDEN';
  }
}

/** `column`: the title that the file has for the property, if it is another one. */
export function withColumn(problem: string, column: string | undefined): string {
  return column === undefined ? problem : `${problem} (column ${JSON.stringify(column)})`;
}

/** Sends lines in one commit. Throws BatchRefused. */
export async function sendLines(client: Client, batch: KeyedBatch, sending: Sending): Promise<BatchAnswer> {
  const { lines, idempotencyKey, allowIncomplete } = batch;
  const { startIndex, functions, isCopy, allowsSharedEmails } = sending.target;
  const input = {
    operations: lines.map(({ operation }) => operation),
    idempotencyKey,
    allowIncomplete,
    mergeAssociations: true,
    ...(functions === 'skipped' && { skipFunctions: true }),
    ...(isCopy && { asStored: true }),
    ...(allowsSharedEmails && { allowSharedEmails: true }),
  };
  try {
    const { ids, commit } = (
      await client.mutate<{ batch: { ids: (string | null)[]; commit: { index: string; replayed: boolean } } }>(
        document,
        { input },
      )
    ).batch;
    const index = Number(commit.index);
    // A batch is also replayed if this import sent it twice, because the first answer was lost. Its commit is then after `startIndex`.
    return { ids, index, isOld: commit.replayed && index <= startIndex };
  } catch (error) {
    throw error instanceof GraphError ? new BatchRefused(error, batch, sending) : error;
  }
}

function adviceOn(
  { code, reason }: GraphError,
  { advice = '--skip-errors goes on without such lines', adviceOnConflict = advice }: KeyedBatch,
): string {
  if (!refusalsOfLines.has(code)) return '';
  // A chain that is too long has a reason, and would be as long in an empty cluster.
  return `; ${code === 'CONFLICT' && reason === undefined ? adviceOnConflict : advice}`;
}

function locationOf(lines: readonly LineOperation[]): string {
  const numbers = lines.map(({ record }) => record.line);
  const [first, last] = [Math.min(...numbers), Math.max(...numbers)];
  return first === last ? `line ${first}` : `lines ${first} to ${last}`;
}
