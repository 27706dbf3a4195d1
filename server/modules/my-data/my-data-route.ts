/** `GET /my-data`: what the deletion of a person would remove, as lines of JSON. */
import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { jsonLine, type CutLine, type EndLine } from '#schema/graph-lines.ts';
import type { ModuleHost, Route, RouteCaller } from '#server/gateway/context/module-services.ts';
import { OperationContext } from '#server/gateway/operation/operation-context.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';
import { RulesInForce } from '#server/gateway/context/rules-in-force.ts';
import type { KnownClient } from '#server/gateway/clients/client.ts';
import type { RateLimit } from '#server/gateway/clients/rate-limit.ts';
import { commonHeaders, refuseWith, type Exchange } from '#server/gateway/http/reply.ts';
import { Actors } from '#server/gateway/rules/actors.ts';
import { ScannedReader } from '#server/gateway/rules/scanned-reader.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { nameOfPerson } from '#server/graph/person-names.ts';
import { accountOf } from '../accounts/account.ts';
import { emailsOf, unconfirmedEmail } from '../accounts/emails.ts';
import { identitiesOf } from '../accounts/identities.ts';
import { listsAlong } from '../accounts/lists-along.ts';
import { FileServer } from '../files/file-server.ts';
import { storageOf } from '../files/file-storage.ts';
import { transferPool } from '../files/pools.ts';
import { fileLines } from './file-lines.ts';
import type { DataLine } from './lines.ts';
import { omissionsOf, PersonWalk, type ReadAsPerson } from './person-walk.ts';
import { memoryOf } from '#server/gateway/http/request-memory.ts';

const name = 'my-data';
const perHourMax = 10;
/** A download keeps the id of each entity in memory, about 40 bytes. */
const entitiesMax = 500_000;
const atOnceMax = { all: 16, ofClient: 2 };
/** Proxies and clients give up on an answer that stalls. A space before the next line keeps it going. */
const silentMsMax = 2_000;

const headers = {
  ...commonHeaders,
  'content-type': 'application/jsonl; charset=utf-8',
  'content-disposition': `attachment; filename="${name}.jsonl"`,
  'cache-control': 'no-store',
};

export class MyDataRoute {
  readonly routes: readonly Route[] = [
    { method: 'GET', path: `/${name}`, operations: 1, serve: this.#serve.bind(this) },
  ];
  readonly #host: ModuleHost;
  readonly #actors: Actors;
  readonly #rules: RulesInForce;
  readonly #rate: RateLimit;
  readonly #files: FileServer;
  readonly #slots = transferPool(atOnceMax);

  constructor(host: ModuleHost) {
    this.#host = host;
    this.#files = new FileServer({ service: host.service, ...storageOf(host.config, host.log) });
    this.#actors = new Actors(host.declarations);
    this.#rules = new RulesInForce({ ...host, onChange: () => undefined });
    this.#rate = host.rateLimit(perHourMax, 3_600);
  }

  async #serve(exchange: Exchange, caller: RouteCaller): Promise<void> {
    const { request, response } = exchange;
    const { config, declarations } = this.#host;
    const ended = new AbortController();
    response.once('close', () => ended.abort());
    try {
      this.#admit(caller.client);
      const asked = new URLSearchParams(request.url?.split('?')[1]).getAll('along');
      const along = listsAlong(declarations, asked.flatMap((each) => each.split(',')).filter(Boolean));
      const read = this.#readerFor(caller, ended.signal);
      const { person, firstLine } = await read((context) => findPerson(context, caller.client, along));
      const site = (config.siteUrl ?? config.publicUrl).replace(/\/$/, '');
      const reading = {
        read,
        files: this.#files,
        client: caller.client.name,
      };
      const walk = new PersonWalk({
        read,
        person,
        along,
        site,
        entitiesMax,
        linesOfFile: (key) => fileLines(key, reading),
      });
      await this.#slots.run(String(person), () => {
        this.#count(person);
        response.writeHead(200, headers).write(jsonLine(firstLine));
        return send(exchange, walk.lines(), ended.signal);
      });
    } catch (error) {
      if (ended.signal.aborted) return;
      if (!(error instanceof GraphError)) throw error;
      if (!response.headersSent) return refuseWith(exchange, error);
      exchange.onRefused?.(error.code);
      response.end(jsonLine({ kind: 'cut', code: error.code, message: error.message } satisfies CutLine));
    }
  }

  /** Throws GraphError if the client may not download now. */
  #admit({ role, session, subject }: KnownClient): void {
    const { config, declarations } = this.#host;
    if (!declarations.rules?.subject)
      throw new GraphError('BAD_INPUT', 'this app has no people: its schema has no @subject');
    if (subject === null)
      throw session ? unconfirmedEmail() : new GraphError('UNAUTHENTICATED', 'sign in to download your data');
    // An app may rely on its documents to keep fields from clients.
    const { only = false, texts } = config.trustedDocuments ?? {};
    if (only && role !== 'operate' && !texts?.has(name))
      throw new GraphError('FORBIDDEN', `this node accepts only trusted documents, and none has the id ${name}`);
  }

  #count(person: EntityId): void {
    const retryAfterSeconds = this.#rate.take(String(person));
    if (retryAfterSeconds === 0) return;
    const message = `too many downloads: try again in ${retryAfterSeconds} s`;
    throw new GraphError('RATE_LIMITED', message, { retryAfterSeconds });
  }

  /** The first read includes every acknowledged mutation, and no later one shows an older state. */
  #readerFor({ client, refusal, requestId }: RouteCaller, signal: AbortSignal): ReadAsPerson {
    const { declarations, service } = this.#host;
    const rules = this.#rules;
    const request = { ...client, actor: this.#actors.of(client), requestId, signal };
    let atLeast: LogIndex | null = null;
    return async (read) => {
      const unknownRules = rules.isKnown() ? null : await rules.load();
      if (unknownRules !== null) throw unknownRules;
      const session = await service.openRead(
        atLeast === null
          ? { consistency: 'LINEARIZABLE', atLeast: 0 as LogIndex }
          : { consistency: 'SESSION', atLeast },
      );
      const value = await readAtOneIndex(session, (reader) =>
        read(new OperationContext({ service, declarations, rules, moduleServices: [], reader, session, request })),
      );
      atLeast = session.index();
      const lostRights = await refusal();
      if (lostRights !== null) throw lostRights;
      return value;
    };
  }
}

