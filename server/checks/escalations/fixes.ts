/** Proposes edits for each kind of finding, the best first. They are guesses: `../advice/adviser.ts` tries them, and drops the bad ones. */
import { pathOf } from '#server/graph/rules/access-rules.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import { associationName, propertyName } from '#server/graph/schema-names.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import type { Clause } from '#server/graph/rules/access-rules.ts';
import type { Edit } from '../advice/edits.ts';
import { nameOfEdge, needsValue } from './changes.ts';
import { asStated, grants, needsRole, ofEdge, ofEntity, ofProperty } from './demands.ts';
import { standingIn, type Attempt } from './ordinary.ts';
import { directivesText, limitText, statedGrant, statementOf, valueText } from './rule-texts.ts';
import type { Grant, Limit, Statement } from './rule-texts.ts';
import type { Way } from './search.ts';
import { endsOf, fits, isClient, knownOf, propertyOf, reversed, valuesMeeting } from './symbolic-graph.ts';
import type { Edge, ListedValue, SymbolicEntity, Value } from './symbolic-graph.ts';

/** An allowed change that gives the client a right. */
interface Escalation extends Attempt {
  readonly way: Way;
  /** The ways of all findings at the same place. */
  readonly holes: readonly Way[];
}

export function fixOfChange(escalation: Escalation): readonly Edit[] {
  const {
    act,
    chosen: [value],
  } = escalation.change;
  // People must still sign up, only without this association.
  const isSignUp = act === 'create' && grantOf(escalation.way, 'create')?.demand.at.type === escalation.way.client.type;
  if (!isSignUp && (act === 'create' || act === 'delete')) return fixOfEntry(escalation, act);
  return act === 'set' && value ? fixOfProperty(escalation, value) : fixOfAssociation(escalation);
}

/** If the right comes from a value, such as a role, the grant can keep the other values. */
function fixOfEntry(escalation: Escalation, act: 'create' | 'delete'): readonly Edit[] {
  const { way, change, scope } = escalation;
  const grant = grantOf(way, act);
  if (grant === undefined) return [];
  const isAsked = way.reasons.some(({ demand, trail }) => demand.right !== 'read' && trail.includes(scope));
  const { at } = grant.demand;
  for (const { property } of change.start.values.filter(({ entity }) => entity === at)) {
    // Somebody without a part in the scope keeps only the values that give no right at all.
    const harmful =
      act === 'delete' || isAsked
        ? (valuesMeeting(property, knownOf(change.start, { entity: at, property }, 'after')) ?? [])
        : harmfulValues(escalation, grant, property);
    const granted = way.reasons.flatMap(({ demand, value }) =>
      demand === grant.demand && value?.entity === at && value.property === property ? value : [],
    );
    const rest = valuesMeeting(property, granted)?.filter((value) => !harmful.includes(value)) ?? [];
    if (rest.length > 0) return limiting(way, grant, { property, values: rest });
  }
  return withdrawing(escalation, grant);
}

/** The values of a property by which a grant opens any of the holes. */
function harmfulValues(
  { holes }: Escalation,
  { demand, clause }: Grant,
  property: PropertyDeclaration,
): readonly ListedValue[] {
  return holes.flatMap((way) => {
    const entity = way.grants.find((each) => each.demand.rule === demand.rule && each.clause.text === clause.text)
      ?.demand.at;
    return (entity && valuesMeeting(property, knownOf(way, { entity, property }, 'after'))) ?? [];
  });
}

/** What conditions ask of one property of the entity at which they stand. */
function askedOf(
  way: Way,
  { entity, property }: Pick<Value, 'entity' | 'property'>,
  where: Conditions,
): readonly Value[] {
  return leafConditions(where).flatMap((condition) =>
    condition.kind === 'value' && propertyOf(way, entity, condition) === property
      ? { entity, property, condition, isMet: true }
      : [],
  );
}

/** A rule at the property also binds those who create the entity, so it must name them or leave them a default. */
function fixOfProperty(escalation: Escalation, value: Value): readonly Edit[] {
  const {
    way,
    change: { place },
  } = escalation;
  const { entity, property } = value;
  const [stated, updating] = [
    way.grants.find(({ demand }) => demand.rule === ofProperty(way, value).rule),
    grantOf(way, 'update'),
  ];
  if (stated) return withdrawing(escalation, stated);
  const asked = ({ where, after = [] }: Clause): readonly Value[] => askedOf(way, value, [...where, ...after]);
  const kept = keptUpdaters(escalation, entity);
  const creators = (ofEntity(way, 'create', entity).rule.grants ?? [{ text: 'everybody', where: [] }]).filter(
    (clause) => !kept.some(({ path, conditions }) => path === pathOf(clause) && conditions === ''),
  );
  const needed = creators.flatMap(asked);
  const hasDefault = creators.length === 0 || (!needsValue(property) && needed.every((each) => fits(each, null)));
  const [suggested] = needsValue(property)
    ? (valuesMeeting(property, needed)?.filter((each) => !fits(value, each)) ?? [])
    : [];
  const byDefault = hasDefault || suggested === undefined ? '' : `@default(value: ${valueText(property, suggested)}) `;
  const protection = protecting(place, byDefault + directivesText('write', kept));
  if (updating === undefined) return protection;
  const limit = withoutHarmfulValues(escalation, updating, property);
  // A grant that names values is meant to change this property.
  return asked(updating.clause).length > 0 ? limit : [...limit, ...protection, ...withdrawing(escalation, updating)];
}

