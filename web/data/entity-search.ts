import { useMemo } from 'react';
import { useQuery } from 'urql';
import { useSettled } from '../social/people/person-picker.tsx';
import { entitiesIn, findDocument } from './entity-documents.ts';
import type { EntityType } from './entity-types.ts';
import { distinct, useExactMatches } from './exact-matches.ts';

const AFTER_TYPING_MS = 120;
/** Texts by which lists are filtered may not be longer. */
const CHARACTERS_MAX = 48;

interface SearchOptions {
  /** The types whose entities are looked for. */
  readonly among: readonly EntityType[];
  /** The types whose entities are found by their id or a unique value. Default: the same. */
  readonly named?: readonly EntityType[];
  readonly types: readonly EntityType[];
  /** How many of each type are found. */
  readonly first: number;
  readonly isPaused: boolean;
}

/** Finds entities of some types by a text that is being written. Without a text, these are the latest ones. */
export function useEntitySearch(text: string, options: SearchOptions) {
  const { among, named = among, types, first, isPaused } = options;
  const settled = useSettled(text.trim(), AFTER_TYPING_MS);
  const exact = useExactMatches(isPaused ? '' : settled, named, types);
  const wanted = settled.slice(0, CHARACTERS_MAX);
  const hasText = wanted !== '';
  const query = useMemo(() => findDocument(among, types, hasText), [among, types, hasText]);
  const [{ data, fetching, error }] = useQuery({
    query,
    variables: { text: wanted, first },
    pause: isPaused || among.length === 0,
    requestPolicy: 'cache-and-network',
  });
  return {
    entities: distinct([...exact.entities, ...(isPaused || data === undefined ? [] : entitiesIn(data, wanted))]),
    isSearching: fetching || exact.isSearching || settled !== text.trim(),
    hasFailed: error !== undefined && data === undefined,
  };
}
