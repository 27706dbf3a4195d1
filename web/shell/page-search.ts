import { useSearch } from '@tanstack/react-router';
import type { ListSearch } from '../data/list-conditions.ts';
import { egoSearchOf, type EgoSearch } from '../social/ego-graph/ego-view.ts';

type Search = Readonly<Record<string, unknown>>;

/** Every page keeps these URL parameters: the node to talk to, and whether the cluster stands beside the graph on wide screens. */
export function rootSearchOf({ via, monitor }: Search): {
  readonly via?: string;
  readonly monitor?: 'ring' | undefined;
} {
  return { ...(typeof via === 'string' ? { via } : {}), ...(monitor === 'ring' ? { monitor } : {}) };
}

/** Whether the start page shows the statuses of friends or everybody's. An app's start page shows none by default. */
export function startSearchOf({ feed }: Search): { readonly feed?: 'friends' | 'all' } {
  return feed === 'friends' || feed === 'all' ? { feed } : {};
}

/** The text that is searched for, and whether in statuses. The router parses a text that consists of digits as a number. */
export function foundSearchOf({ q, in: among }: Search): { readonly q?: string; readonly in?: 'statuses' } {
  return {
    ...(typeof q === 'string' || typeof q === 'number' ? { q: String(q) } : {}),
    ...(among === 'statuses' ? { in: among } : {}),
  };
}

/** The id of the node whose details are shown. */
export function clusterSearchOf({ sel }: Search): { readonly sel?: string } {
  return typeof sel === 'string' ? { sel } : {};
}

/** Whether longer paths are looked for, too. */
export function pathSearchOf({ far }: Search): { readonly far?: true } {
  return far === true ? { far } : {};
}

export const PERSON_VIEWS = ['timeline', 'graph', 'friends', 'likes', 'props'] as const;
export type PersonView = (typeof PERSON_VIEWS)[number];

/** `at`: a log index. The data of the page includes this entry, whichever node answers. */
interface AtLeast {
  readonly at?: number;
}

export interface PersonSearchParams extends EgoSearch, AtLeast {
  /** A list that an app has declared is shown instead of a view. */
  readonly list?: string;
  readonly view?: Exclude<PersonView, 'timeline'>;
}

export function atLeastOf({ at }: Readonly<Record<string, unknown>>): AtLeast {
  return Number.isSafeInteger(at) && Number(at) > 0 ? { at: Number(at) } : {};
}

/** Picks the parameters of a person's page from those of a URL. Invalid ones are dropped. */
export function personSearchOf(search: Readonly<Record<string, unknown>>): PersonSearchParams {
  const view = PERSON_VIEWS.find((one) => one === search['view']);
  if (view === undefined || view === 'timeline') return { ...atLeastOf(search), ...entitySearchOf(search) };
  return { view, ...atLeastOf(search), ...(view === 'graph' ? egoSearchOf(search) : {}) };
}

/** The words, conditions and order of a list of entities. The page drops what does not fit the type. */
export function listSearchOf({ q, where, sort }: Search): ListSearch {
  const isCondition = (each: unknown): boolean =>
    Array.isArray(each) && each.length === 3 && each.every((part) => typeof part === 'string');
  return {
    ...foundSearchOf({ q }),
    ...(Array.isArray(where) ? { where: where.filter(isCondition) as NonNullable<ListSearch['where']> } : {}),
    ...(typeof sort === 'string' ? { sort } : {}),
  };
}

/** Which of its lists the page of an entity shows. */
export function entitySearchOf({ list }: Search): { readonly list?: string } {
  return typeof list === 'string' ? { list } : {};
}

/**
 * URL parameters of the playground: the operation (`q`) and its variables (`v`), both packed (`operation-url.ts`), and the name of the
 * operation to run if there are several (`op`).
 */
export interface PlaygroundSearch {
  readonly q?: string;
  readonly v?: string;
  readonly op?: string;
}

export function playgroundSearchOf(search: Readonly<Record<string, unknown>>): PlaygroundSearch {
  const { q, v, op } = search;
  return {
    ...(typeof q === 'string' ? { q } : {}),
    ...(typeof v === 'string' ? { v } : {}),
    ...(typeof op === 'string' ? { op } : {}),
  };
}

/**
 * The URL parameters of the page, as `validate` picks them. The router calls `validateSearch` too, but then adds all parameters that it left out:
 * `?view=nonsense` would reach the page.
 */
export function useValidSearch<Search>(validate: (search: Record<string, unknown>) => Search): Search {
  return validate(useSearch({ strict: false }));
}
