import type { ModuleService, Route, ModuleHost } from '#server/gateway/context/module-services.ts';
import type { KnownClient } from '#server/gateway/clients/client.ts';
import { hasEntityTag } from '#server/gateway/http/entity-tags.ts';
import { allowSlowBody, replyJson } from '#server/gateway/http/public-port.ts';
import { rateLimitedMessage, type RateLimit } from '#server/gateway/clients/rate-limit.ts';
import { replyFile } from '#server/gateway/http/reply-file.ts';
import { refuse, refuseWith, reply, type Exchange } from '#server/gateway/http/reply.ts';
import { dropBody } from '#server/gateway/http/dropped-body.ts';
import { traceparentOf } from '#server/gateway/http/request-ids.ts';
import { Actors } from '#server/gateway/rules/actors.ts';
import { GraphError, type ErrorCode } from '#server/graph/errors.ts';
import { isClosed } from '#server/graph/rules/access-rules.ts';
import { exportHeaders, fileHeaders, sandbox } from './file-headers.ts';
import { labelOf } from './file-limits.ts';
import { FileServer, type ServedFile } from './file-server.ts';
import { isPictureSize, pictureSizes } from './picture-sizes.ts';
import { storageOf } from './file-storage.ts';
import { FileUploads, type Upload } from './file-uploads.ts';
import { grantIn } from './signed-urls.ts';
import { isPlainFileKey, isPrivateKey, fileKey, takenDown, type FileLabel, type FileContent } from './stored-files.ts';
import { transferPool } from './pools.ts';

/** A download from the store holds a file or a socket while its client reads. */
const downloadsMax = { all: 2_048, ofClient: 256 };
/** A picture costs its client as much of its rate as this many operations, each of which may write an entity of 16 KiB. */
const operationsPerUpload = 20;

/** Types that a page of another site cannot send without asking first (CSRF). */
const pictureTypes = /^(image\/[\w.+-]+|application\/octet-stream) *(;|$)/i;
const fileTypes = /^(?!text\/plain|multipart\/form-data|application\/x-www-form-urlencoded)[\w.+-]+\/[^,]+$/i;

/** A URL names its content. Shared caches still ask again after an hour, since it may have been taken down. */
const publicCaching = 'public, max-age=31536000, s-maxage=3600, immutable';

const sharedHeaders = {
  'accept-ranges': 'bytes',
  'content-security-policy': sandbox,
  // Pages of other nodes and of other sites may show it: they know its URL from the graph.
  'cross-origin-resource-policy': 'cross-origin',
};

const statusOf: Partial<Record<ErrorCode, number>> = {
  UNAUTHENTICATED: 401,
  FORBIDDEN: 403,
  NOT_FOUND: 404,
  TOO_LARGE: 413,
  BAD_INPUT: 415,
  LIMIT_EXCEEDED: 429,
  RATE_LIMITED: 429,
};

type Kind = 'picture' | 'file';
type Asked = { readonly kind: Kind; readonly requestId: string };

