/** `up` gives a node other functions over the channel between their processes. No port leads to this. */
import type { ChildProcess } from 'node:child_process';
import { callsOver } from '#server/scheduling/process-calls.ts';
import type { FunctionsCode } from '#server/functions/messages.ts';

/** The errors of the code, and none if the node uses it. Null: the node does not serve, and needs a restart instead. */
export type CodeErrors = readonly string[] | null;

export type ReplaceFunctions = (code: FunctionsCode) => Promise<CodeErrors>;

/** Longer than a node gives the file to load. */
const answerMsMax = 30_000;

export function replacementsAt(node: ChildProcess): ReplaceFunctions {
  const calls = callsOver<{ replace: ReplaceFunctions }>(node, {});
  node.once('disconnect', () => calls.$close());
  return (code) => {
    const timer = setTimeout(() => calls.$rejectPendingCalls(), answerMsMax);
    return calls
      .replace(code)
      .catch(() => null)
      .finally(() => clearTimeout(timer));
  };
}

/** `replace` returns undefined if this node cannot take other functions now. */
export function answerReplacements(replace: (code: FunctionsCode) => Promise<void> | undefined): void {
  const errorsIn = (error: unknown) => (error instanceof Error ? error.message : String(error)).split('\n');
  callsOver<object, { replace: ReplaceFunctions }>(process, {
    replace: async (code) => replace(code)?.then(() => [], errorsIn) ?? null,
  });
}
