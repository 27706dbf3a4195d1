/**
 * A rule follows a repeated step only `repetitionsMax` times. So a command must not make a longer chain of such an
 * association, or a cycle. Chains that were stored before the rule may be longer, and can always be cut or moved up.
 */
import { declaredInverse, type AssociationDeclaration, type Declarations } from '../declarations.ts';
import type { DeletionScope } from '../deletion/doomed.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import { repetitionsMax } from '../rules/repeated-steps.ts';
import { associationName } from '../schema-names.ts';
import type { Budget, CheckedGraph } from './checked-graph.ts';
import type { EdgeName } from './graph-overlay.ts';
import { Refusal } from './refusal.ts';
import { formerGraphForRules, graphForRules } from './rule-check.ts';

const readsMax = 100_000;

/** Both directions of an association that a rule repeats. If only one is single, it is `up`. */
interface Hierarchy {
  readonly up: AssociationDeclaration;
  readonly down: AssociationDeclaration;
  /** The direction that the rule names. */
  readonly name: string;
}

const hierarchiesOf = oncePer((declarations: Declarations): readonly Hierarchy[] => {
  const byType = new Map<AssociationType, Hierarchy>();
  for (const type of declarations.rules?.repeated ?? []) {
    const forth = declarations.associations.get(type);
    const back = forth && declaredInverse(declarations, forth);
    if (!forth || !back || byType.has(back.type)) continue;
    const [up, down] = back.single && !forth.single ? [back, forth] : [forth, back];
    byType.set(type, { up, down, name: associationName(up.field === undefined ? forth : up) });
  }
  return [...byType.values()];
});

/** Checks the associations that the draft adds. Throws Refusal and KeysMissing. */
export function refuseLongChains(scope: DeletionScope): void {
  const { draft } = scope;
  for (const hierarchy of hierarchiesOf(draft.declarations)) {
    const added = draft.effects.flatMap((effect) =>
      effect.kind === 'association-put' && effect.created && effect.association.type === hierarchy.up.type
        ? effect.association
        : [],
    );
    if (added.length > 0) refuseAmong(added, hierarchy, scope);
  }
}

/**
 * Runs a check of rights in the draft. Rights fail closed beyond the bound, so it may refuse only because of a chain
 * that the draft adds. The client then gets the error about that chain.
 */
export function blamingLongChains(scope: DeletionScope, authorize: () => void): void {
  try {
    authorize();
  } catch (error) {
    if (error instanceof Refusal) refuseLongChains(scope);
    throw error;
  }
}

function refuseAmong(added: readonly EdgeName[], { up, down, name }: Hierarchy, scope: DeletionScope): void {
  const budget: Budget = {
    readsMax,
    exceeded: (need) =>
      new Refusal('LIMIT_EXCEEDED', `measuring the chains of ${name} needs ${need}: move smaller parts`),
  };
  const [after, before] = [graphForRules(scope, budget), formerGraphForRules(scope, budget)];
  const [above, below, formerly] = [new Chains(after, up), new Chains(after, down), new Chains(before, up)];
  const tooLong = added.filter(({ from, to }) => {
    const depth = 1 + above.longest(to, repetitionsMax);
    if (depth > repetitionsMax) return true;
    // An entity that gets no deeper lengthens no chain. So what lies below it is not read, and may be too long already.
    if (!scope.draft.view.hasCreated(from) && formerly.longest(from, depth) === depth) return false;
    before.needAll();
    const room = repetitionsMax - depth;
    return below.longest(from, room + 1) > room;
  });
  const closing = tooLong.find(({ from, to }) => above.leads(to, from));
  const beyondBound = tooLong.find(({ to }) => above.longest(to, repetitionsMax) === repetitionsMax);
  after.needAll();
  const cause = closing ?? beyondBound ?? tooLong.at(-1);
  if (cause === undefined) return;
  const [reason, result] = closing
    ? ['CYCLE', 'lead in a cycle']
    : ['CHAIN_TOO_LONG', `make a chain of more than ${repetitionsMax} steps`];
  throw new Refusal('CONFLICT', `${name} would ${result}, which the rule that repeats it cannot follow`)
    .about({ field: name, reason })
    .of(cause.from);
}

/** Follows one direction of an association. It goes on past a list that is not known, so that all are loaded together. */
class Chains {
  readonly #graph: CheckedGraph;
  readonly #association: AssociationDeclaration;
  /** The results of `longest`, for each `stepsMax`. */
  readonly #known: Map<EntityId, number>[] = [];

  constructor(graph: CheckedGraph, association: AssociationDeclaration) {
    this.#graph = graph;
    this.#association = association;
  }

  /** The steps of the longest chain that starts at an entity, or `stepsMax` if there are more. */
  longest(from: EntityId, stepsMax: number): number {
    if (stepsMax === 0) return 0;
    const known = (this.#known[stepsMax] ??= new Map());
    let steps = known.get(from);
    if (steps !== undefined) return steps;
    steps = 0;
    for (const to of this.#ends(from, stepsMax === 1 ? 1 : readsMax)) {
      steps = Math.max(steps, 1 + this.longest(to, stepsMax - 1));
      if (steps === stepsMax) break;
    }
    known.set(from, steps);
    return steps;
  }

  /** Whether both are the same entity, or at most `repetitionsMax` steps lead from one to the other. */
  leads(from: EntityId, to: EntityId): boolean {
    let level = new Set([from]);
    for (let steps = 0; steps < repetitionsMax && !level.has(to); steps++)
      level = new Set([...level].flatMap((each) => this.#ends(each, readsMax)));
    return level.has(to);
  }

  /** A list with `readsMax` entries exceeds the budget, so none is cut unnoticed. */
  #ends(from: EntityId, lengthMax: number): readonly EntityId[] {
    const { type, single } = this.#association;
    const length = single ? 1 : lengthMax;
    return (this.#graph.list(from, type, length)?.edges.slice(0, length) ?? []).map(({ to }) => to);
  }
}
