import { useMemo } from 'react';
import { useQuery } from 'urql';
import { useSettled } from '../social/people/person-picker.tsx';
import { entitiesIn, findDocument } from './entity-documents.ts';
import type { EntityType } from './entity-types.ts';

const AFTER_TYPING_MS = 120;
/** Texts by which lists are filtered may not be longer. */
const CHARACTERS_MAX = 48;

interface SearchOptions {
  /** The types whose entities are looked for. */
  readonly among: readonly EntityType[];
  readonly types: readonly EntityType[];
  /** How many of each type are found. */
  readonly first: number;
  readonly isPaused: boolean;
}

/** Finds entities of some types by a text that is being written. Without a text, these are the latest ones. */
export function useEntitySearch(text: string, { among, types, first, isPaused }: SearchOptions) {
  const wanted = useSettled(text.trim(), AFTER_TYPING_MS).slice(0, CHARACTERS_MAX);
  const hasText = wanted !== '';
  const query = useMemo(() => findDocument(among, types, hasText), [among, types, hasText]);
  const [{ data, fetching, error }] = useQuery({
    query,
    variables: { text: wanted, first },
    pause: isPaused,
    requestPolicy: 'cache-and-network',
  });
  return {
    entities: isPaused || data === undefined ? [] : entitiesIn(data, wanted),
    isSearching: fetching || wanted !== text.trim().slice(0, CHARACTERS_MAX),
    hasFailed: error !== undefined && data === undefined,
  };
}
