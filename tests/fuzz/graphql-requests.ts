// Goal: no bytes that are sent as a GraphQL request end a node or cause an unexpected error. Method: valid requests are mutated at random
// and sent to the port for clients.
import { Agent, request as httpRequest } from 'node:http';
import { Random } from '../simulation/random.ts';
import { mutated, withOtherWords } from './mutator.ts';

const inFlight = 16;
const answerBoundMs = 30_000;

const accepts = [
  'application/json',
  'application/graphql-response+json',
  '*/*',
  'application/json, text/html;q=0.1',
  'text/event-stream',
];

export interface RequestFuzz {
  readonly sent: number;
  readonly byStatus: ReadonlyMap<number, number>;
  /** The failures, each with the request that caused it. */
  readonly findings: readonly string[];
}

export async function fuzzRequests(options: {
  readonly port: number;
  /** Valid requests. Each is first sent unchanged. */
  readonly originals: readonly Buffer[];
  readonly seed: number;
  readonly count: number;
  readonly token?: string;
  /** Called after each hundredth of the requests. */
  readonly onProgress?: () => void;
}): Promise<RequestFuzz> {
  const { port, originals, seed, count, token, onProgress } = options;
  const random = new Random(seed);
  const agent = new Agent({ keepAlive: true, maxSockets: inFlight });
  const byStatus = new Map<number, number>();
  const findings: string[] = [];
  let sent = 0;
  const work = async (): Promise<void> => {
    while (sent < count && findings.length < 10) {
      sent += 1;
      const original = originals[sent - 1];
      const change = random.below(2) === 0 ? mutated : withOtherWords;
      const body = original ?? change(random.pick(originals), originals, random);
      const headers = {
        accept: random.pick(accepts),
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      };
      const answer = await post({ agent, port, body, headers });
      byStatus.set(answer.status, (byStatus.get(answer.status) ?? 0) + 1);
      const isTaken = original === undefined || !answer.text.includes('BAD_INPUT');
      const finding = isTaken ? findingOf(answer) : 'a true request is refused';
      if (finding !== null)
        findings.push(`${finding}: ${JSON.stringify(body.toString('latin1'))} → ${answer.text.slice(0, 300)}`);
      if (sent % Math.ceil(count / 100) === 0) onProgress?.();
    }
  };
  await Promise.all(Array.from({ length: inFlight }, work));
  agent.destroy();
  return { sent, byStatus, findings };
}

interface Answer {
  /** 0 if there was no answer. */
  readonly status: number;
  readonly text: string;
}

/** Describes what is wrong with an answer, or returns null. Even an invalid request must get an answer that is meant for clients. */
function findingOf({ status, text }: Answer): string | null {
  if (status === 0) return 'no answer';
  if (text.includes('INTERNAL_SERVER_ERROR'))
    return text.includes('"errorId"') ? 'an unexpected error' : 'an error without an id';
  if (status >= 500) return `status ${status}`;
  return null;
}

function post({
  agent,
  port,
  body,
  headers,
}: {
  readonly agent: Agent;
  readonly port: number;
  readonly body: Buffer;
  readonly headers: Readonly<Record<string, string>>;
}): Promise<Answer> {
  return new Promise((resolve) => {
    const parts: Buffer[] = [];
    const request = httpRequest(
      {
        agent,
        host: '127.0.0.1',
        port,
        path: '/graphql',
        method: 'POST',
        timeout: answerBoundMs,
        headers: { ...headers, 'content-type': 'application/json', 'content-length': body.length },
      },
      (response) => {
        response.on('data', (part: Buffer) => parts.push(part));
        response.on('error', () => resolve({ status: 0, text: '' }));
        response.on('end', () =>
          resolve({ status: response.statusCode ?? 0, text: Buffer.concat(parts).toString('utf8') }),
        );
      },
    );
    request.on('timeout', () => request.destroy(new Error('no answer in time')));
    request.on('error', (error) => resolve({ status: 0, text: error.message }));
    request.end(body);
  });
}
