/**
 * Expands inherited grants into the clauses that an author would otherwise write by hand. If a channel grants `group.members`, then `mayRead(channel)`
 * becomes `channel.group.members`. So such a rule needs no evaluation of its own, and is as fast as the copy.
 */
import { typesIn } from '#server/graph/declarations.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { associated } from '#server/graph/query/where.ts';
import { clausesOf, isForAll, isOpen, nobody } from '#server/graph/rules/access-rules.ts';
import type { CallerCondition, Clause, EntityRight, Proviso, Rule } from '#server/graph/rules/access-rules.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { clauseKey } from './digest.ts';
import { stepsMax, type Inheritance, type RuleContext } from './rule-paths.ts';
import type { SchemaErrors } from './schema-errors.ts';
import { Stated, type StatedClause, type StatedRule } from './stated-rules.ts';

/** The most clauses that one inherited grant may stand for. Each is checked for every entity. */
const clausesMax = 200;

const everybody: Clause = { text: 'everybody', isFromTarget: false, steps: null, where: [] };
/** Met by every client that has an entity. */
const anyPerson: CallerCondition = { key: 'person', where: [], hasConfirmedEmail: null, isOfDenial: false };

interface ExpanderOptions extends RuleContext {
  readonly types: ReadonlyMap<string, Stated>;
  readonly isStrict: boolean;
  readonly errors: SchemaErrors;
}

/** Its message continues the text of the grant. */
class NotInheritable extends Error {}

export class RuleExpander {
  readonly #options: ExpanderOptions;
  /** By names such as `read of Channel`. */
  readonly #expanded = new Map<string, Rule>();
  /** The names of the rules that are being expanded, the outermost first. */
  readonly #stack: string[] = [];

  constructor(options: ExpanderOptions) {
    this.#options = options;
  }

  ofType(type: string, right: EntityRight): Rule {
    const name = `${right} of ${entityTypeName(this.#options.declared, type)}`;
    if (this.#stack.includes(name)) {
      const cycle = [...this.#stack.slice(this.#stack.indexOf(name)), name];
      throw new NotInheritable(`closes a cycle: ${cycle.join(' → ')}`);
    }
    this.#stack.push(name);
    const rule = this.#expanded.get(name) ?? this.#expandType(type, right);
    this.#stack.pop();
    this.#expanded.set(name, rule);
    return rule;
  }

  #expandType(type: string, right: EntityRight): Rule {
    const { declared, isStrict, types } = this.#options;
    const stated = types.get(type) ?? new Stated();
    const rule = stated.ruleOfType(right, isStrict);
    if (!isStrict || rule.grants !== null || stated.isBuiltIn) return this.expand(rule, right);
    const lacking = right === 'read' ? '@access(read:)' : `@access(${right}:) or @access(write:)`;
    return { ...nobody, missing: `${entityTypeName(declared, type)} has no ${lacking}` };
  }

  /** `isSymmetric`: a denial of such an association counts at both ends, so an inherited one must stay with its grant. */
  expand({ grants, denials }: StatedRule, right: string, isSymmetric = false): Rule {
    if (grants === null) return { grants, denials };
    const expanded = grants.flatMap((grant) => this.#clausesOf(grant, right));
    const rule = isSymmetric ? { grants: expanded, denials } : withCommonDenials(expanded, denials);
    const openedBy = rule.grants.filter(isForAll);
    return right === 'read' && openedBy.length > 0 ? { ...rule, grants: null, openedBy } : rule;
  }

  #clausesOf({ node, clause, inherits }: StatedClause, right: string): readonly Clause[] {
    if (inherits === undefined) return [clause];
    try {
      const grants = typesIn(inherits.toType)
        .flatMap((type) => this.#grantsAt(type, inherits, right))
        .map((grant) => joined(clause, atStart(grant, inherits, clause), inherits));
      refuseTooLarge(grants);
      return grants;
    } catch (error) {
      if (!(error instanceof NotInheritable)) throw error;
      this.#options.errors.add(node, `${clause.text} ${error.message}`);
      return [];
    }
  }

  /** Who has the inherited right to an entity of one type. `granted`: the right that inherits it. */
  #grantsAt(type: string, { right, associations, toType }: Inheritance, granted: string): readonly Clause[] {
    const { grants, denials } = this.ofType(type, right);
    // Nobody changes what they cannot read. For `self` and `target`, that is checked anyway.
    const reading = right !== 'read' && associations.length > 0 ? this.ofType(type, 'read') : null;
    // In a right to change, `everybody` does not include visitors.
    const needsPerson = right !== 'read' && granted === 'read' && this.#options.subject !== null;
    return (grants ?? [everybody]).map((grant) => {
      const mayRead = reading?.grants?.some((each) => clauseKey(each) === clauseKey(grant));
      const limited = withProvisos(grant, [
        ...(grant.provisos ?? []),
        {
          grants: mayRead ? null : (reading?.grants ?? null),
          denials: [...denials, ...(reading?.denials ?? [])],
          isAtTarget: false,
        },
      ]);
      const clause = needsPerson && grant.steps === null ? { caller: anyPerson, ...limited } : limited;
      if (type === toType) return clause;
      return mapClauses(clause, (each) => ({ ...each, where: [{ kind: 'type', type }, ...each.where] }));
    });
  }
}

