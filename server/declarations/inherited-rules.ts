/**
 * Expands inherited grants into the clauses that an author would otherwise write by hand. If a channel grants `group.members`, then `mayRead(channel)`
 * becomes `channel.group.members`. So such a rule needs no evaluation of its own, and is as fast as the copy.
 */
import { typesIn } from '#server/graph/declarations.ts';
import type { Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import { ruleStepsMax } from '#server/graph/query/where.ts';
import { conditionsIn, isForAll, nobody } from '#server/graph/rules/access-rules.ts';
import type { Clause, EntityRight, Rule } from '#server/graph/rules/access-rules.ts';
import { anyPerson } from '#server/graph/rules/callers.ts';
import { ifCaller } from '#server/graph/rules/client-conditions.ts';
import { implies } from '#server/graph/rules/implied-rules.ts';
import { anyOf, nestedConditions, stepsIn } from '#server/graph/rules/logic.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { clauseKey } from './digest.ts';
import type { Inheritance, RuleContext } from './rule-paths.ts';
import type { SchemaErrors } from './schema-errors.ts';
import { Stated, type StatedClause, type StatedRule } from './stated-rules.ts';

/** The most clauses that one inherited grant may stand for, and their conditions together. Each is checked for every entity. */
const clausesMax = 200;
const conditionsMax = 20_000;

const everybody: Clause = { text: 'everybody', where: [], isToEverybody: true };

/** A grant, and the inherited denials that limit it. */
interface Limited {
  readonly grant: Clause;
  readonly denials: readonly Clause[];
}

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
    // The denials of a rule also count after an update, and those that limit a grant with `after` do not.
    const staysApart = isSymmetric || expanded.some(({ grant }) => grant.after !== undefined);
    const rule = staysApart ? { grants: expanded.map(folded), denials } : withCommonDenials(expanded, denials);
    const openedBy = rule.grants.filter(isForAll);
    return right === 'read' && openedBy.length > 0 ? { ...rule, grants: null, openedBy } : rule;
  }

  #clausesOf({ node, clause, inherits }: StatedClause, right: string): readonly Limited[] {
    if (inherits === undefined) return [{ grant: clause, denials: [] }];
    try {
      const grants = typesIn(inherits.toType)
        .flatMap((type) => this.#grantsAt(type, inherits, right))
        .map((grant) => inheritedBy(clause, grant, inherits));
      refuseTooLarge(grants.map(folded));
      return grants;
    } catch (error) {
      if (!(error instanceof NotInheritable)) throw error;
      this.#options.errors.add(node, `${clause.text} ${error.message}`);
      return [];
    }
  }

  /** Who has the inherited right to an entity of one type. `granted`: the right that inherits it. */
  #grantsAt(type: string, { right, associations, toType }: Inheritance, granted: string): readonly Limited[] {
    const { grants, denials } = this.ofType(type, right);
    // Nobody changes what they cannot read. For `self` and `target`, that is checked anyway.
    const reading = right !== 'read' && associations.length > 0 ? this.ofType(type, 'read') : null;
    // In a right to change, `everybody` does not include visitors.
    const needsPerson = right !== 'read' && granted === 'read' && this.#options.subject !== null;
    const ofType = (clause: Clause): Clause =>
      type === toType ? clause : { ...clause, where: [{ kind: 'type', type }, ...clause.where] };
    return (grants ?? [everybody]).map(unfolded).map(({ grant, denials: own }) => {
      const readers = reading?.grants ?? null;
      const mayRead = readers === null || implies({ grants: [grant], denials: own }, { grants: readers, denials: [] });
      const where = mayRead ? grant.where : [...grant.where, ...anyOf(readers.map(conditionsIn))];
      const person = needsPerson && grant.isToEverybody && { caller: anyPerson({ isOfDenial: false }) };
      return {
        grant: ofType({ ...person, ...grant, where }),
        denials: distinct([...own, ...denials, ...(reading?.denials ?? [])]).map(ofType),
      };
    });
  }
}

/** Restates a grant at the end of a path as one at its start, limited by the `where` and `caller` of its heir. */
function inheritedBy(heir: Clause, limited: Limited, route: Inheritance): Limited {
  // Apart, a grant and its denials would each be free to choose another entry of a list.
  const { grant, denials } = route.associations.every(({ single }) => single)
    ? limited
    : { grant: { ...folded(limited), exceptions: [] }, denials: [] };
  const moved = atStart(grant, route, heir);
  const where = [...moved.where, ...heir.where, ...ifCaller(heir.caller && moved.caller)];
  return { grant: { ...moved, ...heir, where }, denials: denials.map((denial) => atStart(denial, route, heir)) };
}

function atStart(clause: Clause, route: Inheritance, heir: Clause): Clause {
  // Whoever may update an entity in some way counts for `mayUpdate`.
  const { text, location, origins = [], where, after: _, ...rest } = clause;
  const { associations, hasConditions, isFromTarget, leadingTo, path } = route;
  const alwaysHolds = where.length === 0 && !hasConditions && associations.every(({ required }) => required);
  const conditions: Conditions = alwaysHolds ? [] : leadingTo(where);
  return {
    ...rest,
    text: path === 'self' ? text : `${text} (at ${path})`,
    ...(heir.location !== undefined && { location: heir.location }),
    origins: [{ text, ...(location !== undefined && { location }) }, ...origins],
    ...(isFromTarget ? { where: [], ofTarget: conditions } : { where: conditions }),
  };
}

/** A denial that limits every grant becomes one of the rule. Those are faster: they are dropped for a client whom they cannot concern. */
function withCommonDenials(all: readonly Limited[], own: readonly Clause[]) {
  const common = all[0]?.denials.filter((denial) => all.every((each) => includes(each.denials, denial))) ?? [];
  const denials = [...own, ...common.filter((denial) => !includes(own, denial))];
  const rest = all.map((each) => ({ ...each, denials: each.denials.filter((denial) => !includes(denials, denial)) }));
  return { grants: rest.map(folded), denials };
}

/** The grant, with one more condition for each of its denials. */
function folded({ grant, denials }: Limited): Clause {
  if (denials.length === 0) return grant;
  const end = grant.ofTarget === undefined ? 'where' : 'ofTarget';
  const negations = denials.map((denial): Condition => ({ kind: 'not', where: conditionsIn(denial) }));
  return { ...grant, [end]: [...(grant[end] ?? []), ...negations], exceptions: denials };
}

/** Undoes `folded` for the grant of a type. */
function unfolded({ exceptions = [], where, ...grant }: Clause): Limited {
  return { grant: { ...grant, where: where.slice(0, where.length - exceptions.length) }, denials: exceptions };
}

function distinct(clauses: readonly Clause[]): readonly Clause[] {
  return clauses.filter((clause, position) => !includes(clauses.slice(0, position), clause));
}

function includes(clauses: readonly Clause[], clause: Clause): boolean {
  return clauses.map(clauseKey).includes(clauseKey(clause));
}

function refuseTooLarge(grants: readonly Clause[]): void {
  if (grants.length > clausesMax)
    throw new NotInheritable(`stands for ${grants.length} grants; at most ${clausesMax} are allowed`);
  const all = grants.flatMap(conditionsIn);
  const [count, steps] = [nestedConditions(all).length, stepsIn(all)];
  if (count > conditionsMax)
    throw new NotInheritable(`stands for ${count} conditions; at most ${conditionsMax} are allowed`);
  if (steps > ruleStepsMax)
    throw new NotInheritable(`has ${steps} steps with those that it inherits; at most ${ruleStepsMax} are followed`);
}
