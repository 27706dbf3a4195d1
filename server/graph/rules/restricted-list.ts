/**
 * Adds the rules to a list. A part of a rule is decided once if it is about the owner of the list, or about an entity that a condition names. Often no
 * rule is left then. The list is _plain_, and has the same answer for everybody who gets that far.
 *
 * It reads nothing. It yields its questions about the caller, so queries and functions share it, and differ only in how they wait for an answer.
 */
import type { StoreQuery } from '../cache-key.ts';
import type { Declarations } from '../declarations.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import { groupedWhen } from '../query/indexed-query.ts';
import type { AssociatedCondition, Condition, Conditions, IndexedList } from '../query/indexed-query.ts';
import { isOpen, noRule, type Rule } from './access-rules.ts';
import { isAboutCaller, leadsToClient } from './client-conditions.ts';
import { anyOf, followsAssociation, isNever, leafConditions, never, not } from './logic.ts';
import { rightsOf, type ReadRights } from './read-rights.ts';
import { hasSightMarks, isSightMark } from './sight-marks.ts';
import { splitAtOwner } from './split-at-owner.ts';

/** Where a rule may give the caller its right. The last two are decided without reading an entity. */
export type Place = EntityId | 'everywhere' | 'somewhere';

/** `where`: the conditions of a rule for the caller. */
export function holdsUnread(where: Conditions, at: Exclude<Place, EntityId>): boolean {
  return at === 'everywhere' ? where.length === 0 : !isNever(where);
}

/** The answer has one truth for each place. */
export interface RuleQuestion {
  readonly rule: Rule;
  readonly at: readonly Place[];
}

export type Asking<Result> = Generator<RuleQuestion, Result, readonly boolean[]>;

/** The entities of a type or of a list that meet the conditions of a client. The caller must be allowed to read the owner. */
export interface AskedList {
  readonly type: string;
  readonly within: IndexedList | null;
  readonly where: Conditions;
  /** The rules of the properties by which it is filtered, sorted or grouped. */
  readonly guards: readonly Rule[];
  /** The conditions under which the associations count by which it is grouped. */
  readonly grouped?: Conditions;
}

/** What is left to decide for each entry. */
export interface Restriction {
  /** The conditions of the client that need no rule any more. */
  readonly where: Conditions;
  /** The others: they ask about entities that may be hidden (`RuleConditions.asSeen`). */
  readonly unseen: Conditions;
  /** An association by which the list is grouped may be hidden, or its end. */
  readonly hidesGrouped: boolean;
  /** What the rule of the list's associations asks of an entry. */
  readonly ofEdges: Rule;
  /** What is left of the entry's own rule. Null: all of it. */
  readonly ofEntries: Rule | null;
  readonly guards: readonly Rule[];
  /** A rule was decided for the list as a whole. It may hide other entities, also if the list is plain. */
  readonly hidesOthers: boolean;
}

/** What earlier schemas have left in the graph. */
export interface ListHistory {
  /** Whether the inverse leads from each entry of such a list back to its owner, and to no other if it is single. */
  leadsBack(type: AssociationType): boolean;
  /** Whether each owner of such a list has the declared type, and so its rule. */
  hasDeclaredOwners(type: AssociationType): boolean;
}

export function isPlain({ unseen, hidesGrouped, ofEdges, ofEntries, guards }: Restriction): boolean {
  if (hidesGrouped) return false;
  return unseen.length + guards.length === 0 && isOpen(ofEdges) && ofEntries !== null && isOpen(ofEntries);
}

export function askedList(rights: ReadRights, query: Extract<StoreQuery, { readonly where?: Conditions }>): AskedList {
  const within = 'within' in query ? query.within : null;
  const list = { type: query.type, within, where: query.where ?? [], guards: rights.guardsOf(query) };
  return query.kind === 'groups' ? { ...list, grouped: groupedWhen(query) } : list;
}

export function wholeList(rights: ReadRights, from: EntityId, association: AssociationType): AskedList {
  return { type: rights.listOf(association).toType, within: { from, association }, where: noConditions, guards: [] };
}

export class ListRestrictions {
  readonly #declarations: Declarations;
  readonly #rights: ReadRights;
  readonly #history: ListHistory;

