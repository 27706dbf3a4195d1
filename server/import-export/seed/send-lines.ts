/** Sends operations for the lines of a file, and names the line that the cluster refuses. */
import { CommitSize, isTooHeavy } from '#schema/commit-size.ts';
import { GraphError, type Client } from '#server/client/client.ts';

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
  readonly refused: number;
}

/**
 * The cluster also reports a batch as replayed if this import sent it twice because the first answer was lost. The commit index tells the
 * two cases apart: a batch from before this import has an index up to `startIndex`.
 */
async function sendBatch(
  client: Client,
  input: { readonly operations: readonly object[]; readonly idempotencyKey: string; readonly allowIncomplete: boolean },
  { startIndex, functions, isCopy, allowsSharedEmails }: BatchTarget,
): Promise<BatchAnswer> {
  const options = {
    mergeAssociations: true,
    ...(functions === 'skipped' && { skipFunctions: true }),
    ...(isCopy && { asStored: true }),
    ...(allowsSharedEmails && { allowSharedEmails: true }),
  };
  const { batch } = await client.mutate<{
    batch: { ids: (string | null)[]; commit: { index: string; replayed: boolean } };
  }>(document, { input: { ...input, ...options } });
  const { ids, commit } = batch;
  const index = Number(commit.index);
  return { ids, index, isOld: commit.replayed && index <= startIndex, refused: 0 };
}

/** An operation, with the line of the file that asks for it. */
export interface LineOperation {
  readonly line: number;
  readonly text?: string | undefined;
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
  /** Called for each line that the cluster refuses, and the others are sent without it. Null: the refusal is thrown. */
  readonly onRefused: ((line: LineOperation, cause: string) => void) | null;
}

export interface LineBatch {
  readonly lines: readonly LineOperation[];
  /** The idempotency key of these lines. */
  readonly keyOf: (lines: readonly LineOperation[]) => string;
  /** Whether a taken key is thrown, and not a refusal of its line, because the caller uses the entity that has it. */
  readonly throwsConflicts?: boolean;
  /** Whether each new entity comes with the associations that its type requires. Such a batch is not split. */
  readonly isComplete?: boolean;
  /** Whether the lines take effect all or none. Instead of leaving one out, `sendLines` then throws BatchRefused. */
  readonly isAtomic?: boolean;
  /** Called for each part that has taken effect, also if a later one fails. */
  readonly onCommitted?: (lines: readonly LineOperation[], ids: BatchAnswer['ids']) => void;
  /** What the user can do after a refusal. */
  readonly advice?: string;
  /** The same if a key is taken already. */
  readonly adviceOnConflict?: string;
}

export class BatchRefused extends GraphError {
  /** The line that was refused. Undefined if the cluster has not named it. */
  readonly line: LineOperation | undefined;

  constructor({ code }: GraphError, message: string, line: LineOperation | undefined) {
    super([{ message, extensions: { code } }]);
    this.line = line;
  }
}

/** A batch that must stay whole was too heavy for a commit, and has had no effect. Its sender may make smaller ones. */
export class BatchTooHeavy extends BatchRefused {}

/** Error codes that concern a single line. After other errors, such as FORBIDDEN, the next line would fail too. */
const refusalsOfLines: ReadonlySet<string> = new Set(['BAD_INPUT', 'CONFLICT', 'NOT_FOUND', 'TOO_LARGE']);

/**
 * Sends a batch, in several commits if need be, and names the line that the cluster refuses. The answer has an id for
 * each line, also for those left out.
 */
export async function sendLines(client: Client, batch: LineBatch, sending: Sending): Promise<BatchAnswer> {
  if (batch.isAtomic === true || batch.isComplete === true) return sendPart(client, batch, sending);
  const answers: BatchAnswer[] = [];
  await (sending.size ?? new CommitSize()).inParts(batch.lines, (lines) =>
    fits(lines, async () => void answers.push(await sendPart(client, { ...batch, lines }, sending))),
  );
  return joined(answers);
}