/** The first line tells whose data follows. It also has what an account knows of its person, who alone may read that. */
async function findPerson(
  { declarations, unfiltered }: OperationContext,
  client: KnownClient,
  along: readonly AssociationType[],
) {
  const subject = declarations.rules?.subject;
  const { session } = client;
  const caller = { subject: client.subject, ...(session && { person: session.person }) };
  const id = subject ? await new ScannedReader(unfiltered, declarations).personOf(caller, subject) : null;
  const person = id === null ? null : await unfiltered.entity(id);
  if (!subject || person === null) throw new GraphError('NOT_FOUND', 'no person has the subject of this token');
  const account = session && accountOf(person);
  const { confirmed, pending } = emailsOf(person, subject);
  const firstLine = {
    kind: 'download',
    version: 1,
    time: new Date().toISOString(),
    person: encodeGlobalId(person.type, person.id),
    subject: nameOfPerson(person, subject),
    leavesOut: omissionsOf(declarations, person.type, along),
    ...(account && {
      account: {
        email: confirmed,
        ...(pending !== null && { pendingEmail: pending }),
        operates: account.operates,
        providers: identitiesOf(account).map(({ issuer }) => ({ issuer })),
        passkeys: (account.passkeys ?? []).map(({ site }) => ({ site })),
      },
    }),
  };
  return { person: person.id, firstLine };
}

/** Writes the lines as fast as the client takes them, and then their numbers. Rejects if the client leaves. */
async function send(exchange: Exchange, parts: AsyncIterable<readonly DataLine[]>, signal: AbortSignal): Promise<void> {
  const [{ response }, memory] = [exchange, memoryOf(exchange)];
  const counts = { entity: 0, association: 0, file: 0, 'left-out': 0 };
  let writtenAtMs = performance.now();
  for await (const lines of parts) {
    for (const { kind } of lines) counts[kind]++;
    if (lines.length > 0 || performance.now() - writtenAtMs > silentMsMax) {
      const part = Buffer.from(lines.map(jsonLine).join('') || ' ');
      if (!memory.tryResize('answer', part.length) && !(await memory.waitToResize('answer', part.length)))
        throw memory.refusal();
      if (!response.write(part)) await once(response, 'drain', { signal });
      writtenAtMs = performance.now();
    }
    // Reads from memory never wait, and would keep other requests waiting.
    await nextTurn(undefined, { signal });
  }
  const { entity: entities, association: associations, 'left-out': filesLeftOut } = counts;
  response.end(
    jsonLine({ kind: 'end', entities, associations, ...(filesLeftOut > 0 && { filesLeftOut }) } satisfies EndLine),
  );
}
