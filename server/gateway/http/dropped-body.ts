import { finished } from 'node:stream/promises';
import { allowSlowBody } from './public-port.ts';
import type { Exchange } from './reply.ts';

/** A body that is dropped has no limit of its size, so its time is limited. */
const dropMsMax = 600_000;

/**
 * Reads and drops the rest of an upload. Call it before a refusal: a client that is still sending would otherwise see a
 * broken connection. It resolves at once, so that a client that listens can stop. Behind a proxy it waits for the end of
 * the body, since the proxy would close the connection soon after the answer.
 */
export async function dropBody(exchange: Exchange): Promise<void> {
  const { request } = exchange;
  allowSlowBody(exchange);
  if (request.complete) return;
  exchange.dropping = finished(request.resume(), { signal: AbortSignal.timeout(dropMsMax) }).catch(() => undefined);
  if (request.headers['x-forwarded-for'] !== undefined) await exchange.dropping;
}
