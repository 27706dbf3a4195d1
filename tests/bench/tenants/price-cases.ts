// The price of a case is its CPU time and its allocated memory for each entity that its answers need.
// It shows a page that is slow at any size.
import type { Case } from './draw-case.ts';
import { sendRound, WrongAnswer, type Cost, type Measurable } from './send-round.ts';

/** A request has a fixed cost, so a shorter answer may cost as much as a page. */
const entitiesMin = 20;

export interface Price extends Cost {
  readonly page: Case;
  /** For a request. */
  readonly entities: number;
  readonly microsecondsEach: number;
  readonly kiBEach: number;
}

/** A figure by which cases are ranked. */
export type Ranked = 'microsecondsEach' | 'kiBEach';

export interface Prices {
  readonly prices: readonly Price[];
  /** The error of each case that has no price. */
  readonly failures: ReadonlyMap<Case, string>;
}

/**
 * The cases take turns, so that none of them pays alone for cold code or a busy moment. A first round builds the
 * indexes. Of the others, the cheapest gives the time, the leanest the memory, and all give the SQL statements.
 */
export async function priceCases(cases: readonly Case[], graph: Measurable, rounds: number): Promise<Prices> {
  const played = new Map<Case, Price[]>(cases.map((page) => [page, []]));
  const failures = new Map<Case, string>();
  for (let round = 0; round <= rounds; round++)
    for (const [page, prices] of played)
      try {
        prices.push(await priceOf(page, graph, round));
      } catch (error) {
        if (!(error instanceof WrongAnswer)) throw error;
        failures.set(page, error.message);
        played.delete(page);
      }
  const prices = [...played.values()].map(([, ...warm]) => {
    const least = (figure: Ranked): Price => warm.reduce((one, other) => (other[figure] < one[figure] ? other : one));
    const { kiB, kiBEach } = least('kiBEach');
    return {
      ...least('microsecondsEach'),
      kiB,
      kiBEach,
      statements: sumOf(warm.map(({ statements }) => statements)) / warm.length,
    };
  });
  return { prices, failures };
}

/** The comparison of sizes uses the rounds before this one. Their requests could find results of SQL in the cache. */
const firstRound = 1_000;

async function priceOf(page: Case, graph: Measurable, round: number): Promise<Price> {
  const { answers, ...cost } = await sendRound(graph, page.requestsOf(firstRound + round), page);
  const entities = sumOf(answers.map((answer) => entitiesIn(JSON.parse(answer)))) / answers.length;
  const charged = Math.max(entities, entitiesMin);
  return { ...cost, page, entities, microsecondsEach: cost.microseconds / charged, kiBEach: cost.kiB / charged };
}

/** The entities that an answer shows or counts. An empty list needs a look-up too, so it counts as one. */
export function entitiesIn(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  const inside = sumOf(Object.values(value).map(entitiesIn));
  if (Array.isArray(value)) return Math.max(inside, 1);
  if ('ref' in value || 'name' in value) return 1 + inside;
  const count = 'totalCount' in value ? value.totalCount : 'count' in value ? value.count : null;
  if (typeof count !== 'number') return inside;
  const shown = 'nodes' in value && Array.isArray(value.nodes) ? value.nodes.length : 0;
  return Math.max(inside + count - shown, 1);
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0);
}
