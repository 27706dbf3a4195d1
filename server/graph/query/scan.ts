/** Decides conditions in memory, for one entity at a time: in rules, along paths and in bulk mutations. It must agree with `server/store/criteria.ts`. */
import { bound } from '../bound.ts';
import type { ListPrefix } from '../cache-key.ts';
import type { Association, Entity, JsonValue, Properties } from '../entity.ts';
import { GraphError } from '../errors.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { hasWords, soughtBeginnings } from './has-words.ts';
import { searchedType } from './word-search.ts';
import { boundIds, clientParameter, type IdParameters } from './id-parameters.ts';
import { withJoinedSteps } from './joined-steps.ts';
import { isAboutEdge } from './indexed-query.ts';
import type {
  AssociatedCondition,
  Condition,
  Conditions,
  IndexCondition,
  TimeCondition,
  KeyedCombination,
} from './indexed-query.ts';
import { operators } from './operators.ts';
import { namedKey, type NamedKey } from './named-keys.ts';
import { reverseLookup, hasReverseLookup } from './reverse-lookup.ts';
import { absentValue, declaredIndex, valueForm, valueOfEntity } from './property-indexes.ts';
import type { IndexForm, IndexDeclarations, IndexedProperty } from './property-indexes.ts';
import { valueIn } from '../schema-names.ts';
import { comparisonsPerStep, stepsToFold, stepsToParse, type Meter } from './steps.ts';
import { leafConditions } from '../rules/logic.ts';

/** Whether something holds. Undefined: that depends on values that are not known. */
export type Truth = boolean | undefined;

/** The graph that conditions read. Undefined: the value is not known yet. It counts its own look-ups, and the scan charges it for all other work. */
export interface ScannedGraph extends Meter {
  entity(id: EntityId): Entity | null | undefined;
  /** At least the newest `length` edges, or all. */
  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined;
  /** Their ends, if these are faster to read. */
  ends?(from: EntityId, type: AssociationType, length: number): readonly EntityId[] | undefined;
  /** Whether `ends` may have more than the graph does, so that only `association` proves an edge. */
  readonly hasSpareEnds?: boolean;
  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined;
  /** The end of the newest edge. Null if the list is empty. */
  newest(from: EntityId, type: AssociationType): EntityId | null | undefined;
  /** At least the entities that have the values of this key. Null: the keys cannot tell that now. */
  holdersOf?(combination: KeyedCombination, key: string): readonly EntityId[] | null | undefined;
  /** Runs the search of a list, or of a part of one, unless its result is known. Many entities lead to the same list, as tasks to their team's members. */
  once?(condition: AssociatedCondition, part: EntityId | string, search: () => Truth): Truth;
  /** Decides a condition on a list that is too long for a scan. Without this, such a list is refused unless a match is found. */
  askDatabase?(from: EntityId, condition: AssociatedCondition): Truth;
  /** The database knows only the present. So a scan of the past reads a long list as far as it may before it asks. */
  readonly isPast?: boolean;
}

/** Stands for properties of the past that are no longer known. Conditions on them stay undecided. */
export const lostProperties: Properties = {};

/** An entity, and the association by which it is in its list; null: it is in none. */
export interface Scanned {
  readonly entity: Entity;
  readonly edge: Association | null;
}

/** How many entities of a list are looked at for one condition. */
const associatedMax = 10_000;
/** The same where the database can decide about a longer list. */
const beforeDatabaseMax = bound(associatedMax, { small: 2 });
/** Most lists are short, or have a match near their head. So this many entries are checked before the rest is loaded. */
const headLength = bound(16, { small: 1 });
/** If both a list and the reverse lookup are longer than was tried, the next try reads this many times as much. */
const growth = 8;
/** Up to this many entries are looked up in a list one by one. For more, a list that is at most `growth` times longer is read as ids. */
const lookedUpMax = bound(4, { small: 1 });

type AskedValue = Pick<IndexCondition, 'property' | 'isOfAssociation'> & Partial<IndexCondition>;

/** The value of an entity, or of its association, in an index; for `contains`, all of it. Undefined: the schema declares no such index, or the meter refuses. */
export function indexedValue(
  declarations: IndexDeclarations,
  { entity, edge }: Scanned,
  asked: AskedValue,
  meter: Meter,
): string | undefined {
  const { property, isOfAssociation = false } = asked;
  const type = isOfAssociation ? (edge?.type ?? '') : entity.type;
  const index = declaredIndex(declarations, { type, property, isOfAssociation });
  return index && meteredValue(index, entity, edge, asked, meter);
}

