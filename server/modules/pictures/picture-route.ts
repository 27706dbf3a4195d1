import type { NodeService } from '#server/cluster/node-service.ts';
import type { ModuleService, Route, ModuleHost } from '#server/gateway/context/module-services.ts';
import type { RateLimit } from '#server/gateway/http/rate-limit.ts';
import { GraphError, type ErrorCode } from '#server/graph/errors.ts';
import { pictureBytesMax, pictureKey, pictureMediaType } from './stored-pictures.ts';
import { addPicture, findPicture } from './picture-files.ts';
import type { KnownClient } from '#server/gateway/http/client.ts';
import { traceparentOf } from '#server/gateway/http/request-ids.ts';
import { wholeBody } from '#server/gateway/http/request-body.ts';
import { refuse, refuseHaste, reply, type Exchange } from '#server/gateway/http/reply.ts';

/** How many pictures a node sends to the leader at once. Each takes its size several times until it is in the log. */
const uploadsMax = 16;
/** A picture costs its client as much of its rate as this many operations, each of which may write an entity of 16 KiB. */
const operationsPerPicture = 20;

/** Types that a page of another site cannot send without asking first (CSRF). */
const sentType = /^(image\/[\w.+-]+|application\/octet-stream) *(;|$)/i;

/** Answered for a picture, and nothing else: even a file that is also a page or a script does nothing when it is opened. */
const pictureHeaders = {
  'cache-control': 'public, max-age=31536000, immutable',
  'content-security-policy': "default-src 'none'; sandbox",
  // Pages of other nodes and of other sites may show it: they know its address from the graph.
  'cross-origin-resource-policy': 'cross-origin',
  'access-control-allow-origin': '*',
};

const statusOf: Partial<Record<ErrorCode, number>> = { BAD_INPUT: 415, TOO_LARGE: 413, UNAUTHENTICATED: 401 };

/** Takes and answers pictures as files. Everything else about them is in the graph. */
export class PictureRoutes implements ModuleService {
  readonly routes: readonly Route[] = [
    { method: 'POST', path: '/pictures', operations: operationsPerPicture, serve: this.#add.bind(this) },
    // No token is needed, since a page cannot send one for an image: nobody can guess the address.
    { method: 'GET', prefix: '/pictures/', serve: (exchange, path) => this.#serve(exchange, path.slice(1)) },
  ];
  readonly #service: NodeService;
  readonly #ofPerson: RateLimit;
  #uploads = 0;

  constructor({ config, rateLimit, service }: ModuleHost) {
    this.#service = service;
    this.#ofPerson = rateLimit(config.limits.picturesPerHourMax, 3_600);
  }

  /** `path`: without the slash at its beginning. */
  async #serve(exchange: Exchange, path: string): Promise<void> {
    const key = pictureKey(path);
    const etag = `"${key}"`;
    // Whoever has a picture has the right one, since its address names its content.
    if (key !== null && exchange.request.headers['if-none-match'] === etag)
      return reply(exchange, { status: 304, headers: { ...pictureHeaders, etag } });
    const picture =
      key === null ? null : await findPicture(this.#service, key).catch((error: unknown) => asGraphError(error));
    if (picture instanceof GraphError) return refuseFor(exchange, picture);
    const type = picture === null ? null : pictureMediaType(picture);
    if (picture === null || type === null) {
      const headers = { 'cache-control': 'no-store' };
      return refuse(exchange, { status: 404, code: 'NOT_FOUND', message: 'there is no such picture', headers });
    }
    reply(exchange, { status: 200, headers: { ...pictureHeaders, etag, 'content-type': type }, body: picture });
  }

  /** The client may write, and has not sent too much. */
  async #add(exchange: Exchange, { role, session }: KnownClient, requestId: string): Promise<void> {
    const { headers } = exchange.request;
    if (!sentType.test(headers['content-type'] ?? ''))
      return refuse(exchange, {
        status: 415,
        code: 'BAD_INPUT',
        message: 'send the file itself as the body, with its type as content-type, such as image/jpeg',
      });
    const retryAfterSeconds =
      session === undefined || role === 'operate' ? 0 : this.#ofPerson.take(String(session.person));
    if (retryAfterSeconds > 0) return refuseHaste(exchange, retryAfterSeconds);
    const bytes = await wholeBody(exchange, pictureBytesMax);
    if (bytes === null) return;
    if (this.#uploads >= uploadsMax)
      return refuseFor(exchange, new GraphError('OVERLOADED', `${uploadsMax} pictures wait for the leader already`));
    this.#uploads += 1;
    try {
      const picture = await addPicture(this.#service, bytes, {
        requestId,
        session,
        traceparent: traceparentOf(headers),
      });
      reply(exchange, {
        status: 201,
        headers: { 'content-type': 'application/json; charset=utf-8', location: picture },
        body: `${JSON.stringify({ data: { picture } })}\n`,
      });
    } catch (error) {
      refuseFor(exchange, asGraphError(error));
    } finally {
      this.#uploads -= 1;
    }
  }
}

function asGraphError(error: unknown): GraphError {
  if (error instanceof GraphError) return error;
  throw error;
}

/** What is not the client's mistake may succeed later, or at another node. */
function refuseFor(exchange: Exchange, { code, details, message }: GraphError): void {
  const headers = { 'cache-control': 'no-store' };
  refuse(exchange, { status: statusOf[code] ?? 503, code, message, details, headers });
}