/** Leaves the other values to those who manage the entries of a group. People would lose their own entry by such a limit. */
function withoutHarmfulValues(escalation: Escalation, grant: Grant, property: PropertyDeclaration): readonly Edit[] {
  const { way, holder, scope } = escalation;
  if (holder === scope || (standingIn(way, scope).length === 0 && !needsRole(grant.clause))) return [];
  const harmful = harmfulValues(escalation, grant, property);
  const granted = askedOf(way, { entity: holder, property }, grant.clause.after ?? grant.clause.where);
  const values = valuesMeeting(property, granted)?.filter((each) => !harmful.includes(each)) ?? [];
  return values.length > 1
    ? limiting(way, grant, { property, values, argument: grant.clause.after ? 'after' : 'where' })
    : [];
}

function fixOfAssociation(escalation: Escalation): readonly Edit[] {
  const { way, holder, scope, isLifting } = escalation;
  const { before, after } = way.only;
  const changed = [after, before].find((each) => each && 'to' in each) ?? way.edges.find(({ from }) => from === holder);
  if (changed === undefined || !('to' in changed)) return [];
  const edge = asStated(way.declarations, changed);
  const isRequired =
    before !== undefined && [edge, reversed(way.declarations, edge)].some((each) => each?.association.required);
  const right = isLifting || isRequired ? 'remove' : 'add';
  const stated = grantAt(way, edge, right);
  if (stated) return withdrawing(escalation, stated);
  const isMovedIn = edge.to === scope && !isClient(way, scope);
  // A grant at an association replaces the right to update, so it must ask for that itself.
  const atBothEnds = { path: `mayUpdate(self) and ${inChargeOf(escalation, 'target')}`, conditions: '' };
  // Anybody may be in charge of the place from which they move an entity, so none of them may remove it there.
  const kept = !isMovedIn ? keptUpdaters(escalation, edge.from) : isRequired ? [] : [atBothEnds];
  // Those who could give themselves a role could also take it from others.
  const isRemovable =
    right === 'add' && !isMovedIn && !isClient(way, scope) && ofEdge(way, 'remove', edge)[0]?.rule.grants === null;
  const texts = isRemovable
    ? [directivesText(['add', 'remove'], kept), `${directivesText('add', kept)} ${directivesText('remove', [])}`]
    : [directivesText(right, kept)];
  return texts.flatMap((text) => protecting(nameOfEdge(way, edge), text));
}

/** Those who may update an entity, and get no right by this change. */
function keptUpdaters(escalation: Escalation, entity: SymbolicEntity): readonly Statement[] {
  const demand = ofEntity(escalation.way, 'update', entity);
  const offending = new Set(
    escalation.holes
      .flatMap((way) => way.grants)
      // Afterwards they may hold the grant that they have just got.
      .flatMap((each) => (each.demand.right === 'read' || each.demand.isAfterUpdate ? [] : each.clause.text)),
  );
  return (demand.rule.grants ?? []).flatMap((clause) => {
    if (!offending.has(clause.text)) return statementOf(clause);
    const path = narrowedPath(escalation, { demand, clause });
    return path === undefined ? [] : { ...statementOf(clause), path };
  });
}

function withdrawing(escalation: Escalation, grant: Grant): readonly Edit[] {
  const { way, scope } = escalation;
  // The rule of a type cannot inherit from itself.
  const isCircular = grant.demand.at === scope && ['update', 'delete'].includes(grant.demand.right);
  const path = isCircular ? undefined : narrowedPath(escalation, grant);
  if (path !== undefined) return replacing(way, grant, [path]);
  return replacing(way, grant, []);
}