/** The same for a known index. Undefined also if the properties are lost. */
export function meteredValue(
  { form, property }: Pick<IndexedProperty, 'form' | 'property'>,
  entity: Entity,
  edge: Pick<Association, 'properties'> | null,
  { isOfAssociation, operator }: AskedValue,
  meter: Meter,
): string | undefined {
  const holder = isOfAssociation ? edge : entity;
  if (holder !== null && (!meter.charge(stepsToParse(holder)) || holder.properties === lostProperties))
    return undefined;
  const stored = isOfAssociation ? valueIn(property, edge?.properties ?? {}) : valueOfEntity(property, entity);
  if (form.textOrder !== undefined && !meter.charge(stepsToFold([stored]))) return undefined;
  return comparedForm(form, operator)(stored);
}

/** Whether null meets the condition. A value that the client may not read is null for it, and not its default. */
export function isMetByNull(condition: IndexCondition): boolean {
  return isInRange(operators[condition.operator].needsWholeText ? '' : absentValue, condition);
}

function comparedForm(
  { valueOf, wholeOf = valueOf }: IndexForm,
  operator?: IndexCondition['operator'],
): IndexForm['valueOf'] {
  return operator && operators[operator].needsWholeText ? wholeOf : valueOf;
}

/** An entity that conditions are about. It is only loaded if one of them needs more than its id. */
interface Candidate {
  id: EntityId;
  edge: Association | null;
  entity: Entity | null | undefined;
  /** The last value that was computed of it. Folding a long text takes milliseconds, and a hundred conditions may be about it. */
  values: KnownValue | null;
}

/** An entry of a list: its edge, or only the end of that. */
type Listed = Association | EntityId;

interface KnownValue {
  readonly key: string;
  readonly value: string;
  readonly earlier: KnownValue | null;
}

interface Source {
  readonly declarations: IndexDeclarations;
  readonly graph: ScannedGraph;
  readonly parameters: ScanOptions['parameters'];
  readonly knownEdge: ScanOptions['knownEdge'];
  /** What is known about the entities to which single associations have led. Null: the graph may change. */
  readonly decided: Map<ListSearch, Map<EntityId, boolean>> | null;
  /** The same for the reverse lookups, which many lists share. */
  readonly reverseLookups: Map<ListSearch, ReverseLookup> | null;
}

/** What one scan knows about the entries that a condition can match, in any list. */
interface ReverseLookup {
  /** A lower bound on the number of matching entries. */
  exceeds: number;
  /** The number of list entries that were checked instead. */
  checked: number;
  /** Those that may be in the list of an entity. Null: they are not found yet. */
  entriesOf: ((owner: EntityId) => readonly EntityId[]) | null;
  /** All entries, if they are many and each may be in any list. */
  all?: ReadonlySet<EntityId>;
}

export interface ScanOptions {
  /** The graph does not change while the scan is used. Conditions about an author are then decided once for all their posts. */
  readonly isFrozen?: boolean;
  readonly parameters?: IdParameters;
  /** Whether an association exists, if that is known without looking it up. */
  readonly knownEdge?: (from: EntityId, type: AssociationType, to: EntityId) => Truth;
}

/** Compiled conditions. */
type Check = (candidate: Candidate, source: Source) => Truth;

/**
 * Decides whether entities meet conditions. It goes on past a value that is not known, so that all missing ones can be loaded together. Each array
 * of conditions is compiled at its first use, so pass the same one for all entities.
 */
export class Scan {
  readonly #source: Source;