/** Takes and serves the bytes of pictures and files. Everything else about them is in the graph. */
export class FileRoutes implements ModuleService {
  readonly routes: readonly Route[] = [
    { method: 'POST', path: '/pictures', operations: operationsPerUpload, serve: this.#adding('picture') },
    { method: 'POST', path: '/files', operations: operationsPerUpload, serve: this.#adding('file') },
    { method: 'POST', path: '/pictures/check', operations: 1, serve: this.#checking('picture') },
    { method: 'POST', path: '/files/check', operations: 1, serve: this.#checking('file') },
    { method: 'POST', path: '/pictures/export', operations: 1, serve: refusing(this.#export.bind(this)) },
    // No token is needed, since a page cannot send one for an image: nobody can guess the URL.
    { method: 'GET', prefix: '/pictures/', isForAllPages: true, serve: refusing(this.#serve.bind(this)) },
    { method: 'GET', prefix: '/files/', isForAllPages: true, serve: refusing(this.#serve.bind(this)) },
  ];
  readonly #files: FileServer;
  readonly #uploads: FileUploads;
  readonly #downloads = transferPool(downloadsMax);
  readonly #actors: Actors;
  readonly #ofPerson: RateLimit;
  /** What a URL without a size gives. Null: the original, which may have the camera's location. */
  readonly #defaultSize: 'full' | null;

  constructor({ config, declarations, log, rateLimit, service }: ModuleHost) {
    const storage = { service, declarations, ...storageOf(config, log) };
    this.#files = new FileServer(storage);
    this.#uploads = new FileUploads({ ...storage, unusedBytesMax: config.limits.unusedUploadBytesMax });
    this.#actors = new Actors(declarations);
    this.#ofPerson = rateLimit(config.limits.picturesPerHourMax, 3_600);
    this.#defaultSize = isClosed(declarations.rules) ? 'full' : null;
  }

  async #serve(exchange: Exchange, path: string, client: string): Promise<void> {
    const key = fileKey(path.slice(1)) ?? missing();
    const query = queryOf(exchange);
    const asked = query.get('size');
    if (asked !== null && !isPictureSize(asked)) {
      const message = `size must be one of ${Object.keys(pictureSizes).join(', ')}`;
      return refuse(exchange, { status: 400, code: 'BAD_INPUT', message });
    }
    if (asked !== null && isPlainFileKey(key))
      return refuse(exchange, { status: 400, code: 'BAD_INPUT', message: 'only pictures have sizes' });
    const size = isPlainFileKey(key) ? null : (asked ?? this.#defaultSize);
    const grant = isPrivateKey(key) ? (grantIn(key, query) ?? missing()) : null;
    const content = (await this.#files.find(key, grant, client)) ?? missing();
    const seconds = grant && Math.max(0, Math.floor((grant.untilMs - Date.now()) / 1_000));
    const caching = seconds === null ? publicCaching : `private, max-age=${seconds}`;
    const headers = {
      etag: size === null ? `"${key}"` : `"${key}.${size}"`,
      // Ranges count the bytes as they are stored, so no proxy may compress them.
      'cache-control': isPlainFileKey(key) ? `${caching}, no-transform` : caching,
    };
    if (hasEntityTag(exchange.request, headers.etag)) return reply(exchange, { status: 304, headers });
    const label = storedLabel(content);
    const ofFile = label && fileHeaders(label, query.has('download'));
    return this.#downloads.run(client, async () =>
      replyAndClose(exchange, await this.#files.open(content, size, client), { ...headers, ...ofFile }),
    );
  }

  /** Gives an operator the original of any picture or file by what entities store of it. */
  async #export(exchange: Exchange, { name, role }: KnownClient): Promise<void> {
    if (role !== 'operate')
      throw new GraphError('FORBIDDEN', 'only operators may export private pictures and originals');
    const key = fileKey(queryOf(exchange).get('address')) ?? missing();
    const content = await this.#files.find(key, null);
    if (content === null) {
      if (!(await this.#files.isTakenDown(key))) missing();
      throw new GraphError('NOT_FOUND', 'the file was taken down', { reason: takenDown });
    }
    const label = storedLabel(content);
    const headers = { etag: `"${key}"`, 'cache-control': 'no-store', ...(label && exportHeaders(label)) };
    return replyAndClose(exchange, await this.#files.open(content, null, name), headers);
  }

  /** Says whether an upload of `bytes` would be taken. A browser shows a page no answer before it has sent the whole body. */
  #checking(kind: Kind) {
    return refusing(async (exchange, client: KnownClient, requestId: string) => {
      await dropBody(exchange);
      const bytes = queryOf(exchange).get('bytes') ?? '';
      if (!/^\d{1,15}$/.test(bytes))
        return refuse(exchange, { status: 400, code: 'BAD_INPUT', message: 'bytes must be the size of the file' });
      // Only the upload itself counts.
      this.#count(client, 1);
      this.#count(client, -1);
      await this.#uploads.check({ ...this.#uploadOf(exchange, client, { kind, requestId }), bytes: Number(bytes) });
      replyJson(exchange, 200, { data: { accepted: true } });
    });
  }

  #adding(kind: Kind) {
    return refusing((exchange, client: KnownClient, requestId: string) =>
      this.#add(exchange, client, { kind, requestId }),
    );
  }

  /** Counts uploads for a person's limit per hour. Throws RATE_LIMITED. */
  #count({ role, session }: KnownClient, uploads: 1 | -1): void {
    if (session === undefined || role === 'operate') return;
    const retryAfterSeconds = this.#ofPerson.take(String(session.person), uploads);
    if (retryAfterSeconds > 0)
      throw new GraphError('RATE_LIMITED', rateLimitedMessage(retryAfterSeconds), { retryAfterSeconds });
  }

  #uploadOf(exchange: Exchange, client: KnownClient, { kind, requestId }: Asked): Upload {
    const { headers } = exchange.request;
    return {
      file: labelIn(exchange, kind),
      isPrivate: queryOf(exchange).has('private'),
      bytes: Number(headers['content-length'] ?? 0),
      client: client.name,
      payer: client.role === 'operate' ? null : (client.owner ?? client.name),
      actor: this.#actors.of(client),
      session: client.session,
      requestId,
      traceparent: traceparentOf(headers),
    };
  }

  /** Takes an upload. The gateway has checked that the client may write. */
  async #add(exchange: Exchange, client: KnownClient, { kind, requestId }: Asked): Promise<void> {
    allowSlowBody(exchange);
    const chunks = exchange.request.iterator({ destroyOnReturn: false });
    const add = async (): Promise<string> => {
      this.#count(client, 1);
      return this.#uploads.add(chunks, this.#uploadOf(exchange, client, { kind, requestId }));
    };
    const address = await add().catch(async (error: unknown) => {
      await chunks.return?.();
      await dropBody(exchange);
      throw error;
    });
    reply(exchange, {
      status: 201,
      headers: { 'content-type': 'application/json; charset=utf-8', location: address },
      body: `${JSON.stringify({ data: { [kind]: address } })}\n`,
    });
  }
}

/** The name and the type of an uploaded file. Null if it is a picture, whose bytes tell its type. */
function labelIn(exchange: Exchange, kind: Kind): FileLabel | null {
  const sentType = exchange.request.headers['content-type'] ?? '';
  if (!(kind === 'file' ? fileTypes : pictureTypes).test(sentType)) {
    const example =
      kind === 'file'
        ? 'application/pdf. For text/plain, send application/octet-stream and add type=text/plain to the URL'
        : 'image/jpeg';
    throw new GraphError(
      'BAD_INPUT',
      `send the file itself as the body, with its type as content-type, such as ${example}`,
    );
  }
  const query = queryOf(exchange);
  return kind === 'file' ? labelOf(query.get('name'), query.get('type') ?? sentType) : null;
}

function queryOf({ request }: Exchange): URLSearchParams {
  return new URLSearchParams(request.url?.replace(/^[^?]*/, ''));
}

function missing(): never {
  throw new GraphError('NOT_FOUND', 'there is no such picture or file, or its URL has expired');
}

function storedLabel(content: FileContent): FileLabel | null {
  return content.kind === 'large' ? content.file : null;
}

type Headers = Readonly<Record<string, string>>;

async function replyAndClose(
  exchange: Exchange,
  file: ServedFile,
  own: Headers & { readonly etag: string },
): Promise<void> {
  try {
    await replyFile(exchange, file, { ...sharedHeaders, 'content-type': file.type, ...own });
  } finally {
    file.close();
  }
}

/** Answers a GraphError. What is not the client's mistake may succeed later, or at another node. */
function refusing<Rest extends unknown[]>(serve: (exchange: Exchange, ...rest: Rest) => Promise<void>): typeof serve {
  return (exchange, ...rest) =>
    serve(exchange, ...rest).catch((error: unknown) => {
      if (!(error instanceof GraphError)) throw error;
      refuseWith(exchange, error, { 'cache-control': 'no-store' }, statusOf);
    });
}