/** Sends some items. Resolves to false if they are several, and too heavy for one commit. */
export async function fits(items: readonly unknown[], send: () => Promise<void>): Promise<boolean> {
  try {
    await send();
    return true;
  } catch (error) {
    if (error instanceof BatchTooHeavy && items.length > 1) return false;
    throw error;
  }
}

async function sendPart(client: Client, batch: LineBatch, sending: Sending): Promise<BatchAnswer> {
  const { lines, keyOf } = batch;
  const { file, target, onRefused } = sending;
  try {
    const operations = lines.map(({ operation }) => operation);
    const allowIncomplete = batch.isComplete !== true;
    const answer = await sendBatch(client, { operations, idempotencyKey: keyOf(lines), allowIncomplete }, target);
    batch.onCommitted?.(lines, answer.ids);
    return answer;
  } catch (error) {
    if (!(error instanceof GraphError)) throw error;
    if (error.code === 'CONFLICT' && batch.throwsConflicts === true) throw error;
    const { operation, problem } = refusedOperation(error);
    const column = error.field === undefined ? undefined : sending.columnTitle?.(error.field);
    const cause = column === undefined ? problem : `${problem} (column ${JSON.stringify(column)})`;
    const refused = lines[lines.length === 1 ? 0 : (operation ?? -1)];
    const message = `${file}, ${locationOf(lines, refused)}: ${cause}${adviceOn(error, batch)}`;
    const isHeavy = isTooHeavy(error) && (error.code !== 'FUNCTION_FAILED' || target.functions !== 'skipped');
    if (isHeavy && lines.length > 1)
      throw new BatchTooHeavy(error, batch.isAtomic === true ? cause : message, undefined);
    if (onRefused === null || !(isHeavy || refusalsOfLines.has(error.code)))
      throw new GraphError([{ message, extensions: { code: error.code } }]);
    if (batch.isAtomic === true) throw new BatchRefused(error, cause, refused);
    if (refused !== undefined) onRefused(refused, cause);
    const middle = refused === undefined ? lines.length >> 1 : lines.indexOf(refused);
    return joined([
      await sendLines(client, { ...batch, lines: lines.slice(0, middle) }, sending),
      ...(refused === undefined ? [] : [{ ids: [null], index: 0, isOld: true, refused: 1 }]),
      await sendLines(client, { ...batch, lines: lines.slice(refused === undefined ? middle : middle + 1) }, sending),
    ]);
  }
}

function joined(answers: readonly BatchAnswer[]): BatchAnswer {
  return {
    ids: answers.flatMap(({ ids }) => ids),
    index: Math.max(0, ...answers.map(({ index }) => index)),
    isOld: answers.every(({ isOld }) => isOld),
    refused: answers.reduce((sum, { refused }) => sum + refused, 0),
  };
}

function adviceOn(
  { code, reason }: GraphError,
  { advice = '--skip-errors goes on without such lines', adviceOnConflict = advice }: LineBatch,
): string {
  if (!refusalsOfLines.has(code)) return '';
  // A chain that is too long has a reason, and would be as long in an empty cluster.
  return `; ${code === 'CONFLICT' && reason === undefined ? adviceOnConflict : advice}`;
}

/** Most refusals name the operation. Without one, any of several may be meant. */
function refusedOperation({ errors, message, operation }: GraphError): {
  readonly operation: number | undefined;
  readonly problem: string;
} {
  const problem = errors[0]?.extensions['problem'];
  return { operation, problem: typeof problem === 'string' ? problem : message };
}

function locationOf(lines: readonly LineOperation[], refused: LineOperation | undefined): string {
  if (refused !== undefined) return `line ${refused.line}`;
  if (lines[0]?.line === lines.at(-1)?.line) return `line ${lines[0]?.line}`;
  return `lines ${lines[0]?.line} to ${lines.at(-1)?.line}`;
}
