// Sends the requests of one round of a case, and measures them.
import { allocatedBytes } from '../support/allocation.ts';
import type { Case } from './draw-case.ts';
import type { Request, TenantGraph } from './tenant-graph.ts';

export type Measurable = Pick<TenantGraph, 'prepare' | 'statements'>;

export interface Cost {
  /** For a request. */
  readonly microseconds: number;
  /** Allocated for a request. */
  readonly kiB: number;
  /** For a request. */
  readonly statements: number;
}

export interface Round extends Cost {
  /** As JSON, without cursors. */
  readonly answers: readonly string[];
}

export class WrongAnswer extends Error {}

const cursorPattern = /"endCursor":"([^"]+)"/;

export async function sendRound(
  graph: Measurable,
  requests: readonly Request[],
  { isLaterPage }: Case,
): Promise<Round> {
  const prepared = [];
  for (const request of requests)
    prepared.push(graph.prepare(isLaterPage ? await nextPageOf(graph, request) : request));
  const results = [];
  const statementsBefore = await graph.statements();
  const bytesBefore = allocatedBytes();
  const before = usedMicroseconds();
  for (const sendOne of prepared) results.push(await sendOne());
  const microseconds = (usedMicroseconds() - before) / requests.length;
  const kiB = (allocatedBytes() - bytesBefore) / 1_024 / requests.length;
  const statements = ((await graph.statements()) - statementsBefore) / requests.length;
  const answers = results.map(({ data, errors }) => {
    if (errors !== undefined) throw new WrongAnswer(JSON.stringify(errors[0]));
    return JSON.stringify(data).replace(cursorPattern, '');
  });
  return { microseconds, kiB, statements, answers };
}

async function nextPageOf(graph: Measurable, request: Request): Promise<Request> {
  const { data } = await graph.prepare(request)();
  const after = cursorPattern.exec(JSON.stringify(data ?? null))?.[1] ?? null;
  return { ...request, variables: { ...request.variables, after } };
}

export function usedMicroseconds(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}