/** Restates a grant at the end of a path as one at its start. `heir`: the clause that inherits it. */
function atStart(grant: Clause, { associations, path }: Inheritance, heir: Clause): Clause {
  // Each part would be free to choose another entry of the list.
  const hasSeveralParts = Boolean(grant.provisos?.length) || (grant.steps !== null && grant.where.length > 0);
  if (hasSeveralParts && associations.some(({ single }) => !single))
    throw new NotInheritable(
      'leads through a list, so it cannot inherit a denial, a path with conditions, or paths of several types: state the paths instead',
    );
  const before = associations.map(({ type, single }) => ({ type, single }));
  const atEnd = (where: Conditions) =>
    associations.reduceRight((inner, each): Conditions => [associated(each, each.inverse, inner)], where);
  const moved = mapClauses(grant, ({ text, location, origins = [], steps, where, ...rest }) => ({
    ...rest,
    text: path === 'self' ? text : `${text} (at ${path})`,
    ...(heir.location !== undefined && { location: heir.location }),
    origins: [{ text, ...(location !== undefined && { location }) }, ...origins],
    steps: steps && [...before, ...steps],
    where: where.length === 0 ? where : atEnd(where),
  }));
  const followsPath = grant.steps !== null || grant.where.length > 0;
  return followsPath || associations.every(({ required }) => required) ? moved : { ...moved, where: atEnd([]) };
}

/** The inherited grant, limited by the `where` and `caller` of its heir. */
function joined(heir: Clause, grant: Clause, { isFromTarget }: Inheritance): Clause {
  const { provisos = [], ...plain } = grant;
  // A clause has one `caller`, and its `where` is never about the target.
  const fits = !(heir.caller && grant.caller) && !(isFromTarget && grant.where.length > 0);
  const rest = fits ? provisos : [{ grants: [{ ...plain, steps: null }], denials: [] }, ...provisos];
  const clause = {
    ...plain,
    ...heir,
    isFromTarget: isFromTarget && grant.steps !== null,
    steps: grant.steps,
    where: fits ? [...heir.where, ...grant.where] : heir.where,
  };
  return withProvisos(
    clause,
    rest.map((rule) => ({ ...rule, isAtTarget: isFromTarget })),
  );
}

/** A denial that limits every grant becomes one of the rule. Those are faster: they are dropped for a client whom they cannot concern. */
function withCommonDenials(grants: readonly Clause[], own: readonly Clause[]) {
  const limits = grants.map(({ provisos = [] }) => provisos.flatMap((each) => (each.isAtTarget ? [] : each.denials)));
  const denials = [...own];
  const has = (clauses: readonly Clause[], clause: Clause) =>
    clauses.some((each) => clauseKey(each) === clauseKey(clause));
  for (const denial of limits[0] ?? [])
    if (!has(denials, denial) && limits.every((each) => has(each, denial))) denials.push(denial);
  const reduced = (proviso: Proviso): Proviso =>
    proviso.isAtTarget ? proviso : { ...proviso, denials: proviso.denials.filter((each) => !has(denials, each)) };
  return { grants: grants.map((grant) => withProvisos(grant, grant.provisos?.map(reduced) ?? [])), denials };
}

/** Replaces the provisos of a clause, and leaves out those that allow everybody. */
function withProvisos(clause: Clause, provisos: readonly Proviso[]): Clause {
  return { ...clause, provisos: provisos.filter((proviso) => !isOpen(proviso)) };
}

/** Changes a clause and all clauses of its provisos. */
function mapClauses(clause: Clause, change: (clause: Clause) => Clause): Clause {
  const mapped = (clauses: readonly Clause[]) => clauses.map((each) => mapClauses(each, change));
  const provisos = (clause.provisos ?? []).map(({ grants, denials, isAtTarget }) => ({
    grants: grants && mapped(grants),
    denials: mapped(denials),
    isAtTarget,
  }));
  return withProvisos(change(clause), provisos);
}

function refuseTooLarge(grants: readonly Clause[]): void {
  const clauses = clausesOf({ grants, denials: [] });
  if (clauses.length > clausesMax)
    throw new NotInheritable(`stands for ${clauses.length} grants and denials; at most ${clausesMax} are allowed`);
  const longest = Math.max(...clauses.flatMap(({ steps, where }) => [steps?.length ?? 0, depthOf(where)]));
  if (longest > stepsMax)
    throw new NotInheritable(`has ${longest} steps with those that it inherits; at most ${stepsMax} are followed`);
}

function depthOf(where: Conditions): number {
  return Math.max(
    0,
    ...leafConditions(where).map((each) => (each.kind === 'associated' ? 1 + depthOf(each.where) : 0)),
  );
}
