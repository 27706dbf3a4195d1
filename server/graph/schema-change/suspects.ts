/**
 * Compares the rights of two schemas by their conditions. Most rights are unchanged, or provably no wider. The others
 * are suspects, which only the stored data can clear (`count-gains.ts`).
 */
import { hash } from 'node:crypto';
import { isOneOf, typesIn, type AssociationDeclaration } from '../declarations.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { clausesOf, isOpen, nobody, pathOf, textsOf, type Clause, type Rule } from '../rules/access-rules.ts';
import { never } from '../rules/logic.ts';
import { isStatedByApp } from '../rules/read-rights.ts';
import { revealedBy } from '../rules/revealed.ts';
import { cascadesUpwards } from '../rules/upward-cascades.ts';
import { conditionsAtStart, follows, isWithin } from '../rules/within.ts';
import { mayReadOtherValues, newMeaningOf, type SchemaChange } from './meanings.ts';
import { anyClause, atTarget, conditionsOf, mayDelete, rightId, rightsIn, type Right } from './rights.ts';
import { fieldName, inputsOf } from './rule-inputs.ts';

/** A right that somebody may gain. */
export interface Suspect {
  /** Beside those of rules, `right` is `delete` for a new CASCADE, `release` for a former RESTRICT, and `reveal` for a computed property. */
  readonly at: Right;
  /** Who has the right now, under the new schema. */
  readonly now: Conditions;
  /** Who had it, under the former schema. */
  readonly before: Conditions;
  /** The gains that the author has stated: those who meet `granted` now, and did not meet `denied` before. */
  readonly stated: { readonly granted: Conditions; readonly denied: Conditions };
  /** Completes «because …». */
  readonly reason: string;
  /** How to prevent the gain. */
  readonly remedy: string;
  /** When the conditions are wider in a way that the stored data does not show: always, or only if there is none. */
  readonly isUndecided?: 'always' | 'without data';
  /** A condition or a denial is gone. */
  readonly isLoosened?: boolean;
  /** Its conditions and their meaning are as before, apart from a new `@was`. */
  readonly isOnlyRenamed?: boolean;
  /** Data that had left the schema is declared again, under its former rule. */
  readonly isRestored?: boolean;
  /** Stands for the new rule and the meaning of what it reads (`@open`). */
  readonly change: string;
}

const [allStated, noneStated] = [
  { granted: [], denied: never },
  { granted: never, denied: never },
];

export function suspectsOf(change: SchemaChange): readonly Suspect[] {
  const rights = [...rightsIn(change.own).values()].filter(({ isRepeated }) => isRepeated !== true);
  return rights.flatMap((right) => {
    const former = rightsIn(change.former.declarations).get(rightId(right));
    const association = change.own.associations.get(right.member);
    const found = [
      former === undefined ? returning(change, right) : changed(change, right, former),
      right.kind === 'property' && right.right === 'read' ? revealing(change, right) : null,
    ];
    if (right.kind === 'association' && right.right === 'read')
      for (const type of new Set([right.member, association?.inverse ?? right.member]))
        found.push(deleting(change, type));
    return found.flatMap((each) => (each === null ? [] : { ...each, change: fingerprintOf(change, each) }));
  });
}

type Found = Omit<Suspect, 'change'> | null;

/** Who has the right by its own rule. */
export function ownConditions({ owners, rule }: Right): Conditions {
  return [...conditionsOf(rule), ...(owners?.where ?? [])];
}