  constructor(declarations: Declarations, history: ListHistory) {
    this.#declarations = declarations;
    this.#rights = rightsOf(declarations);
    this.#history = history;
  }

  /** What the rules leave of the list. Null if the caller may read no entry. */
  *of({ type, within, where: stated, guards, grouped }: AskedList): Asking<Restriction | null> {
    // For a visitor, `isMe` becomes an empty list of ids.
    if (stated.some((each) => each.kind === 'ids' && each.ids.length === 0)) return null;
    const ofEdges = within === null ? noRule : yield* this.ofEdgesAt(within);
    if (ofEdges.grants?.length === 0) return null;
    const { where, unseen, isDecided } =
      followsAssociation(stated) || hasSightMarks(stated)
        ? yield* this.#withSeenEnds(stated)
        : { where: stated, unseen: noConditions, isDecided: false };
    if (isNever(where)) return null;
    const hidesGrouped = grouped !== undefined && (yield* this.#seen(grouped, { isDecided: false })) !== grouped;
    const rule = this.#rights.ruleOf(type);
    if (this.#rights.isOpen(type) || (yield* holdsEverywhere(rule)))
      return { where, unseen, hidesGrouped, ofEdges, ofEntries: noRule, guards, hidesOthers: isDecided };
    const ofEntries = (within && (yield* this.#pastOwner(within))) ?? (yield* this.#pastNamed(type, where));
    if (ofEntries === null && !(yield* this.#mayHaveSome(type, within))) return null;
    return { where, unseen, hidesGrouped, ofEdges, ofEntries, guards, hidesOthers: isDecided || ofEntries !== null };
  }

  /** What the rule of a list's associations asks of each entry, when the part about the owner is decided. */
  *ofEdgesAt({ from, association }: IndexedList): Asking<Rule> {
    const { ofEdges } = this.#rights.listOf(association);
    if (ofEdges === null) return noRule;
    const { ofAnyOwner, atOwner, ofListed } = splitAtOwner(ofEdges);
    if (ofAnyOwner !== null) return ofAnyOwner;
    const outcomes: boolean[] = [];
    for (const rule of atOwner) outcomes.push(yield* holdsAt(rule, [from]));
    return ofListed(outcomes);
  }

  /** What is left of the entries' rule if it is granted through the owner, as for the issues of my project. Null: it is not. */
  *#pastOwner({ from, association }: IndexedList): Asking<Rule | null> {
    const { ofOwner, pastOwner, isOwnerEnough } = this.#rights.listOf(association);
    if (ofOwner === null || !this.#history.leadsBack(association)) return null;
    const isKnown = isOwnerEnough && this.#history.hasDeclaredOwners(association);
    return isKnown || (yield* holdsAt(ofOwner, [from])) ? pastOwner : null;
  }

  /**
   * The same for the owners that a condition asks for, as `project: { id: { eq: … } }` does. The conditions must come from
   * `#seen`, so that only visible owners meet them.
   */
  *#pastNamed(type: string, where: Conditions): Asking<Rule | null> {
    for (const condition of where) {
      if (condition.kind !== 'associated' || condition.inverse === null) continue;
      const { toType, fromType, ofOwner, pastOwner, isOwnerEnough } = this.#rights.listOf(condition.inverse);
      const owners = condition.where.find((each) => each.kind === 'ids')?.ids;
      if (!ofOwner || toType !== type || !this.#history.leadsBack(condition.inverse)) continue;
      if ((isOwnerEnough && fromType === condition.type) || (owners && (yield* holdsAt(ofOwner, owners))))
        return pastOwner;
    }
    return null;
  }

  /** A visitor sees no private entity. And the owner may hide every entry, as somebody who has blocked the caller hides their posts. */
  *#mayHaveSome(type: string, within: IndexedList | null): Asking<boolean> {
    const rule = this.#rights.ruleOf(type);
    if (this.#declarations.entities.has(type) && isPrivate(rule) && !(yield* holdsAt(rule, ['somewhere'])))
      return false;
    if (within === null || !this.#history.leadsBack(within.association)) return true;
    return yield* holdsAt(this.#rights.listOf(within.association).ofAny, [within.from]);
  }

  /** `isDecided`: rules had a say about the ends. */
  *#withSeenEnds(stated: Conditions): Asking<Pick<Restriction, 'where' | 'unseen'> & { readonly isDecided: boolean }> {
    const [where, unseen, decided] = [new Array<Condition>(), new Array<Condition>(), { isDecided: false }];
    for (const condition of stated) {
      const seen = yield* this.#seen([condition], decided);
      if (seen === null) unseen.push(condition);
      else where.push(...seen);
    }
    return { where: areSame(where, stated) ? stated : where, unseen, ...decided };
  }

  /** The conditions as they hold in the graph that the caller sees. Null: that takes a rule at each end. `type`: null for the listed entities. */
  *#seen(where: Conditions, decided: { isDecided: boolean }, type: string | null = null): Asking<Conditions | null> {
    const all: Condition[] = [];
    for (const condition of where) {
      if (isSightMark(condition)) return null;
      let seen: Conditions | null = [condition];
      if (condition.kind === 'associated') seen = yield* this.#seenEnd(condition, decided);
      else if (condition.kind === 'value' && type !== null && this.#rights.guardOf(type, condition.property))
        seen = null;
      else if (condition.kind === 'not') {
        const inner = yield* this.#seen(condition.where, decided, type);
        if (inner !== condition.where) seen = inner && not(inner);
      } else if (condition.kind === 'any') {
        const of: (Conditions | null)[] = [];
        for (const each of condition.of) of.push(yield* this.#seen(each, decided, type));
        if (!areSame(of, condition.of)) seen = of.every((each) => each !== null) ? anyOf(of) : null;
      }
      if (seen === null) return null;
      all.push(...seen);
    }
    return areSame(all, where) ? where : all;
  }

  *#seenEnd(condition: AssociatedCondition, decided: { isDecided: boolean }): Asking<Conditions | null> {
    const { association, type } = condition;
    if (this.#rights.listOf(association).ofEdges !== null) return null;
    let where = yield* this.#seen(condition.where, decided, type);
    const rule = this.#rights.ruleOf(type);
    if (where !== null && !this.#rights.isOpen(type) && !(yield* holdsEverywhere(rule))) {
      where = this.#declarations.entities.has(type) ? yield* this.#ofVisible(type, where) : null;
      decided.isDecided ||= where !== null;
    }
    if (where === null || isNever(where)) return where && never;
    return [where === condition.where ? condition : { ...condition, where }];
  }

  /** Narrows conditions to the visible entities of a type. Returns null unless they name these, or owners that grant them. */
  *#ofVisible(type: string, where: Conditions): Asking<Conditions | null> {
    if (isNever(where)) return never;
    const named = where.find((each) => each.kind === 'ids');
    if (named === undefined) {
      const left = yield* this.#pastNamed(type, where);
      return left !== null && isOpen(left) ? where : null;
    }
    const areVisible = named.ids.length === 0 ? [] : yield { rule: this.#rights.ruleOf(type), at: named.ids };
    const ids = named.ids.filter((_, nth) => areVisible[nth]);
    if (ids.length === 0) return never;
    return ids.length < named.ids.length ? where.map((each) => (each === named ? { ...named, ids } : each)) : where;
  }
}

const noConditions: Conditions = [];

function* holdsAt(rule: Rule, at: readonly Place[]): Asking<boolean> {
  return isOpen(rule) || !(yield { rule, at }).includes(false);
}

/** A rule with denials is not asked about. People whom a denial concerns could then share no answer with those whom it does not. */
function* holdsEverywhere(rule: Rule): Asking<boolean> {
  return isOnlyAboutCaller(rule) && (yield* holdsAt(rule, ['everywhere']));
}

/** Whether the rule gives some callers their right at all entities, as `signedIn` does. */
const isOnlyAboutCaller = oncePer(
  ({ grants, denials }: Rule): boolean =>
    denials.length === 0 && grants?.some(({ where }) => leafConditions(where).every(isAboutCaller)) !== false,
);

/** Whether no grant can hold for a visitor. */
const isPrivate = oncePer(
  ({ grants }: Rule): boolean =>
    grants?.every(({ where, caller }) => caller !== undefined || where.some(leadsToClient)) === true,
);

function areSame<Item>(one: readonly Item[], other: readonly Item[]): boolean {
  return one.length === other.length && one.every((item, nth) => item === other[nth]);
}