  constructor(
    declarations: IndexDeclarations,
    graph: ScannedGraph,
    { isFrozen, parameters, knownEdge }: ScanOptions = {},
  ) {
    this.#source = {
      declarations,
      graph,
      parameters,
      knownEdge,
      decided: isFrozen ? new Map() : null,
      reverseLookups: isFrozen ? new Map() : null,
    };
  }

  meets({ entity, edge }: Scanned, where: Conditions): Truth {
    return this.#compiled(where)({ id: entity.id, edge, entity, values: null }, this.#source);
  }

  /** The same for an entity that need not be loaded. */
  holdsFor(id: EntityId, where: Conditions): Truth {
    return this.#compiled(where)({ id, edge: null, entity: undefined, values: null }, this.#source);
  }

  /** Those of these entries that are known to meet the conditions. Conditions about an edge need it, and not only its end. */
  among<Entry extends EntityId | Association>(entries: readonly Entry[], where: Conditions): readonly Entry[] {
    const check = this.#compiled(where);
    const candidate: Candidate = { id: clientParameter, edge: null, entity: undefined, values: null };
    return entries.filter((entry: EntityId | Association) => {
      candidate.id = typeof entry === 'number' ? entry : entry.to;
      candidate.edge = typeof entry === 'number' ? null : entry;
      candidate.entity = undefined;
      candidate.values = null;
      return check(candidate, this.#source) === true;
    });
  }

  #compiled(where: Conditions): Check {
    let check = precompiledChecks.get(where);
    if (check === undefined) precompiledChecks.set(where, (check = checkOfAll(withJoinedSteps(where))));
    return check;
  }
}

const precompiledChecks = new WeakMap<Conditions, Check>();

/** For conditions that many scans will decide, which then need not compile them again. Returns them. */
export function precompiled(where: Conditions): Conditions {
  precompiledChecks.set(where, checkOfAll(where));
  return where;
}

function checkOfAll(where: Conditions): Check {
  return precompiledChecks.get(where) ?? combined(where.map(checkOf), false);
}

/** One part with the result `decisive` decides for all of them. */
function combined(parts: readonly Check[], decisive: boolean): Check {
  if (parts.length === 1 && parts[0] !== undefined) return parts[0];
  return (candidate, source) => {
    let result: Truth = !decisive;
    for (const part of parts) {
      const isMet = part(candidate, source);
      if (isMet === decisive) return decisive;
      if (isMet === undefined) result = undefined;
    }
    return result;
  };
}

function checkOf(condition: Condition): Check {
  switch (condition.kind) {
    case 'ids': {
      const { ids } = condition;
      return ({ id }, { parameters }) => boundIds(ids, parameters).includes(id);
    }
    case 'time':
      return ({ edge }) => isInTime(edge, condition);
    case 'any':
      return combined(condition.of.map(checkOfAll), true);
    case 'not': {
      const check = checkOfAll(condition.where);
      return (candidate, source) => negated(check(candidate, source));
    }
    case 'associated':
      return new ListSearch(condition).check();
    case 'type':
      return checkOfEntity(({ type }) => type === condition.type);
    case 'deleting':
      return checkOfEntity(({ deletingKey }) => deletingKey !== null);
    case 'value':
      return checkOfValue(condition);
    case 'words': {
      const sought = soughtBeginnings(condition);
      return checkOfEntity((entity, { declarations, graph }) => {
        const searched = searchedType(declarations, entity.type);
        return searched !== undefined && hasWords(searched, sought, entity, graph);
      });
    }
  }
}

function checkOfEntity(isMet: (entity: Entity, source: Source) => Truth): Check {
  return (candidate, source) => {
    const entity = (candidate.entity ??= source.graph.entity(candidate.id));
    if (!entity) return entity === null ? false : undefined;
    return isMet(entity, source);
  };
}

function checkOfValue(condition: IndexCondition): Check {
  const { isOfAssociation = false, operator, property } = condition;
  // A text need not be folded to see that it is there.
  const asksPresence = operator === '>' && condition.values[0] === absentValue;
  const key = `${asksPresence} ${operators[operator].needsWholeText} ${isOfAssociation} ${property}`;
  const compare = (candidate: Candidate, entity: Entity, index: IndexedProperty, graph: ScannedGraph): Truth => {
    const { edge, values: earlier } = candidate;
    let known = earlier;
    while (known !== null && known.key !== key) known = known.earlier;
    if (known === null) {
      const value = meteredValue(index, entity, edge, condition, graph);
      if (value === undefined) return undefined;
      known = candidate.values = { key, value, earlier };
    }
    const comparisons = condition.values.length + known.value.length / 8;
    return graph.charge(comparisons / comparisonsPerStep) ? isInRange(known.value, condition) : undefined;
  };
  let last: CheckedProperty | undefined;
  return (candidate, { declarations, graph }) => {
    const { id, edge } = candidate;
    const entity = (candidate.entity ??= graph.entity(id));
    if (!entity) return entity === null ? false : undefined;
    const type = isOfAssociation ? (edge?.type ?? '') : entity.type;
    if (last?.type !== type || last.declarations !== declarations) {
      const found = declaredIndex(declarations, { type, property, isOfAssociation });
      const index = found && asksPresence ? { ...found, form: valueForm(found.property) } : found;
      last = { declarations, type, index, truths: isOfAssociation ? undefined : index && truthsOf(index, condition) };
    }
    const { index, truths } = last;
    if (index === undefined) return false;
    const isAtHand = truths !== undefined && stepsToParse(entity) === 0;
    return (
      (isAtHand ? truths.get(valueOfEntity(index.property, entity)) : undefined) ??
      compare(candidate, entity, index, graph)
    );
  };
}