/** A text such as `mayRead(self)` stands for several people, some of whom are in charge. They keep the grant. */
function narrowedPath(escalation: Escalation, { demand: { at, target, rule }, clause }: Grant): string | undefined {
  const { way, scope } = escalation;
  const isSeveral =
    clause.isToEverybody === true || (rule.grants ?? []).filter(({ text }) => text === clause.text).length > 1;
  const step = way.edges
    .flatMap((edge) => [edge, reversed(way.declarations, edge) ?? []].flat())
    .find(
      ({ association }) =>
        association.single &&
        endsOf(way, at, association.type, at === way.only.after ? 'after' : 'before').includes(scope),
    );
  const path = at === scope ? 'self' : target === scope ? 'target' : step && associationName(step.association);
  const isMovedIn = escalation.change.act === 'change' && standingIn(way, scope).length === 0;
  if (!isSeveral || path === undefined || isMovedIn || isClient(way, scope)) return undefined;
  return joined(clause, inChargeOf(escalation, path));
}

/** The weakest right to the scope that the client lacks. */
function inChargeOf({ way, scope }: Escalation, path: string): string {
  return `${grants(way, ofEntity(way, 'update', scope)) ? 'mayDelete' : 'mayUpdate'}(${path})`;
}

/** `asking`: the way in which they create the entry. */
export function fixOfOwnInvitation(escalation: Escalation, asking: Way): readonly Edit[] {
  const [value] = escalation.change.chosen;
  return (value && narrowedUpdate(escalation, asking, value)) ?? [];
}

/** Narrows a grant with `after`, if the property has all the values that are needed. Undefined: it has not. */
function narrowedUpdate(escalation: Escalation, asking: Way, value: Value): readonly Edit[] | undefined {
  const { entity, property } = value;
  const grant = grantOf(escalation.way, 'update');
  // Only a way that takes this grant both before and after tells which values it allows.
  const way = escalation.holes.find(
    (each) =>
      each.changed.some((changed) => changed.entity === entity && changed.property === property) &&
      each.grants.every(({ demand, clause }) => demand.right !== 'update' || clause === grant?.clause),
  );
  if (grant?.clause.after === undefined || way === undefined) return undefined;
  const harmful = harmfulValues(escalation, grant, property);
  const harmless = (time: 'before' | 'after'): readonly ListedValue[] => {
    const granted = way.reasons.flatMap(({ demand, value: each }) => (demand.right === 'update' && each) || []);
    return (
      valuesMeeting(property, knownOf({ values: granted }, value, time))?.filter((each) => !harmful.includes(each)) ??
      []
    );
  };
  const chosen = asking.reasons.flatMap(({ demand, value: each }) => (demand.right === 'create' && each) || []);
  const asked = valuesMeeting(property, knownOf({ values: chosen }, value, 'after')) ?? [];
  const isOfOthers = (clause: Clause): boolean => pathOf(clause) !== pathOf(grant.clause);
  const hasInviters = ofEntity(way, 'create', entity).rule.grants?.some(isOfOthers) === true;
  const invited = harmless('before').filter((each) => !asked.includes(each));
  // Those who were invited must still accept.
  if (hasInviters && invited.length > 0) return limiting(way, grant, { property, values: invited });
  const isDecidedByOthers = grant.demand.rule.grants?.some(
    (clause) =>
      isOfOthers(clause) &&
      askedOf(way, value, clause.after ?? []).some((each) => harmful.some((one) => fits(each, one))),
  );
  const rest = harmless('after');
  return (!hasInviters || isDecidedByOthers) && rest.length > 0
    ? limiting(way, grant, { property, values: rest, argument: 'after' })
    : undefined;
}

export function fixOfForgery(way: Way, edge: Edge): readonly Edit[] {
  const creating = grantOf(way, 'create');
  const [place, field] = [nameOfEdge(way, edge), associationName(edge.association)];
  if (creating && edge.association.required) return replacing(way, creating, [joined(creating.clause, field)]);
  if (edge.association.required) return protecting(place, '@access(remove: [])');
  return protecting(place, '@access(add: ["target and mayUpdate(self)"], remove: [])');
}

export function fixOfShare(way: Way, edge: Edge): readonly Edit[] {
  const grant = grantAt(way, edge, 'add');
  const stated = asStated(way.declarations, edge);
  const own = `mayUpdate(${stated.from === edge.from ? 'self' : 'target'})`;
  return grant ? replacing(way, grant, [joined(grant.clause, own)]) : [];
}

