import type { DocumentNode } from 'graphql';
import { Observable } from '../parts/observable.ts';

/** Details that a node adds to a response (`extensions.instaface`). */
export interface Answer {
  readonly node: string;
  /** The log index at which the whole response is true. */
  readonly index: string;
  /** Time since this node last heard from a leader; null if it never has. */
  readonly leaderHeardMs: number | null;
  /** Under rules, only operators get the stats below. For others they are 0. */
  readonly hidesFigures?: true;
  readonly cacheHits: number;
  readonly cacheMisses: number;
  readonly leaderFetches: number;
  readonly databaseFetches: number;
  /** 0: the response was cached. */
  readonly runs: number;
  /** For operators: the fields that memory could not answer. */
  readonly misses?: readonly FieldMiss[];
  /** For operators who ask: how each list was read. */
  readonly plans?: readonly PlanOfList[];
  readonly plansLeftOut?: number;
  readonly ms: { readonly total: number; readonly fetch: number };
}

export interface FieldMiss {
  readonly field: string;
  readonly line: number;
  readonly asked: string;
  readonly reason: string;
  readonly count: number;
}

export interface PlanOfList {
  readonly field: string;
  readonly line: number;
  readonly wanted: string;
  readonly times: number;
  readonly rules: readonly { readonly how: string; readonly times: number; readonly entries?: number }[];
  readonly sources: readonly { readonly from: string; readonly detail: string; readonly times: number }[];
  readonly steps: number;
  readonly failures?: number;
}

/** Reads the extensions of a response; null when they are not those of an Instaface node. */
export function readAnswer(extensions: { readonly instaface?: unknown } | undefined): Answer | null {
  const answer = extensions?.instaface as Partial<Answer> | undefined;
  return typeof answer?.node === 'string' && typeof answer.index === 'string' ? (answer as Answer) : null;
}

/** Details of the latest response to a query of this page, with that query. */
export const lastAnswer = new Observable<Answered | null>(null);

export interface Answered extends Answer {
  readonly query: DocumentNode;
  readonly variables: unknown;
}

/** The log index from `?at=4828` in the URL; 0 if there is none. */
export function indexInAddress({ search }: { readonly search: string }): number {
  const at = new URLSearchParams(search).get('at') ?? '';
  return /^\d{1,15}$/.test(at) ? Number(at) : 0;
}
