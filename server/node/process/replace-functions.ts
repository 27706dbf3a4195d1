/** `up` gives a node other functions over the channel between their processes. No port leads to this. */
import type { ChildProcess } from 'node:child_process';
import { on } from 'node:events';
import type { FunctionsCode } from '#server/functions/messages.ts';

/** The errors of the code, and none if the node uses it. Null: the node does not serve, and needs a restart instead. */
export type CodeErrors = readonly string[] | null;

/** Longer than a node gives the file to load. */
const answerMsMax = 30_000;

export async function askToReplace(node: ChildProcess, functionsCode: FunctionsCode): Promise<CodeErrors> {
  if (!node.connected) return null;
  // The callback takes the error if the node is gone.
  node.send({ functionsCode }, () => undefined);
  const messages = on(node, 'message', { close: ['disconnect'], signal: AbortSignal.timeout(answerMsMax) });
  try {
    for await (const [message] of messages) {
      const { codeErrors } = (message ?? {}) as { readonly codeErrors?: CodeErrors };
      if (codeErrors !== undefined) return codeErrors;
    }
  } catch {
    // The time is over.
  }
  return null;
}

/** `replace` returns undefined if this node cannot take other functions now. */
export function answerReplacements(replace: (code: FunctionsCode) => Promise<void> | undefined): void {
  const answer = (codeErrors: CodeErrors): void =>
    void process.send?.({ codeErrors }, undefined, undefined, () => undefined);
  process.on('message', (message: { readonly functionsCode?: FunctionsCode } | null) => {
    if (message?.functionsCode === undefined) return;
    const replaced = replace(message.functionsCode);
    if (replaced === undefined) return answer(null);
    replaced.then(
      () => answer([]),
      (error: unknown) => answer((error instanceof Error ? error.message : String(error)).split('\n')),
    );
  });
}
