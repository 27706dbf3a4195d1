import { pipeline } from 'node:stream/promises';
import type { ModuleService, Route, ModuleHost } from '#server/gateway/context/module-services.ts';
import type { KnownClient } from '#server/gateway/http/client.ts';
import { hasEntityTag } from '#server/gateway/http/entity-tags.ts';
import { allowSlowBody } from '#server/gateway/http/public-port.ts';
import type { RateLimit } from '#server/gateway/http/rate-limit.ts';
import { commonHeaders, refuse, refuseHaste, reply, type Exchange } from '#server/gateway/http/reply.ts';
import { dropBody } from '#server/gateway/http/request-body.ts';
import { traceparentOf } from '#server/gateway/http/request-ids.ts';
import { Actors } from '#server/gateway/rules/actors.ts';
import { GraphError, type ErrorCode } from '#server/graph/errors.ts';
import { PictureFiles, type PictureFile } from './picture-files.ts';
import { isPictureSize, pictureSizes } from './picture-sizes.ts';
import { storageOf } from './picture-storage.ts';
import { PictureUploads } from './picture-uploads.ts';
import { grantIn } from './private-pictures.ts';
import { isPrivateKey, pictureKey } from './stored-pictures.ts';

/** A client that reads nothing for so long is disconnected. */
const stalledMsMax = 30_000;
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
};

const statusOf: Partial<Record<ErrorCode, number>> = {
  UNAUTHENTICATED: 401,
  FORBIDDEN: 403,
  NOT_FOUND: 404,
  TOO_LARGE: 413,
  BAD_INPUT: 415,
};

/** Takes and answers pictures as files. Everything else about them is in the graph. */
export class PictureRoutes implements ModuleService {
  readonly routes: readonly Route[] = [
    { method: 'POST', path: '/pictures', operations: operationsPerPicture, serve: refusing(this.#add.bind(this)) },
    { method: 'POST', path: '/pictures/export', operations: 1, serve: refusing(this.#export.bind(this)) },
    // No token is needed, since a page cannot send one for an image: nobody can guess the address.
    { method: 'GET', prefix: '/pictures/', serve: refusing(this.#serve.bind(this)) },
  ];
  readonly #files: PictureFiles;
  readonly #uploads: PictureUploads;
  readonly #actors: Actors;
  readonly #ofPerson: RateLimit;
  /** What an address without a size gives. Null: the original, which may have the camera's location. */
  readonly #defaultSize: 'full' | null;

  constructor({ config, declarations, log, rateLimit, service }: ModuleHost) {
    const storage = { service, declarations, ...storageOf(config, log) };
    this.#files = new PictureFiles(storage);
    this.#uploads = new PictureUploads(storage);
    this.#actors = new Actors(declarations);
    this.#ofPerson = rateLimit(config.limits.picturesPerHourMax, 3_600);
    this.#defaultSize = declarations.rules?.isStrict === true ? 'full' : null;
  }

  async #serve(exchange: Exchange, path: string): Promise<void> {
    // Any page may read the picture or the error, so caches need not tell origins apart.
    exchange.response.setHeader('access-control-allow-origin', '*');
    const key = pictureKey(path.slice(1)) ?? missing();
    const query = queryOf(exchange);
    const asked = query.get('size');
    if (asked !== null && !isPictureSize(asked)) {
      const message = `size must be one of ${Object.keys(pictureSizes).join(', ')}`;
      return refuse(exchange, { status: 400, code: 'BAD_INPUT', message });
    }
    const size = asked ?? this.#defaultSize;
    const grant = isPrivateKey(key) ? (grantIn(key, query) ?? missing()) : null;
    const etag = size === null ? `"${key}"` : `"${key}.${size}"`;
    // Whoever has a picture has the right one, since its address names its content.
    if (grant === null && hasEntityTag(exchange.request, etag))
      return reply(exchange, { status: 304, headers: { ...pictureHeaders, etag } });
    const file = await this.#files.open((await this.#files.find(key, grant)) ?? missing(), size);
    if (grant === null) return replyFile(exchange, file, { etag });
    const seconds = Math.max(0, Math.floor((grant.untilMs - Date.now()) / 1_000));
    return replyFile(exchange, file, { 'cache-control': `private, max-age=${seconds}` });
  }

  /** Gives an operator the original of any picture by what entities store of it. */
  async #export(exchange: Exchange, { role }: KnownClient): Promise<void> {
    if (role !== 'operate')
      throw new GraphError('FORBIDDEN', 'only operators may export private pictures and originals');
    const key = pictureKey(queryOf(exchange).get('address')) ?? missing();
    const file = await this.#files.open((await this.#files.find(key, null)) ?? missing(), null);
    return replyFile(exchange, file, { 'cache-control': 'no-store' });
  }

  /** The client may write, and has not sent too much. */
  async #add(exchange: Exchange, client: KnownClient, requestId: string): Promise<void> {
    const { request } = exchange;
    const { role, session } = client;
    if (!sentType.test(request.headers['content-type'] ?? ''))
      throw new GraphError(
        'BAD_INPUT',
        'send the file itself as the body, with its type as content-type, such as image/jpeg',
      );
    const retryAfterSeconds =
      session === undefined || role === 'operate' ? 0 : this.#ofPerson.take(String(session.person));
    if (retryAfterSeconds > 0) return dropBody(exchange).then(() => refuseHaste(exchange, retryAfterSeconds));
    allowSlowBody(exchange);
    const chunks = request.iterator({ destroyOnReturn: false });
    const adding = this.#uploads.add(chunks, {
      isPrivate: queryOf(exchange).has('private'),
      client: client.name,
      actor: this.#actors.of(client),
      session,
      requestId,
      traceparent: traceparentOf(request.headers),
    });
    const picture = await adding.catch(async (error: unknown) => {
      await chunks.return?.();
      await dropBody(exchange);
      throw error;
    });
    reply(exchange, {
      status: 201,
      headers: { 'content-type': 'application/json; charset=utf-8', location: picture },
      body: `${JSON.stringify({ data: { picture } })}\n`,
    });
  }
}

function queryOf({ request }: Exchange): URLSearchParams {
  return new URLSearchParams(request.url?.split('?')[1]);
}

function missing(): never {
  throw new GraphError('NOT_FOUND', 'there is no such picture, or its address has expired');
}

async function replyFile(
  exchange: Exchange,
  { type, content }: PictureFile,
  own: Readonly<Record<string, string>>,
): Promise<void> {
  const { request, response } = exchange;
  const headers = { ...pictureHeaders, ...own, 'content-type': type };
  if (Buffer.isBuffer(content)) return reply(exchange, { status: 200, headers, body: content });
  response.writeHead(200, { ...commonHeaders, ...headers, 'content-length': content.bytes });
  response.setTimeout(stalledMsMax);
  try {
    if (request.method === 'HEAD') response.end();
    else await pipeline(content.body, response);
  } catch {
    // The client has left, or sees by the length that the file is incomplete.
    response.destroy();
  } finally {
    content.body.destroy();
  }
}

/** Answers a GraphError. What is not the client's mistake may succeed later, or at another node. */
function refusing<Rest extends unknown[]>(serve: (exchange: Exchange, ...rest: Rest) => Promise<void>): typeof serve {
  return (exchange, ...rest) =>
    serve(exchange, ...rest).catch((error: unknown) => {
      if (!(error instanceof GraphError)) throw error;
      const { code, details, message } = error;
      const headers = { 'cache-control': 'no-store' };
      refuse(exchange, { status: statusOf[code] ?? 503, code, message, details, headers });
    });
}
