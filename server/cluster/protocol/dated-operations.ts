/**
 * For mixed nodes of 0.4.0: such a leader would ignore `createdAt` in an operation. So the operation is sent inside
 * one of the kind `dated`, which that leader refuses.
 */
import * as is from '#consensus/collections/checks.ts';
import type { Command, CommandRequest, Operation } from '#server/graph/evaluation/command.ts';

// `validateCommand` checks the inner operation.
const isDated = is.variants('kind', { dated: { operation: is.recordOf<Operation>() } });

export function withDatedKinds(
  command: Command,
): Omit<Command, 'operations'> & { readonly operations: readonly object[] } {
  const operations = command.operations.map((operation) =>
    'createdAt' in operation ? { kind: 'dated', operation } : operation,
  );
  return { ...command, operations };
}

export function withoutDatedKinds(request: CommandRequest): CommandRequest {
  const { command } = request;
  if (!Array.isArray(command.operations) || !command.operations.some(isDated)) return request;
  const inner = (sent: unknown): Operation | null => (isDated(sent) ? sent.operation : null);
  return {
    ...request,
    command: { ...command, operations: command.operations.map((each: Operation) => inner(each) ?? each) },
  };
}
