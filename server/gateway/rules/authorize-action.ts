import type { NodeService } from '#server/cluster/node-service.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { isOpen } from '#server/graph/rules/access-rules.ts';
import { refusalOfAction, ruleOfAction } from '#server/graph/rules/actions.ts';
import type { CallReads } from '../context/call-reads.ts';
import { readAtOneIndex } from '../context/read-at-one-index.ts';
import { RulesInForce } from '../context/rules-in-force.ts';
import type { Actor } from './actors.ts';
import { ReadAuthorizer } from './read-authorizer.ts';

/**
 * For actions that the leader does not evaluate. Rejects with FORBIDDEN unless the rules allow the client this one. It reads the latest commit, so
 * that a ban also holds at a node that is behind. `actor` undefined: no rules bind the client.
 */
export async function authorizeAction(
  { service, declarations }: { readonly service: NodeService; readonly declarations: Declarations },
  actor: Actor | undefined,
  action: string,
  reads?: CallReads,
): Promise<void> {
  if (actor === undefined || declarations.rules === undefined) return;
  const rule = ruleOfAction(declarations.rules, action);
  if (isOpen(rule)) return;
  const inForce = new RulesInForce({ service, declarations, onChange: () => undefined });
  const failure = inForce.isKnown() ? null : await inForce.load();
  if (failure !== null) throw failure;
  const session = await service.openRead({ consistency: 'LINEARIZABLE', atLeast: 0 as LogIndex });
  const conditions = await readAtOneIndex(
    session,
    (reader) => new ReadAuthorizer({ reader, declarations, actor, history: service }).conditions(),
    reads,
  );
  if (!conditions.allowsSomewhere(inForce.of(rule))) throw new GraphError('FORBIDDEN', refusalOfAction(action, rule));
}
