/**
 * Expands short forms into the clauses that an author would otherwise write by hand. If a channel grants `group.members`, then `mayRead(channel)`
 * becomes `channel.group.members`, and `may(NAME, PATH)` does the same for a named right. `A and B` becomes one clause for each pair of a clause
 * of A and one of B. So such a rule needs no evaluation of its own, and is as fast as the copy.
 */
import { typesIn } from '#server/graph/declarations.ts';
import type { Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import { conditionsIn, isClosed, isForAll, nobody } from '#server/graph/rules/access-rules.ts';
import type { Clause, EntityRight, Rule } from '#server/graph/rules/access-rules.ts';
import { anyPerson, ifCaller } from '#server/graph/rules/client-conditions.ts';
import { implies } from '#server/graph/rules/implied-rules.ts';
import { anyOf, nestedConditions } from '#server/graph/rules/logic.ts';
import { whyTooLong } from '#server/graph/rules/repeated-steps.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { clauseKey } from './digest.ts';
import { inWords } from './in-words.ts';
import { builtInRights } from './named-rights.ts';
import { withKey } from './read-callers.ts';
import { onlyGrants, type Inheritance } from './rule-paths.ts';
import { Stated, type StatedClause, type StatedRule } from './stated-rules.ts';
import type { SchemaContext } from './schema-context.ts';

/** The most clauses that one text may stand for, and their conditions together. Each is checked for every entity. */
const clausesMax = 200;
const conditionsMax = 20_000;
/** The longest chain of named rights in which each uses the next. */
const namedDepthMax = 100;

const everybody: Clause = { text: 'everybody', where: [], isToEverybody: true };

/** A grant, and the inherited denials that limit it. */
interface Limited {
  readonly grant: Clause;
  readonly denials: readonly Clause[];
}

/** Where a text is used. A named right is expanded for each kind of use, as if its texts stood there. */
interface Use {
  /** The right that is granted or denied. */
  readonly right: string;
  readonly isDenial: boolean;
  /** How many named rights have led to the text. */
  readonly depth: number;
}

interface ExpanderOptions extends SchemaContext {
  readonly types: ReadonlyMap<string, Stated>;
  /** The statements of `@right`, by type and name. */
  readonly named: ReadonlyMap<string, ReadonlyMap<string, Stated>>;
}

/** Its message continues the text of the grant. */
class NotInheritable extends Error {}
/** It is reported at the denial, and not at the named right that the denial uses. */
class NotDeniable extends NotInheritable {}

export class RuleExpander {
  readonly #options: ExpanderOptions;
  /** By names such as `read of Channel`. */
  readonly #expanded = new Map<string, Rule>();
  /** By such names, and the kind of use. */
  readonly #expandedNamed = new Map<string, readonly Limited[]>();
  /** The names of the rules that are being expanded, the outermost first. */
  readonly #stack: string[] = [];

  constructor(options: ExpanderOptions) {
    this.#options = options;
  }

  ofType(type: string, right: EntityRight): Rule {
    return this.#entering(type, right, (name) => {
      return this.#expanded.getOrInsertComputed(name, () => this.#expandType(type, right));
    });
  }

  /** The rules by which `graph.may`, `why` and `rights` decide. As for reading, `everybody` includes visitors. */
  namedRights(): ReadonlyMap<string, ReadonlyMap<string, Rule>> {
    const ruleOf = (type: string, name: string): Rule =>
      withCommonDenials(this.#ofNamed(type, name, { right: 'read', isDenial: false, depth: 0 }), []);
    return new Map(
      [...this.#options.named].map(([type, byName]) => [
        type,
        new Map(byName.keys().map((name) => [name, ruleOf(type, name)])),
      ]),
    );
  }

  #ofNamed(type: string, right: string, use: Use): readonly Limited[] {
    const { declared, named } = this.#options;
    const stated = named.get(type)?.get(right);
    if (stated === undefined)
      throw new NotInheritable(
        unknownRight(right, entityTypeName(declared, type), [...(named.get(type)?.keys() ?? [])]),
      );
    if (use.depth === namedDepthMax)
      throw new NotInheritable(`ends a chain of more than ${namedDepthMax} rights that use each other`);
    return this.#entering(type, right, (name) => {
      const key = `${name} ${use.right === 'read'} ${use.isDenial}`;
      return this.#expandedNamed.getOrInsertComputed(key, () =>
        (stated.grants.get('who') ?? []).flatMap((each) => this.#clausesOf(each, { ...use, depth: use.depth + 1 })),
      );
    });
  }

  /** Refuses a right that is needed for its own expansion. */
  #entering<Result>(type: string, right: string, expand: (name: string) => Result): Result {
    const name = `${right} of ${entityTypeName(this.#options.declared, type)}`;
    if (this.#stack.includes(name)) {
      const cycle = [...this.#stack.slice(this.#stack.indexOf(name)), name];
      throw new NotInheritable(`closes a cycle: ${cycle.join(' → ')}`);
    }
    this.#stack.push(name);
    try {
      return expand(name);
    } finally {
      this.#stack.pop();
    }
  }

  #expandType(type: string, right: EntityRight): Rule {
    const { declared, types } = this.#options;
    const stated = types.get(type) ?? new Stated();
    const rule = stated.ruleOfType(right);
    // Also without a grant, the errors of denials are reported.
    const expanded = this.expand(rule, right);
    if (rule.grants !== null || !isClosed(this.#options)) return expanded;
    const lacking = right === 'read' ? '@access(read:)' : `@access(${right}:) or @access(write:)`;
    return { ...nobody, missing: `${entityTypeName(declared, type)} has no ${lacking}` };
  }

  /** `isSymmetric`: a denial of such an association counts at both ends, so an inherited one must stay with its grant. */
  expand({ grants, denials: stated }: StatedRule, right: string, isSymmetric = false): Rule {
    const denials = stated
      .flatMap((denial) => this.#clausesOf(denial, { right, isDenial: true, depth: 0 }))
      .map(folded);
    if (grants === null) return { grants, denials };
    const expanded = grants.flatMap((grant) => this.#clausesOf(grant, { right, isDenial: false, depth: 0 }));
    // The denials of a rule also count after an update, and those that limit a grant with `after` do not.
    const staysApart = isSymmetric || expanded.some(({ grant }) => grant.after !== undefined);
    const rule = staysApart ? { grants: expanded.map(folded), denials } : withCommonDenials(expanded, denials);
    const openedBy = rule.grants.filter(isForAll);
    return right === 'read' && openedBy.length > 0 ? { ...rule, grants: null, openedBy } : rule;
  }

  #clausesOf({ node, clause: stated, parts }: StatedClause, use: Use): readonly Limited[] {
    const clause = usedAs(stated, use);
    if (parts === undefined) return [{ grant: clause, denials: [] }];
    try {
      const choices = parts.map(({ inherits, inDenial, ...path }) =>
        inherits === undefined
          ? [{ grant: usedAs({ ...path, ...(use.isDenial && inDenial), text: clause.text }, use), denials: [] }]
          : this.#inherited(inherits, use).map((each) => inheritedBy(clause, each, inherits, use)),
      );
      const all = combinationsOf(choices).map((chosen) => joined(clause, chosen));
      refuseTooLarge(all.map(folded));
      return all;
    } catch (error) {
      if (!(error instanceof NotInheritable) || (error instanceof NotDeniable && use.depth > 0)) throw error;
      this.#options.errors.add(node, `${clause.text} ${error.message}`);
      return [];
    }
  }

  /** Who has the inherited right to the entity at the end of the path. */
  #inherited(inherits: Inheritance, use: Use): readonly Limited[] {
    const { right, associations, toType } = inherits;
    if (use.isDenial && typeof right === 'string')
      throw new NotDeniable(`uses the right to ${right} (in ${this.#stack.at(-1)}), which ${onlyGrants}`);
    // A change needs the right to read. Authorization checks that for `self` and `target`, but a named right may be used from another entity.
    const needsReading = right !== 'read' && associations.length + use.depth > 0;
    return typesIn(toType).flatMap((type) => {
      const ofType = (clause: Clause): Clause =>
        type === toType ? clause : { ...clause, where: [{ kind: 'type', type }, ...clause.where] };
      const all =
        typeof right === 'string'
          ? this.#grantsAt(type, right, { granted: use.right, needsReading })
          : this.#ofNamed(type, right.name, use);
      return all.map(({ grant, denials }) => ({ grant: ofType(grant), denials: denials.map(ofType) }));
    });
  }

  /** Who has a built-in right to an entity of one type. `granted`: the right that inherits it. */
  #grantsAt(
    type: string,
    right: EntityRight,
    { granted, needsReading }: { readonly granted: string; readonly needsReading: boolean },
  ): readonly Limited[] {
    const { grants, denials } = this.ofType(type, right);
    const reading = needsReading ? this.ofType(type, 'read') : null;
    // In a right to change, `everybody` does not include visitors.
    const needsPerson = right !== 'read' && granted === 'read' && this.#options.subject !== null;
    return (grants ?? [everybody]).map(unfolded).map(({ grant, denials: own }) => {
      const readers = reading?.grants ?? null;
      const mayRead = readers === null || implies({ grants: [grant], denials: own }, { grants: readers, denials: [] });
      const where = mayRead ? grant.where : [...grant.where, ...anyOf(readers.map(conditionsIn))];
      const person = needsPerson && grant.isToEverybody && { caller: anyPerson({ isOfDenial: false }) };
      return {
        grant: { ...person, ...grant, where },
        denials: distinct([...own, ...denials, ...(reading?.denials ?? [])]),
      };
    });
  }
}