function changed(change: SchemaChange, right: Right, former: Right): Found {
  // A later release may change the rules of its modules.
  if (!isStatedByApp(right.rule) && !isStatedByApp(former.rule) && right.owners?.ends === former.owners?.ends)
    return null;
  if (follows(right.needs, never)) return null;
  // A gain of the right to update is found at the entities.
  const hasSameOwners = former.owners === undefined || former.owners.ends === right.owners?.ends;
  const isNoWider = isWithin(right.rule, former.rule);
  const isProven = isNoWider && (hasSameOwners || right.rule.grants?.length === 0);
  const inputs = inputsOf(change.own, right, isProven ? clausesOf(former.rule) : []);
  const hasSameMeaning = inputs.every((input) => newMeaningOf(change, input) === null);
  if (isProven && hasSameMeaning && !inputs.some((input) => mayReadOtherValues(change, input))) return null;
  const stated = isProven ? noneStated : statedGains(change, right, former);
  const afters = [right, former].map(({ rule }) =>
    JSON.stringify(rule.grants?.flatMap(({ after }) => after ?? []) ?? []),
  );
  const isAboutNew = right.right === 'create' || right.right === 'add' || afters[0] !== afters[1];
  return {
    at: right,
    now: [...ownConditions(right), ...right.needs],
    before: hasSameOwners ? conditionsOf(former.rule) : ownConditions(former),
    stated,
    reason: reasonOf(change, right, former),
    remedy: remedyOf(change, right, former),
    isOnlyRenamed: isProven && hasSameMeaning,
    ...((!isNoWider || (!isProven && right.owners === undefined)) && {
      isUndecided: isAboutNew ? 'always' : 'without data',
      isLoosened: !isNoWider && losesLimit(right.rule, former.rule),
    }),
  };
}

/** Grants that are only added, or that name more people than the former ones, over data that has kept its meaning. */
function statedGains(change: SchemaChange, right: Right, former: Right): Suspect['stated'] {
  const [now, was] = [right.rule, former.rule];
  const [grants, formerGrants] = [now, was].map(({ grants: stated }): Rule => ({ grants: stated, denials: [] }));
  if (isMissing(right, former) || grants === undefined || formerGrants === undefined) return noneStated;
  if (beginsToAdd(change, right) || losesLimit(now, was)) return noneStated;
  const isFirstGrant = former.owners !== undefined && right.owners === undefined;
  if (!isFirstGrant && former.owners?.ends !== right.owners?.ends) return noneStated;
  // The only grant of a rule leaves the denials that it inherits to the rule. Beside another grant, it contains them.
  if (!isWithin(was, grants) && !isWithin(grants, formerGrants)) return noneStated;
  if (added(now.denials, was.denials).length > 0 && added(was.denials, now.denials).length > 0) return noneStated;
  const isSettled = (clause: Clause): boolean => reasonsIn(change, right, [clause]).length === 0;
  const unsettled = now.denials.filter((denial) => !isSettled(denial));
  const misread = was.denials.filter((denial) => unsettled.some((each) => isIn(each, denial) || isIn(denial, each)));
  return { granted: now.grants === null ? [] : anyClause(now.grants.filter(isSettled)), denied: anyClause(misread) };
}

/** Whether a denial is gone, or a grant names the same people under other conditions. Deleting a few words does that, and states nothing. */
function losesLimit(now: Rule, was: Rule): boolean {
  const grantsOf = ({ grants, openedBy }: Rule): readonly Clause[] => grants ?? openedBy ?? [];
  const denied = textsOf([...now.denials, ...grantsOf(now).flatMap(({ exceptions = [] }) => exceptions)]);
  const pathsOnlyIn = (rule: Rule, other: Rule): readonly string[] =>
    grantsOf(rule).flatMap((grant) =>
      textsOf(grantsOf(other)).includes(grant.text) ? [] : pathOf(grant).split(' and '),
    );
  return (
    was.denials.some(({ text }) => !denied.includes(text)) ||
    pathsOnlyIn(was, now).some((path) => pathsOnlyIn(now, was).includes(path))
  );
}

/** For stored data of 0.9.0: unless its schema was strict, a grant to create, update or delete replaced those of `write`. */
function beginsToAdd({ former, own }: SchemaChange, { kind, right }: Right): boolean {
  const isNewlyStrict = own.rules?.isStrict === true && former.declarations.rules?.isStrict !== true;
  return isNewlyStrict && kind === 'entity' && right !== 'read';
}

/** Whether the grants are gone, and nothing says that the right is for everybody. */
function isMissing({ rule }: Right, former: Pick<Right, 'rule'>): boolean {
  return rule.grants === null && rule.openedBy === undefined && former.rule.grants !== null;
}

