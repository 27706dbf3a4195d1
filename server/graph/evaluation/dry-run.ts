import { CheckProgress } from '../deletion/check-progress.ts';
import type { DeletionScope } from '../deletion/doomed.ts';
import { RemainingGraph } from '../deletion/remaining-graph.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '../identifiers.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import { CommandAuthorization } from './authorization.ts';
import type { Command } from './command.ts';
import type { Decisions } from './decision.ts';
import { evaluateOperation } from './evaluate.ts';
import { GraphDraft, type DraftOptions } from './graph-draft.ts';
import { keysOfCommand } from './keys-of-command.ts';
import { withoutNoOpChanges } from './no-op-changes.ts';
import { Refusal } from './refusal.ts';

/** No log gets this long, so the ids of this entry name no entity. */
const index = (2 ** 40) as LogIndex;

export interface DryRun {
  /** With the changes, as far as they could be made. */
  readonly draft: GraphDraft;
  readonly results: readonly OperationResult[];
  /** What the rules have decided. Null if no rules bind the command. */
  readonly authorization: CommandAuthorization | null;
  readonly decisions: Decisions;
  /** What the client would get. Null: the rules allow the command. */
  readonly refusal: Refusal | null;
}

/**
 * Authorizes a command as the leader does, without committing it. It goes on after a refusal, so that the remaining
 * rights are decided too. Throws KeysMissing.
 */
export function dryRun(command: Command, options: Omit<DraftOptions, 'index'>): DryRun {
  return dryRunOn({ draft: new GraphDraft({ ...options, index }), progress: new CheckProgress() }, command);
}

/** The same on a draft without effects, which must be dropped afterwards. */
export function dryRunOn(scope: DeletionScope, given: Command): DryRun {
  const { declarations, view } = scope.draft;
  scope.draft.need(keysOfCommand(given, declarations, view));
  const command = { ...given, operations: withoutNoOpChanges(given, new RemainingGraph(scope)) };
  const decisions: Decisions = new Map();
  const rules = command.actor === undefined ? undefined : declarations.rules;
  const authorization = rules ? new CommandAuthorization({ ...scope, decisions }, rules, command) : null;
  const results: OperationResult[] = [];
  let ids = 0;
  const nextId = (): EntityId => (index * idsPerEntryMax + ids++) as EntityId;
  const context = { ...scope, results, key: '', nextId, alone: false, isDryRun: true } as const;
  const before = refusalOf(() => authorization?.authorizeBefore());
  const after = refusalOf(() => {
    for (const operation of command.operations) {
      const hidden = authorization?.hiddenFrom(operation) ?? new Set();
      results.push(evaluateOperation(operation, { ...context, hidden }));
    }
    authorization?.authorizeAfter(results);
  });
  return { draft: scope.draft, results, authorization, decisions, refusal: before ?? after };
}

export function refusalOf(step: () => void): Refusal | null {
  try {
    step();
    return null;
  } catch (error) {
    if (error instanceof Refusal) return error;
    throw error;
  }
}