function unknownRight(right: string, type: string, known: readonly string[]): string {
  if (builtInRights.has(right))
    return 'names a built-in right: of these, only mayRead(PATH), mayUpdate(PATH) and mayDelete(PATH) can be inherited';
  const advice = `state @right(name: "${right}", who: […]) there`;
  return `names no right of ${type}: ${known.length === 0 ? advice : `it has ${inWords(known)}`}`;
}

/** The texts of a named right are read as grants to read. In another use, `signedIn` and `caller` get the form that they have there. */
function usedAs(clause: Clause, { right, isDenial: isOfDenial, depth }: Use): Clause {
  const { caller, ...rest } = clause;
  if (depth === 0 || caller === undefined) return clause;
  if (caller.key !== anyPerson(caller).key) return { ...rest, caller: withKey({ ...caller, isOfDenial }) };
  return right === 'read' ? { ...rest, caller: anyPerson({ isOfDenial }) } : rest;
}

/** All ways to choose one item of each list. */
function combinationsOf(choices: readonly (readonly Limited[])[]): readonly (readonly Limited[])[] {
  if (choices.some(({ length }) => length === 0)) return [];
  const count = choices.reduce((product, { length }) => product * length, 1);
  if (count > clausesMax) throw new NotInheritable(`stands for ${count} grants; at most ${clausesMax} are allowed`);
  return choices.reduce<readonly (readonly Limited[])[]>(
    (all, items) => all.flatMap((chosen) => items.map((item) => [...chosen, item])),
    [[]],
  );
}

