/** Small apps with functions, each in a temporary folder and in the process of the test. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { TimeLimit } from '#server/functions/time-limit.ts';
import type { Graph, StartOptions } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

export interface App {
  readonly graph: Graph;
  /** Its log so far. */
  readonly lines: readonly string[];
  readonly folder: string;
}

export function newFolder(): string {
  const folder = testFolder();
  return folder;
}

/** `functions`: the text of `instaface.functions.ts`, or files by their names. */
export async function appWith(
  schema: string,
  functions: string | Readonly<Record<string, string>>,
  options: StartOptions = { memory: true },
): Promise<App> {
  const folder = newFolder();
  const files = typeof functions === 'string' ? { 'instaface.functions.ts': functions } : functions;
  for (const [name, text] of Object.entries({ 'instaface.graphql': schema, ...files }))
    writeFileSync(join(folder, name), text);
  const lines: string[] = [];
  const graph = await startPatiently({
    schema: join(folder, 'instaface.graphql'),
    log: (line) => lines.push(line),
    ...options,
  });
  onTestFinished(() => graph.stop());
  return { graph, lines, folder };
}

export async function change<Data>(graph: Pick<Graph, 'mutate'>, text: string, variables = {}): Promise<Data> {
  return (await graph.mutate(`mutation ${text}`, variables)) as Data;
}

/** The code of the error, or `done`. */
export async function codeOf(act: Promise<unknown>): Promise<unknown> {
  return act.then(
    () => 'done',
    (error: { readonly code?: unknown }) => error.code,
  );
}

// oxlint-disable-next-line typescript/unbound-method -- It is called with its object.
const { untilMs } = TimeLimit.prototype;

/** Until the test ends, functions get their CPU time, however long they wait for a processor. They get no more than that. */
export function countOnlyProcessorTime(): void {
  TimeLimit.prototype.untilMs = function (this: TimeLimit) {
    return untilMs.call(this) ?? (this.wasStarved ? performance.now() + 10 : null);
  };
  onTestFinished(() => void (TimeLimit.prototype.untilMs = untilMs));
}

/** Sets the time that the functions of one command have, until the test ends. The default is for tests that are not about time. */
export function setFunctionTimeLimit(ms = 20_000): void {
  TimeLimit.prototype.untilMs = function (this: TimeLimit) {
    return performance.now() < this.beganMs + ms ? this.beganMs + ms : null;
  };
  onTestFinished(() => void (TimeLimit.prototype.untilMs = untilMs));
}
