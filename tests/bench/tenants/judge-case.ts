// Measures a case in two graphs that differ only in the data of other tenants.
//
// The machine may be busy, so the cost is the CPU time of this process, and the cheapest round counts. The graphs take turns, and get the same
// requests. Each round has new people and values, since a repeated request would find even the results of SQL in the cache.
import type { Case } from './draw-case.ts';
import { sendRound, usedMicroseconds, WrongAnswer, type Cost, type Measurable, type Round } from './send-round.ts';

/** A cost that grows by this factor is a cliff. */
const growthMax = 2;
/** The first round builds indexes and compiles code. */
const warmUpRounds = 1;
/**
 * After two rounds, a measurement ends early if the two costs are within this factor, or if it has taken so much CPU time. So the time of a
 * run goes to the doubtful cases.
 */
const early = { rounds: 2, factor: 1.25, ms: 400 };

export type Graphs = Readonly<Record<'few' | 'many', Measurable>>;

export type Verdict =
  | { readonly kind: 'failed'; readonly message: string }
  | {
      readonly kind: 'measured';
      readonly few: Cost;
      readonly many: Cost;
      readonly grows: boolean;
      readonly asksSql: boolean;
      /** Whether any answer had an entry, or a count above 0. */
      readonly hasResults: boolean;
    };

export const isCliff = (verdict: Verdict): boolean => verdict.kind === 'failed' || verdict.grows || verdict.asksSql;

/** A suspect is measured again, and only what both measurements show counts. */
export async function judgeCase(page: Case, graphs: Graphs, rounds: number): Promise<Verdict> {
  try {
    for (let round = 0; round < warmUpRounds; round++) await playRound(page, graphs, round);
    const first = await measure(page, graphs, { from: warmUpRounds, rounds });
    if (!isCliff(first)) return first;
    const second = await measure(page, graphs, { from: warmUpRounds + rounds, rounds });
    return { ...second, grows: first.grows && second.grows, asksSql: first.asksSql && second.asksSql };
  } catch (error) {
    if (error instanceof WrongAnswer) return { kind: 'failed', message: error.message };
    throw error;
  }
}

type Measured = Extract<Verdict, { kind: 'measured' }>;

async function measure(
  page: Case,
  graphs: Graphs,
  { from, rounds }: Record<'from' | 'rounds', number>,
): Promise<Measured> {
  const played: Readonly<Record<keyof Graphs, Round>>[] = [];
  const endMicroseconds = usedMicroseconds() + 1_000 * early.ms;
  for (;;) {
    played.push(await playRound(page, graphs, from + played.length));
    const verdict = verdictOf(played);
    const costs = [verdict.few.microseconds, verdict.many.microseconds];
    const mayEnd = Math.max(...costs) < early.factor * Math.min(...costs) || usedMicroseconds() > endMicroseconds;
    if (played.length >= rounds || (played.length >= early.rounds && mayEnd)) return verdict;
  }
}

function verdictOf(played: readonly Readonly<Record<keyof Graphs, Round>>[]): Measured {
  const costOf = (size: keyof Graphs): Cost => ({
    microseconds: Math.min(...played.map((round) => round[size].microseconds)),
    kiB: Math.min(...played.map((round) => round[size].kiB)),
    statements: played.reduce((sum, round) => sum + round[size].statements, 0) / played.length,
  });
  const [few, many] = [costOf('few'), costOf('many')];
  return {
    kind: 'measured',
    few,
    many,
    grows: many.microseconds >= growthMax * few.microseconds,
    asksSql: few.statements + many.statements > 0,
    hasResults: played.some((round) => round.few.answers.some((answer) => /"ref":|ount":[1-9]/.test(answer))),
  };
}

/** The graph that goes first alternates, since it warms the CPU's caches for the other. */
async function playRound(page: Case, graphs: Graphs, round: number): Promise<Record<keyof Graphs, Round>> {
  const requests = page.requestsOf(round);
  const play = (size: keyof Graphs): Promise<Round> => sendRound(graphs[size], requests, page);
  const { few, many } =
    round % 2 === 0
      ? { few: await play('few'), many: await play('many') }
      : { many: await play('many'), few: await play('few') };
  const nth = few.answers.findIndex((answer, position) => answer !== many.answers[position]);
  if (nth < 0) return { few, many };
  const asked = `${requests[nth]?.person.ref} with ${JSON.stringify(requests[nth]?.variables)}`;
  throw new WrongAnswer(
    `other tenants change the answer for ${asked}: ${few.answers[nth]} became ${many.answers[nth]}`,
  );
}
