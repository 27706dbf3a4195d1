/** Tells why a client may or may not create an entity, or add or remove an association. The verdicts are those of a dry run. */
import { waitFor, type Waiting } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import type { Entity } from '#server/graph/entity.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { Command, EntityReference } from '#server/graph/evaluation/command.ts';
import type { Decision, NeededRight } from '#server/graph/evaluation/decision.ts';
import { dryRun, type DryRun } from '#server/graph/evaluation/dry-run.ts';
import { explained, noRule, type Clause } from '#server/graph/rules/access-rules.ts';
import { inParts } from '#server/graph/rules/read-rights.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { ClauseExplainer, type ExplainedClause } from './explain-clause.ts';
import type { ExplainedRight, Verdict } from './explained-right.ts';
import { LoadingView } from './loading-view.ts';

/** Explain clauses on the graph before the change, and on that after it. */
type Explainers = Readonly<Record<'before' | 'after', ClauseExplainer>>;

/** `before`: explains clauses for the actor of the command. Throws GraphError if something else than a rule refuses it. */
export function* explainChange(
  { unfiltered, inForce: declarations }: OperationContext,
  command: Command,
  before: ClauseExplainer,
): Waiting<Verdict & Pick<ExplainedRight, 'needs'>> {
  const view = new LoadingView(unfiltered);
  const run = yield* waitFor(view.complete(() => dryRun(command, { view, declarations, now: Date.now() })));
  const { draft, authorization, decisions, refusal } = run;
  const isHidden = refusal?.code === 'NOT_FOUND' && Boolean(authorization?.hidden.size);
  if (refusal !== null && refusal.code !== 'FORBIDDEN' && !isHidden)
    throw new GraphError(refusal.code, refusal.message);
  if (authorization === null) return { isAllowed: true, reason: 'The schema has no rules.', rules: [] };
  const after = new (class extends ClauseExplainer {
    override nameOf(entity: Entity): string {
      return draft.isNew(entity.id) ? `the new ${entityTypeName(declarations, entity.type)}` : super.nameOf(entity);
    }
  })(view.readerOf(draft), declarations, authorization.conditions, { subject: command.actor ?? null });
  // Several operations may need the same right.
  const needs = new Map<string, ExplainedRight>();
  for (const [needed, decision] of decisions) {
    // The right to read is only worth a line if the change fails without it.
    if (needed.right === 'read' && (decision === 'allowed' || refusal === null)) continue;
    const ends = yield* waitFor(view.complete(() => endsOf(needed, run)));
    const right = ends && (yield* explainNeeded(needed, { decision, ends }, { before, after }));
    if (right && needs.get(right.what)?.isAllowed !== false) needs.set(right.what, right);
  }
  const reason = refusal
    ? `The mutation fails with ${refusal.code}: ${refusal.messageForSubjects}.`
    : 'The client has every right that this needs.';
  return { isAllowed: refusal === null, reason, rules: [], needs: [...needs.values()] };
}

/** For the right to an entity, both are that entity. */
type Ends = Readonly<Record<'from' | 'to', Entity>>;

/** The two ends of the association that the right is about. Null if one of them does not exist. */
function endsOf(needed: NeededRight, { draft, results }: DryRun): Ends | null {
  const entityOf = (reference: EntityReference): Entity | null => {
    const id = typeof reference === 'number' ? reference : results[reference.created]?.id;
    return id ? draft.entity(id) : null;
  };
  const [from, to] = [entityOf(needed.from), entityOf(needed.to ?? needed.from)];
  return from && to && { from, to };
}

function* explainNeeded(
  needed: NeededRight,
  { decision, ends }: { readonly decision: Decision; readonly ends: Ends },
  explainers: Explainers,
): Waiting<ExplainedRight> {
  const { right, rule, field, later } = needed;
  const rules = yield* needed.to === undefined
    ? explainers[later ? 'after' : 'before'].ofRule(rule, ends.from)
    : clausesOfAssociation(needed, ends, explainers);
  return {
    right,
    ...(right === 'write' && field !== undefined && { property: field }),
    what: whatOf(needed, ends, explainers.after),
    isAllowed: decision === 'allowed',
    reason: reasonOf(needed, decision, rules, explainers.before),
    rules,
  };
}

function whatOf({ right, field, to, later }: NeededRight, ends: Ends, names: ClauseExplainer): string {
  const name = names.nameOf(ends.from);
  if (to !== undefined) return `${right} the ${field} from ${name} to ${names.nameOf(ends.to)}`;
  if (field !== undefined) return `${right} the ${field} of ${name}`;
  return `${right} ${name}${right === 'update' && later ? ' afterwards' : ''}`;
}

function reasonOf(
  { rule }: NeededRight,
  decision: Decision,
  clauses: readonly ExplainedClause[],
  explainer: ClauseExplainer,
): string {
  if (decision === 'unfounded')
    return 'The rule allows it only once the change is made, and a change cannot give the right to make it.';
  const holding = clauses.filter(({ holds }) => holds);
  if (decision === 'allowed') return holding.length > 0 ? 'A grant holds.' : 'It needs no grant of its own.';
  if (holding.some(({ isDenial }) => isDenial)) return 'A denial holds.';
  if (holding.length > 0 || rule.grants === null) return explainer.changesNothing;
  if (rule.grants.length > 0) return 'No grant holds.';
  return `No rule grants it, so only operators may${rule.missing === undefined ? '' : explained(rule)}.`;
}

/** Each clause is explained at both ends, and on the graph on which it was decided. */
function* clausesOfAssociation(
  { rule, later = noRule }: NeededRight,
  ends: Ends,
  { before, after }: Explainers,
): Waiting<ExplainedClause[]> {
  const clauses: ExplainedClause[] = [];
  for (const clause of [...(rule.grants ?? rule.openedBy ?? []), ...rule.denials]) {
    const explainer = later.grants?.includes(clause) || later.denials.includes(clause) ? after : before;
    const [from] = yield* explainer.ofRule(alone(inParts(clause).from), ends.from);
    const [to] = yield* explainer.ofRule(alone(inParts(clause).to), ends.to);
    assert(from !== undefined && to !== undefined, 'a stated clause is explained');
    const atTarget = to.details.filter((line) => !from.details.includes(line));
    clauses.push({
      ...from,
      isDenial: rule.denials.includes(clause),
      holds: from.holds && to.holds,
      details: [...from.details, ...atTarget.map((line) => line.replace(/^the entity /, 'the target '))],
    });
  }
  return clauses;
}

const alone = (clause: Clause) => ({ grants: [clause], denials: [] });
