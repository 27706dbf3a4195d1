/**
 * A minimum or maximum cannot be taken back like a summand: when the greatest value leaves, the next one is needed. So
 * the owner of the list has a _ranking_, a hidden list of associations to its entries. Their times stand for the values,
 * so the best entry comes first. Caches and the database keep it in order like any list, and a commit reads only its head.
 */
import type { CacheKey, ListPrefix } from '../cache-key.ts';
import type { Summation } from '../declarations.ts';
import type { Association } from '../entity.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import type { TimeMs } from '../identifiers.ts';
import { timeMsMax, timeMsMin } from '../limits.ts';
import { sortableNumber } from '../query/property-indexes.ts';
import { emptyAccumulator, type Accumulator } from './accumulator.ts';
import { rankingOf } from './ranking-types.ts';

export type Ends = Pick<Association, 'from' | 'to'>;

/** What `rank` reads. */
export function keysOfRank({ key: type }: Summation, { from, to }: Ends): readonly CacheKey[] {
  return [
    { kind: 'association', from, type, to },
    { kind: 'count', from, type },
  ];
}

/** Gives an entry its place in the ranking. `value` null: it has none. Throws KeysMissing. */
export function rank(draft: GraphDraft, summation: Summation, { from, to }: Ends, value: number | null): void {
  const edge = { from, declaration: rankingOf(summation), to };
  const before = draft.association(from, summation.key, to);
  if (value === (before && valueOf(summation, before))) return;
  if (value === null) draft.removeEdge(edge);
  else draft.putEdge(edge, { ...placeOf(summation, value), isNew: before === null });
}

/** The accumulator that holds only the value of the first entry of a ranking. */
export function accumulatorOfBest(summation: Summation, { edges: [best] }: ListPrefix): Accumulator {
  return best === undefined ? emptyAccumulator : [1, String(valueOf(summation, best))];
}

/** The range of times has room for 48 bits of a Float, which are at least ten decimal digits. */
const floatHexDigits = 12;

/** A whole number is its own time, and needs no properties. */
function placeOf(summation: Summation, value: number): Pick<Association, 'time' | 'properties'> {
  const rising =
    summation.property?.kind === 'Float'
      ? timeMsMin + Number.parseInt(sortableNumber(value).slice(1, 1 + floatHexDigits), 16)
      : Math.max(timeMsMin, Math.min(Math.floor(value), timeMsMax));
  return { time: bestFirst(summation, rising), properties: rising === value ? {} : { value } };
}

function valueOf(summation: Summation, { time, properties }: Association): number {
  return Number(properties['value'] ?? bestFirst(summation, time));
}

/** Lists begin with the latest time, so a minimum mirrors the range. Mirroring twice changes nothing. */
function bestFirst({ kind }: Summation, time: number): TimeMs {
  return kind === 'max' ? time : timeMsMin + timeMsMax - time;
}
