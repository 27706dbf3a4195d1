/**
 * Finds out for whom conditions hold at stored entities. `Scan` decides them for one client, and this for all at once,
 * so that a comparison need not try each person at each entity.
 */
import type { Declarations } from '../declarations.ts';
import type { Association } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { AssociatedCondition, Condition, Conditions } from '../query/indexed-query.ts';
import { Scan, type ScannedGraph } from '../query/scan.ts';
import { hasConfirmedEmail } from '../rules/callers.ts';
import {
  isAnyPerson,
  isAboutCaller,
  leadsToClient,
  namesClient,
  type CallerCondition,
} from '../rules/client-conditions.ts';
import { targetStep } from '../rules/within.ts';
import { allClients, allPeople, complement, intersection, isEmpty, noClients, only, union } from './audience.ts';
import type { Audience } from './audience.ts';
import type { GraphSample } from './graph-sample.ts';

/** An entity, the association that has led to it, and for the rule of an association its other end. */
export interface Candidate {
  readonly id: EntityId;
  readonly edge: Association | null;
  readonly target?: Candidate;
}

/** Where a list is not read to its end: those for whom the conditions certainly hold, or all for whom they may. */
export type Bound = 'least' | 'most';

/** So many steps on what is already read cost as much as reading an edge. */
const [idsPerUnit, candidatesPerUnit] = [100, 20];

/** Conditions on values read nothing but their entity. */
const noGraph: ScannedGraph = {
  entity: () => null,
  list: () => undefined,
  newest: () => undefined,
  association: () => null,
  charge: () => true,
};
const alone = oncePer((condition: Condition): Conditions => [condition]);

export class AudienceFinder {
  /** Counts the lists that were not read to their end. */
  cuts = 0;
  readonly #declarations: Declarations;
  readonly #sample: GraphSample;
  readonly #people: () => Promise<readonly EntityId[]>;
  readonly #scan: Scan;
  readonly #callers = new Map<string, Audience>();
  readonly #ofLists = oncePer<Condition, Record<Bound, Map<EntityId, Audience>>>(() => ({
    least: new Map(),
    most: new Map(),
  }));

  /** `people`: those for whom conditions on the caller are decided. All others count as not meeting them. */
  constructor(declarations: Declarations, sample: GraphSample, people: () => Promise<readonly EntityId[]>) {
    this.#declarations = declarations;
    this.#sample = sample;
    this.#people = people;
    this.#scan = new Scan(declarations, noGraph);
  }

  readonly charge = (ids: number): void => void (this.#sample.work += ids / idsPerUnit);

  /** One audience for each candidate. */
  async of(where: Conditions, candidates: readonly Candidate[], bound: Bound): Promise<readonly Audience[]> {
    const all = candidates.map((candidate) => ({ candidate, audience: allClients }));
    for (const condition of where) {
      const open = all.filter(({ audience }) => !isEmpty(audience));
      if (open.length === 0) break;
      this.#sample.work += open.length / candidatesPerUnit;
      const found = await this.#ofOne(
        condition,
        open.map(({ candidate }) => candidate),
        bound,
      );
      for (const [nth, each] of open.entries())
        each.audience = intersection([each.audience, found[nth] ?? noClients], this.charge);
    }
    return all.map(({ audience }) => audience);
  }

  async #ofOne(condition: Condition, candidates: readonly Candidate[], bound: Bound): Promise<readonly Audience[]> {
    if (condition.kind === 'not')
      return (await this.of(condition.where, candidates, bound === 'least' ? 'most' : 'least')).map(complement);
    if (condition.kind === 'any') {
      const alternatives: (readonly Audience[])[] = [];
      for (const where of condition.of) alternatives.push(await this.of(where, candidates, bound));
      return candidates.map((_, nth) =>
        union(
          alternatives.map((each) => each[nth] ?? noClients),
          this.charge,
        ),
      );
    }
    if (condition.kind === 'associated' && condition.association === targetStep)
      return this.of(
        condition.where,
        candidates.map((each) => each.target ?? each),
        bound,
      );
    if (condition.kind === 'associated') return this.#ofAssociated(condition, candidates, bound);
    if (namesClient(condition)) return candidates.map(({ id }) => only([id]));
    if (isAboutCaller(condition)) {
      const callers = await this.#ofCaller(condition.caller, bound);
      return candidates.map(() => callers);
    }
    const entities = await this.#sample.entities(candidates.map(({ id }) => id));
    return candidates.map(({ edge }, nth) => {
      const entity = entities[nth];
      return entity && this.#scan.meets({ entity, edge }, alone(condition)) ? allClients : noClients;
    });
  }

  async #ofAssociated(condition: AssociatedCondition, candidates: readonly Candidate[], bound: Bound) {
    const known = this.#ofLists(condition)[bound];
    const owners = [...new Set(candidates.map(({ id }) => id)).difference(known)];
    const lists = (await this.#sample.lists(owners, condition.association)).map(({ edges, complete }) =>
      condition.newest === 1 && edges.length > 0 ? { edges: edges.slice(0, 1), complete: true } : { edges, complete },
    );
    const ends = lists.flatMap(({ edges }) => edges.map((edge) => ({ id: edge.to, edge })));
    // An edge without an inverse outlives the entity to which it leads.
    const hasInverse = this.#declarations.associations.get(condition.association)?.inverse !== null;
    const entities = hasInverse ? null : await this.#sample.entities(ends.map(({ id }) => id));
    const found = (await this.of(condition.where, ends, bound)).map((each, nth) =>
      entities?.[nth] === null ? noClients : each,
    );
    const unread = bound === 'least' ? noClients : condition.where.some(leadsToClient) ? allPeople : allClients;
    let start = 0;
    for (const [nth, id] of owners.entries()) {
      const { edges = [], complete = false } = lists[nth] ?? {};
      if (!complete) this.cuts += 1;
      known.set(
        id,
        union([...found.slice(start, (start += edges.length)), complete ? noClients : unread], this.charge),
      );
    }
    return candidates.map(({ id }) => known.get(id) ?? unread);
  }

  async #ofCaller(caller: CallerCondition, bound: Bound): Promise<Audience> {
    if (isAnyPerson(caller)) return allPeople;
    const key = `${bound} ${caller.key}`;
    const known = this.#callers.get(key);
    if (known !== undefined) return known;
    const people = (await this.#sample.entities(await this.#people())).filter((person) => person !== null);
    const wanted = caller.hasConfirmedEmail;
    const candidates = people
      .filter((person) => wanted === null || wanted === hasConfirmedEmail(this.#declarations, person))
      .map(({ id }) => ({ id, edge: null }));
    const found = await this.of(caller.where, candidates, bound);
    const callers = only(candidates.flatMap(({ id }, nth) => (isEmpty(found[nth] ?? noClients) ? [] : id)));
    this.#callers.set(key, callers);
    return callers;
  }
}
