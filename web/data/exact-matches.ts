/** Finds the entities that a text names exactly. That needs no index. */
import { useEffect, useMemo, useState } from 'react';
import { graph } from '../connection/page-client.ts';
import { useSeesAccounts } from './account/sees-accounts.ts';
import { useApp } from './app/use-app.ts';
import { labelFields } from './entity-documents.ts';
import type { EntityType, Labelled } from './entity-types.ts';

/** No key or email address is longer. */
const CHARACTERS_MAX = 512;
/** One document may have 500 aliases. */
const LOOK_UPS_MAX = 50;

/** An entity, or an account. */
type Found = Labelled | { readonly person: Labelled | null } | null;

interface Matches {
  readonly entities: readonly Labelled[];
  readonly isSearching: boolean;
}

/** The entities of some types that have the text as their id, their key or a unique value. Operators also find a person by their account's email address. */
export function useExactMatches(text: string, among: readonly EntityType[], types: readonly EntityType[]): Matches {
  const [seesAccounts, { subject }] = [useSeesAccounts(), useApp()];
  const person = seesAccounts ? among.find(({ type }) => type === subject?.type) : undefined;
  const queries = useMemo(() => queriesFor(text, among, types, person), [text, among, types, person]);
  const [answer, setAnswer] = useState<{ readonly to: unknown; readonly entities: readonly Labelled[] } | null>(null);
  useEffect(() => {
    const left = new AbortController();
    void Promise.all(queries.map((query) => entitiesFoundBy(query, text, left.signal))).then(
      (found) => setAnswer({ to: queries, entities: found.flat() }),
      () => undefined,
    );
    return () => left.abort();
  }, [queries, text]);
  const found = answer?.to === queries ? answer.entities : [];
  return {
    entities: distinct(found).filter(({ __typename }) => among.some(({ type }) => type === __typename)),
    isSearching: queries.length > 0 && answer?.to !== queries,
  };
}

/** The same entities, each at its first place. */
export function distinct<Of extends { readonly id: string }>(entities: readonly Of[]): Of[] {
  return entities.filter(({ id }, position) => entities.findIndex((each) => each.id === id) === position);
}

/** Each way has its own query, since an app may have replaced one of the fields. */
function queriesFor(
  text: string,
  among: readonly EntityType[],
  types: readonly EntityType[],
  person: EntityType | undefined,
): readonly string[] {
  if (text === '' || text.length > CHARACTERS_MAX || among.length === 0) return [];
  const labels = (of: readonly EntityType[]): string => {
    const names = of.map(({ type }) => type);
    return `{ ${labelFields(names, types)} }`;
  };
  const lookUps = among.flatMap((type) =>
    type.properties
      .filter(({ isUnique }) => isUnique)
      .map(({ name }) => `${type.singular}(${name}: $text) ${labels([type])}`),
  );
  const queries: string[] = [];
  if (isId(text)) queries.push(`query ById($text: ID!) { node(id: $text) ${labels(among)} }`);
  for (let first = 0; first < lookUps.length; first += LOOK_UPS_MAX) {
    const fields = lookUps.slice(first, first + LOOK_UPS_MAX).map((field, nth) => `found${nth}: ${field}`);
    queries.push(`query ByValue($text: String!) { ${fields.join(' ')} }`);
  }
  if (person !== undefined && text.includes('@'))
    queries.push(`query ByAddress($text: String!) { accountWithEmail(email: $text) { person ${labels([person])} } }`);
  return queries;
}

/** A look-up that fails finds nothing. The search beside it shows what is wrong with the node. */
async function entitiesFoundBy(query: string, text: string, signal: AbortSignal): Promise<readonly Labelled[]> {
  const { data } = await graph.ask({ query, variables: { text } }, signal);
  return Object.values((data ?? {}) as Readonly<Record<string, Found>>).flatMap(
    (found) => (found !== null && !('id' in found) ? found.person : found) ?? [],
  );
}

function isId(text: string): boolean {
  try {
    return /^\w+:\d+$/.test(atob(text.replaceAll('-', '+').replaceAll('_', '/')));
  } catch {
    return false;
  }
}