interface CheckedProperty {
  readonly declarations: IndexDeclarations;
  readonly type: string;
  readonly index: IndexedProperty | undefined;
  /** The result for each stored value, if the property has only a few. */
  readonly truths: ReadonlyMap<unknown, boolean> | undefined;
}

const fewValuesMax = 16;

function truthsOf({ form, property }: IndexedProperty, condition: IndexCondition): CheckedProperty['truths'] {
  const values: readonly JsonValue[] | undefined = property.kind === 'Boolean' ? [false, true] : property.values;
  if (values === undefined || values.length > fewValuesMax) return undefined;
  const compared = comparedForm(form, condition.operator);
  return new Map(values.map((value) => [value, isInRange(compared(value), condition)]));
}

/**
 * Finds out whether an association leads to an entity that meets conditions. If these name somebody, as in "Ada has a membership in this group", it looks
 * up the key of a unique combination. Without one it walks from the shorter side: through the group's memberships, or through Ada's.
 */
class ListSearch {
  readonly #condition: AssociatedCondition;
  readonly #checkEnd: Check;
  readonly #key: NamedKey | undefined;
  readonly #needsEdges: boolean;

  constructor(condition: AssociatedCondition) {
    this.#condition = condition;
    this.#checkEnd = checkOfAll(condition.where);
    this.#key = namedKey(condition);
    this.#needsEdges = condition.where.some(isAboutEdge);
  }

  check(): Check {
    const { where, newest } = this.#condition;
    if (newest === 1) return this.#checkOfSingle();
    const named = where.find((each) => each.kind === 'ids')?.ids;
    const isTwoWay = where.some(hasReverseLookup);
    return ({ id }, source) => {
      const ids = named && boundIds(named, source.parameters);
      // The list may be long, so the edges themselves are looked up.
      if (ids !== undefined && ids.length <= headLength) return this.#leadsToOneOf(id, ids, source);
      return this.#searchOnce(id, isTwoWay, source);
    };
  }