function isIn(clause: Clause, other: Clause): boolean {
  return follows(conditionsAtStart(clause), conditionsAtStart(other));
}

/** The clauses that may hold where none of the others does. */
function added(clauses: readonly Clause[], others: readonly Clause[]): readonly Clause[] {
  return clauses.filter((clause) => !isWithin({ grants: [clause], denials: [] }, { grants: others, denials: [] }));
}

function reasonsIn(change: SchemaChange, right: Right, clauses: readonly Clause[]): readonly string[] {
  return inputsOf(change.own, right, clauses).flatMap((input) => newMeaningOf(change, input) ?? []);
}

function reasonOf(change: SchemaChange, right: Right, former: Right): string {
  const [now, was] = [right.rule, former.rule];
  if (isMissing(right, former)) return 'its rule is gone';
  const meanings = reasonsIn(change, right, clausesOf(now));
  const [grants, formerGrants] = [now.grants ?? now.openedBy ?? [], was.grants ?? []];
  const gained = was.grants === null && former.owners === undefined ? [] : added(grants, formerGrants);
  const list = (clauses: readonly Clause[]): string => textsOf(clauses).join(', ');
  const [replaced, lifted] = [list(added(formerGrants, grants)), list(added(was.denials, now.denials))];
  if (replaced && meanings.length > 0) return meanings.join(', and ');
  const isInherited = gained.length > 0 && textsOf(gained).every((text) => textsOf(formerGrants).includes(text));
  const granted = isInherited
    ? `${list(gained)} holds for other people`
    : `it is now granted to ${list(gained)}${replaced && ` in place of ${replaced}`}`;
  const parts = [
    ...meanings,
    ...(gained.length > 0 ? [granted] : []),
    ...(gained.length > 0 && beginsToAdd(change, right) ? ['write adds to the other grants'] : []),
    ...(lifted ? [`it is no longer denied to ${lifted}`] : []),
  ];
  return (
    parts.join(', and ') ||
    (right.owners?.ends === former.owners?.ends
      ? 'a renamed field has values under its new name'
      : 'the association belongs to another end')
  );
}

function remedyOf(change: SchemaChange, right: Right, { rule: { grants, denials } }: Right): string {
  const inputs = inputsOf(change.own, right, clausesOf(right.rule));
  const fields = inputs.flatMap((input) => (newMeaningOf(change, input) === null ? [] : fieldName(change.own, input)));
  if (fields.length > 0)
    return `go back to the former schema, and give ${fields.join(' and ')} the right values before a rule depends on that`;
  const granted = grants === null ? [] : `granted it to ${textsOf(grants).join(', ') || 'nobody'}`;
  const denied = denials.length === 0 ? [] : `denied it to ${textsOf(denials).join(', ')}`;
  const texts = [granted, denied].flat().join(', and ');
  const way = beginsToAdd(change, right) ? 'state create, update and delete in place of write, as in' : 'restore';
  return texts ? `${way} the former rule, which ${texts}` : `restore the former declaration of ${right.place}`;
}

/** A type or field that the last schema lacked. An earlier one may have stored data for it. */
function returning(change: SchemaChange, right: Right): Found {
  const { former, own, record } = change;
  const { from, kind, member, rule } = right;
  const isGuarded = record.guards.some(
    (guard) =>
      guard.kind === kind &&
      guard.right === right.right &&
      (kind === 'association' ? guard.type === member : guard.type === from && guard.name === member),
  );
  // For stored data of 0.8.0: only the guard is left of the rule.
  const last = former.removed.get(rightId(right)) ?? (isGuarded ? (isOpen(rule) ? nobody : rule) : undefined);
  if (last === undefined || own.entities.get(from)?.properties.get(member)?.computed !== undefined) return null;
  const isRestored = isWithin(rule, last) && (right.owners === undefined || last.grants === null);
  const ends = kind === 'entity' ? [] : [from, right.to ?? from].flatMap(typesIn);
  const isWithItsType = ends.some((type) => !former.declarations.entities.has(type));
  const wasShown = kind === 'property' && isOpen(last) && former.declarations.rules?.isStrict !== true;
  // The manual says to show a hidden field again by declaring it with the rule that it should have.
  const read = kind === 'association' ? rightsIn(own).get(`association read ${member}`)?.rule : rule;
  const isShownAgain = kind !== 'entity' && !isWithItsType && (read?.grants ?? read?.openedBy) !== undefined;
  if (isRestored && (right.right !== 'read' || isWithItsType || wasShown || own.rules === undefined)) return null;
  return {
    at: right,
    now: [...ownConditions(right), ...right.needs],
    before: never,
    stated: isRestored || isShownAgain ? allStated : noneStated,
    reason: `${right.place} still has what an earlier schema has stored${isRestored ? '' : ', under another rule'}`,
    remedy: `give ${right.place} a rule that is no wider than its last one, or another name, or purge its data first`,
    isRestored,
  };
}

