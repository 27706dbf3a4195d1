import type { DocumentNode } from 'graphql';
import type { ResponseReport } from '#schema/response-report.ts';
import { Observable } from '../parts/observable.ts';

/** Reads the extensions of a response; null when they are not those of an Instaface node. */
export function readAnswer(extensions: { readonly instaface?: unknown } | undefined): ResponseReport | null {
  const answer = extensions?.instaface as Partial<ResponseReport> | undefined;
  return typeof answer?.node === 'string' && typeof answer.index === 'string' ? (answer as ResponseReport) : null;
}

/** Details of the latest response to a query of this page, with that query. */
export const lastAnswer = new Observable<Answered | null>(null);

export interface Answered extends ResponseReport {
  readonly query: DocumentNode;
  readonly variables: unknown;
}

/** The log index from `?at=4828` in the URL; 0 if there is none. */
export function indexInAddress({ search }: { readonly search: string }): number {
  const at = new URLSearchParams(search).get('at') ?? '';
  return /^\d{1,15}$/.test(at) ? Number(at) : 0;
}