  #checkOfSingle(): Check {
    const { association, where } = this.#condition;
    const newestEdge = (from: EntityId, graph: ScannedGraph) => {
      const prefix = graph.list(from, association, 1);
      return prefix && (prefix.edges[0] ?? null);
    };
    if (this.#needsEdges) return ({ id }, source) => this.#isMatch(newestEdge(id, source.graph), source);
    const isEnough = where.length === 0 && this.#condition.inverse !== null;
    const isRemembered = leafConditions(where).some(({ kind }) => kind !== 'ids');
    return ({ id }, source) => {
      const end = source.graph.newest(id, association);
      if (end === undefined || end === null) return end === null ? false : undefined;
      return isEnough || (isRemembered ? this.#isMatchOnce(end, source) : this.#isMatchAt(end, null, source));
    };
  }

  #searchOnce(id: EntityId, isTwoWay: boolean, source: Source): Truth {
    return this.#once(id, source, () => {
      const holders = this.#holdersOfKey(id, source);
      if (holders !== null) return holders && this.#hasOneOf(id, holders, source);
      return isTwoWay ? this.#searchShorterSide(id, source) : this.#search(id, headLength, source);
    });
  }

  /** At least the entries that match. Null: no key finds them. */
  #holdersOfKey(owner: EntityId, { graph, parameters }: Source): readonly EntityId[] | null | undefined {
    if (!this.#key || !graph.holdersOf) return null;
    const key = this.#key.at(owner, parameters);
    return key === undefined ? null : graph.holdersOf(this.#key.combination, key);
  }

  #searchShorterSide(from: EntityId, source: Source): Truth {
    const way: ReverseLookup = source.reverseLookups?.get(this) ?? { exceeds: 0, checked: 0, entriesOf: null };
    source.reverseLookups?.set(this, way);
    const lengthMax = prefersDatabase(source.graph) ? beforeDatabaseMax : associatedMax;
    const longer = (length: number): number => Math.min(growth * length, lengthMax);
    for (let length = Math.max(headLength, way.all?.size ?? 0); ; length = longer(length)) {
      // The reverse lookup serves all lists, so it may cost as much as these have together.
      const worth = way.checked > longer(way.exceeds) ? Math.max(length, longer(way.exceeds)) : length;
      if (way.entriesOf === null && way.exceeds < worth && !this.#goBack(way, worth, source)) return undefined;
      const entries = way.entriesOf?.(from);
      const isShorter = entries !== undefined && entries.length <= length;
      if (isShorter && way.all === undefined) return this.#hasOneOf(from, entries, source);
      if (!isShorter && length === lengthMax) return this.#search(from, length, source);
      const listedMax = isShorter ? Math.min(growth * entries.length, lengthMax) : length;
      const listed = this.#listed(from, listedMax + 1, source);
      if (listed === undefined) return undefined;
      if (listed.length <= listedMax) return this.#hasMatchAmong(from, listed, way, source);
      if (isShorter) return this.#hasOneOf(from, entries, source);
    }
  }

  /** At least the newest `length` entries of a list, or all. */
  #listed(from: EntityId, length: number, { graph }: Source): readonly Listed[] | undefined {
    const { association } = this.#condition;
    if (graph.ends && !this.#needsEdges) return graph.ends(from, association, length);
    return graph.list(from, association, length)?.edges;
  }

  /** For "a friend of mine is among Bob's friends", it intersects the two lists, and checks only what both have. */
  #hasMatchAmong(from: EntityId, listed: readonly Listed[], way: ReverseLookup, source: Source): Truth {
    const isUnproven = source.graph.hasSpareEnds === true && !this.#needsEdges;
    if (way.all !== undefined || isUnproven) {
      const common = listed.filter(
        (each): each is EntityId => typeof each === 'number' && way.all?.has(each) !== false,
      );
      return this.#hasOneOf(from, common, source, !isUnproven);
    }
    const isMet = this.#hasMatch(from, listed, source);
    if (isMet !== undefined) way.checked += listed.length;
    return isMet;
  }

  /** Notes in `way` what it finds. Returns false if values are missing. */
  #goBack(way: ReverseLookup, lengthMax: number, source: Source): boolean {
    const { inverse, where } = this.#condition;
    const entries = reverseLookup(where, source, lengthMax);
    if (entries === null) way.exceeds = lengthMax;
    if (!entries) return entries === null;
    if (inverse === null || source.declarations.associations?.get(inverse)?.single !== true) {
      way.entriesOf = () => entries;
      if (entries.length > lookedUpMax && source.graph.ends && !this.#needsEdges) way.all = new Set(entries);
      return true;
    }
    // Each entry tells to which list it belongs, unless its single association was a list before.
    const owners = entries.map((entry) => source.graph.list(entry, inverse, 2)?.edges);
    if (!owners.every((edges) => edges !== undefined)) return false;
    const byOwner = Map.groupBy(entries, (_, nth) => (owners[nth]?.length === 1 ? owners[nth][0]?.to : null));
    way.entriesOf = (owner) => [...(byOwner.get(owner) ?? []), ...(byOwner.get(null) ?? [])];
    return true;
  }

  /** `areListed`: their edges are known to exist. */
  #hasOneOf(from: EntityId, entries: readonly EntityId[], source: Source, areListed = false): Truth {
    const isMatch = (to: EntityId) =>
      areListed
        ? this.#isMatchAt(to, null, source)
        : this.#isMatch(source.graph.association(from, this.#condition.association, to), source);
    return this.#someInParts(entries, isMatch, (part) => `${from} to ${part.join()}`, source);
  }

  #leadsToOneOf(from: EntityId, ids: readonly EntityId[], source: Source): Truth {
    const { association, inverse, where } = this.#condition;
    const knownEdge = inverse !== null && where.length === 1 ? source.knownEdge : undefined;
    let any: Truth = false;
    // A closure would take memory for each entry of a list.
    for (const to of ids) {
      const holds =
        knownEdge?.(from, association, to) ?? this.#isMatch(source.graph.association(from, association, to), source);
      if (holds === true) return true;
      if (holds === undefined) any = undefined;
    }
    return any;
  }

  #isMatchOnce(end: EntityId, source: Source): Truth {
    let decided = source.decided?.get(this);
    if (decided === undefined) source.decided?.set(this, (decided = new Map()));
    let isMet = decided?.get(end);
    if (isMet !== undefined) return isMet;
    isMet = this.#isMatchAt(end, null, source);
    if (isMet !== undefined) decided?.set(end, isMet);
    return isMet;
  }

  /** Looks for a match among the first `length` edges, and then among the rest. */
  #search(from: EntityId, length: number, source: Source): Truth {
    const { graph } = source;
    const condition = this.#condition;
    const prefix = graph.list(from, condition.association, length);
    if (prefix === undefined) return undefined;
    const isAll = prefix.complete && prefix.edges.length <= length;
    const lengthMax = prefersDatabase(graph) ? beforeDatabaseMax : associatedMax;
    const isTooLong = !isAll && length === lengthMax;
    const isMet = !(isTooLong && prefersDatabase(graph)) && this.#hasMatch(from, prefix.edges.slice(0, length), source);
    if (isMet !== false || isAll) return isMet;
    if (!isTooLong) return this.#search(from, lengthMax, source);
    if (graph.askDatabase === undefined) throw tooManyAssociated();
    return graph.askDatabase(from, condition);
  }

  #hasMatch(from: EntityId, listed: readonly Listed[], source: Source): Truth {
    return this.#someInParts(
      listed,
      (each) => (typeof each === 'number' ? this.#isMatchAt(each, null, source) : this.#isMatch(each, source)),
      (_, start) => `${from} ${start}`,
      source,
    );
  }

  /** Many items are checked in parts, between which a query can pause. */
  #someInParts<Item>(
    items: readonly Item[],
    test: (item: Item) => Truth,
    nameOf: (part: readonly Item[], start: number) => string,
    source: Source,
  ): Truth {
    if (items.length <= headLength) return some(items, test);
    const starts = Array.from({ length: Math.ceil(items.length / headLength) }, (_, part) => part * headLength);
    return some(starts, (start) => {
      const part = items.slice(start, start + headLength);
      return this.#once(nameOf(part, start), source, () => some(part, test));
    });
  }

  #once(part: EntityId | string, { graph }: Source, search: () => Truth): Truth {
    return graph.once ? graph.once(this.#condition, part, search) : search();
  }

  /** Whether the edge exists, and leads to an entity that meets the conditions. */
  #isMatch(edge: Association | null | undefined, source: Source): Truth {
    if (!edge) return edge === null ? false : undefined;
    return this.#isMatchAt(edge.to, edge, source);
  }

  #isMatchAt(id: EntityId, edge: Association | null, source: Source): Truth {
    const candidate: Candidate = { id, edge, entity: undefined, values: null };
    const isMet = this.#checkEnd(candidate, source);
    if (isMet === false || this.#condition.inverse !== null) return isMet;
    // An edge without an inverse outlives the entity to which it leads.
    const entity = candidate.entity ?? source.graph.entity(id);
    return entity === null ? false : entity && isMet;
  }
}

function prefersDatabase(graph: ScannedGraph): boolean {
  return graph.askDatabase !== undefined && graph.isPast !== true;
}

export function tooManyAssociated(): GraphError {
  return new GraphError(
    'LIMIT_EXCEEDED',
    `a condition is about a list with more than ${associatedMax} entities: ask about the entities at its other end`,
  );
}

/** Whether the test holds for one of the items. */
export function some<Item>(items: readonly Item[], test: (item: Item) => Truth): Truth {
  let any: Truth = false;
  for (const item of items) {
    const holds = test(item);
    if (holds === true) return true;
    if (holds === undefined) any = undefined;
  }
  return any;
}

function negated(truth: Truth): Truth {
  return truth === undefined ? undefined : !truth;
}

function isInTime(edge: Association | null, { since, until }: TimeCondition): boolean {
  return edge !== null && edge.time >= (since ?? -Infinity) && edge.time < (until ?? Infinity);
}

function isInRange(value: string | undefined, { operator, values }: IndexCondition): boolean {
  return value !== undefined && operators[operator].holds(value, values);
}