/** A computed property that tells of something hidden, of which it did not tell before. */
function revealing({ former: { declarations }, own }: SchemaChange, right: Right): Found {
  const [now, was] = [own, declarations].map((each) => each.entities.get(right.from)?.properties.get(right.member));
  if (now?.computed === undefined) return null;
  const known = was?.computed === undefined ? [] : revealedBy(declarations, right.from, was);
  const news = revealedBy(own, right.from, now).filter(({ key }) => known.every((each) => each.key !== key));
  if (news.length === 0) return null;
  // Its `includeHidden` was stated for another computation.
  const isUnstated = known.length > 0 && was?.computed?.key !== now.computed.key;
  return {
    at: { ...right, right: 'reveal' },
    now: [...ownConditions(right), ...right.needs],
    before: never,
    stated: isUnstated ? noneStated : allStated,
    reason: `it has includeHidden, and tells of ${news.map(({ name }) => name).join(', ')}, which not all of its readers may read`,
    remedy: 'restore its former computation, or remove includeHidden and narrow its rule',
  };
}

/** A changed `onDelete` of an association that may have stored edges. */
function deleting({ former: { declarations }, own, record }: SchemaChange, type: string): Found {
  const [now, right] = [own.associations.get(type), rightsIn(own).get(`association read ${type}`)];
  const isOld = (each: string): boolean => declarations.entities.has(each);
  if (now === undefined || right === undefined || !record.associations.has(type) || !typesIn(now.fromType).some(isOld))
    return null;
  const was = declarations.associations.get(type);
  if (now.onDelete === was?.onDelete && appliesAlike(was, now)) return null;
  const remedy = `give ${right.place} onDelete: ${was?.onDelete ?? 'DETACH'} again`;
  const common = { now: atTarget(mayDelete(own, now.toType)), before: never, stated: allStated, remedy };
  if (now.onDelete === undefined && was?.onDelete === 'RESTRICT')
    return { ...common, at: { ...right, right: 'release' }, reason: `${right.place} no longer restricts that` };
  if (now.onDelete !== 'CASCADE') return null;
  const [at, reason] = [{ ...right, right: 'delete' }, `${right.place} has CASCADE`];
  // Even if they may delete both, people do not expect to lose their account with its picture.
  const before = cascadesUpwards(own, now) ? never : mayDelete(declarations, now.fromType);
  return { ...common, at, reason, before, stated: noneStated };
}

function appliesAlike(was: AssociationDeclaration | undefined, now: AssociationDeclaration): boolean {
  return was === undefined || typesIn(now.fromType).every((type) => isOneOf(was.fromType, type));
}

function fingerprintOf({ own }: SchemaChange, { at }: NonNullable<Found>): string {
  const inputs = inputsOf(own, at, clausesOf(at.rule)).map((each) =>
    each.property === null
      ? [each.association, each.single, each.toType]
      : [each.property, each.kind, each.defaultValue],
  );
  const computed = own.entities.get(at.from)?.properties.get(at.member)?.computed?.key;
  const afters = at.rule.grants?.map(({ after }) => after);
  return hash('sha256', JSON.stringify([at.key, at.right, conditionsOf(at.rule), afters, inputs, computed])).slice(
    0,
    6,
  );
}