/**
 * One clause that holds where all the parts and the conditions of their directive hold. Its text and its `after` are those of `stated`.
 * So `mayUpdate` inherits only what a grant asks before the update.
 */
function joined(stated: Clause, parts: readonly Limited[]): Limited {
  const grants = parts.map(({ grant }) => grant);
  const [caller, ...callers] = [stated, ...grants].flatMap((each) => each.caller ?? []);
  const origins = new Map(grants.flatMap((each) => each.origins ?? []).map((each) => [JSON.stringify(each), each]));
  const grant: Clause = {
    ...stated,
    where: [...grants.flatMap(({ where }) => where), ...stated.where, ...callers.flatMap(ifCaller)],
    ...(grants.some(({ ofTarget }) => ofTarget) && { ofTarget: grants.flatMap(({ ofTarget = [] }) => ofTarget) }),
    ...(grants.every(({ isToEverybody }) => isToEverybody) && { isToEverybody: true }),
    ...(caller && { caller }),
    origins: [...origins.values()],
  };
  return { grant, denials: distinct(parts.flatMap(({ denials }) => denials)) };
}

/** Restates a grant at the end of a path as one at its start. */
function inheritedBy(heir: Clause, limited: Limited, route: Inheritance, { isDenial }: Use): Limited {
  // Apart, a grant and its denials would each be free to choose another entry of a list, or another repetition.
  const { grant, denials } =
    !route.repeats && route.associations.every(({ single }) => single)
      ? limited
      : { grant: folded(limited), denials: [] };
  return {
    grant: atStart(grant, route, heir, isDenial),
    denials: denials.map((denial) => atStart(denial, route, heir, true)),
  };
}

function atStart(clause: Clause, route: Inheritance, heir: Clause, isDenial: boolean): Clause {
  const { text, location, namedRight, origins = [], where, ...rest } = clause;
  const { associations, hasConditions, isFromTarget, leadingTo, path } = route;
  const alwaysHolds = where.length === 0 && !hasConditions && associations.every(({ required }) => required);
  const conditions: Conditions = alwaysHolds ? [] : leadingTo(where, isDenial);
  return {
    ...rest,
    text: path === 'self' ? text : `${text} (at ${path})`,
    ...(heir.location !== undefined && { location: heir.location }),
    origins: [
      { text, ...(location !== undefined && { location }), ...(namedRight !== undefined && { namedRight }) },
      ...origins,
    ],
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

/** The grant, with one more condition for each of its denials, at the end that the denial is about. */
function folded({ grant, denials }: Limited): Clause {
  if (denials.length === 0) return grant;
  const { here = [], atTarget = [] } = Object.groupBy(denials, ({ ofTarget }) => (ofTarget ? 'atTarget' : 'here'));
  const negated = (denial: Clause): Condition => ({ kind: 'not', where: conditionsIn(denial) });
  return {
    ...grant,
    where: [...grant.where, ...here.map(negated)],
    ...(grant.ofTarget && { ofTarget: [...grant.ofTarget, ...atTarget.map(negated)] }),
    exceptions: denials,
  };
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
  const all = grants.flatMap(conditionsIn);
  const count = nestedConditions(all).length;
  if (count > conditionsMax)
    throw new NotInheritable(`stands for ${count} conditions; at most ${conditionsMax} are allowed`);
  const tooLong = whyTooLong(all, { isInherited: true });
  if (tooLong !== null) throw new NotInheritable(tooLong);
}