/** Those may put an entity there who read it by that association, who are in charge there, or who have a role in the app. */
export function fixOfIntrusion(way: Way, edge: Edge): readonly Edit[] {
  const { from, to, association } = edge;
  const field = associationName(association);
  const through = (ofEntity(way, 'read', from).rule.grants ?? []).filter((clause) => follows(clause, edge));
  const paths = through.map((clause) => atTarget(pathOf(clause), field));
  if (paths.includes(undefined) || asStated(way.declarations, edge) !== edge) return [];
  const inCharge = ofEntity(way, 'update', to).rule.grants?.length ? ['mayUpdate(target)'] : [];
  const allowed = [...paths.flatMap((path) => path ?? []), ...inCharge];
  const stated = grantAt(way, edge, 'add');
  if (stated)
    return replacing(
      way,
      stated,
      allowed.map((path) => joined(stated.clause, path)),
    );
  const writers = (['create', 'update'] as const).flatMap((right) => ofEntity(way, right, from).rule.grants ?? []);
  // A grant at an association replaces the right to update, so it must ask who changes the entity.
  const statements = writers.flatMap((clause) =>
    needsRole(clause) || follows(clause, edge)
      ? statementOf(clause)
      : allowed.map((path) => ({ ...statementOf(clause), path: joined(clause, path) })),
  );
  const grant = grantOf(way, 'create') ?? grantOf(way, 'update');
  const fromHere = allowed.map((path) => path.replace(/\btarget\b/, field));
  return [
    ...(grant
      ? replacing(
          way,
          grant,
          fromHere.map((path) => joined(grant.clause, path)),
        )
      : []),
    ...protecting(nameOfEdge(way, edge), directivesText('add', statements)),
  ];
}

/** Restates `team.players` or `may(member, team)` from the other end of `team`. Undefined: the text does not begin there. */
function atTarget(text: string, field: string): string | undefined {
  const start = new RegExp(`^(may\\w*\\((?:\\w+, *)?)?${field}\\b`);
  return text
    .split(' and ')
    .find((part) => start.test(part))
    ?.replace(start, '$1target');
}

function follows({ where }: Clause, { association }: Edge): boolean {
  return leafConditions(where).some((each) => each.kind === 'associated' && each.association === association.type);
}

/** Only a grant that leads through the hidden end is narrowed. Other readers may well be meant to read the entity all the same. */
export function fixOfHiddenEnd(way: Way, { to, association }: Edge): readonly Edit[] {
  const [grant] = way.grants;
  if (!grant || !way.reasons.some(({ trail, value }) => !value && trail.includes(to))) return [];
  return replacing(way, grant, [joined(grant.clause, `mayRead(${associationName(association)})`)]);
}

/** `other`: the entry that meets the `where`. */
export function fixOfOtherEntry(way: Way, grant: Grant, other: SymbolicEntity): readonly Edit[] {
  const field = other.via ? associationName(other.via.association) : '';
  const conditions = [
    ...new Set(way.values.flatMap(({ entity, property }) => (entity === other ? property : []))),
  ].flatMap((property) => {
    const texts =
      valuesMeeting(property, knownOf(way, { entity: other, property }, 'after'))?.map((each) =>
        valueText(property, each),
      ) ?? [];
    if (texts.length === 0) return [];
    return `${propertyName(property)}: ${texts.length === 1 ? texts.join() : `[${texts.join(', ')}]`}`;
  });
  const [stated, list] = [pathOf(grant.clause), new RegExp(`\\b${field}\\b(?!\\()`)];
  // A text such as `may(member)` does not name the list, so its paths are spelled out.
  const spelled = way.reasons.flatMap(({ trail, value }) =>
    value ? [] : trail.flatMap(({ via }) => (via ? associationName(via.association) : [])).join('.'),
  );
  const full = list.test(stated)
    ? stated
    : joined(grant.clause, spelled.filter((each) => list.test(each)).join(' and '));
  const path = full.replace(list, `${field}(${conditions.join(', ')})`);
  return [{ kind: 'inline-where', grant: statedGrant(way, grant), path }];
}

export function limiting(way: Way, grant: Grant, limit: Limit): readonly Edit[] {
  // `limitText` cannot find the end of a block string.
  if (grant.clause.text.includes('"""')) return [];
  const { argument = 'where' } = limit;
  return [{ kind: 'limit', grant: statedGrant(way, grant), argument, condition: limitText(grant.clause, limit) }];
}

function replacing(way: Way, grant: Grant, paths: readonly string[]): readonly Edit[] {
  return [{ kind: 'replace', grant: statedGrant(way, grant), paths: [...new Set(paths)] }];
}

function protecting(place: string, directives: string): readonly Edit[] {
  return [{ kind: 'protect', place, directives }];
}

/** The text for those who have a grant and also meet a path. */
function joined(clause: Clause, path: string): string {
  const own = pathOf(clause);
  return own === 'everybody' || (own === 'signedIn' && !path.startsWith('mayRead')) ? path : `${own} and ${path}`;
}

function grantOf(way: Way, right: Grant['demand']['right']): Grant | undefined {
  return way.grants.find(({ demand }) => demand.right === right);
}

/** The grant at one association. A new entity may have several associations with rules. */
function grantAt(way: Way, edge: Edge, right: 'add' | 'remove'): Grant | undefined {
  const [stated] = ofEdge(way, right, edge);
  return way.grants.find(({ demand }) => demand.rule === stated?.rule);
}
