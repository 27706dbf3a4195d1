/** Serves the routes of an app: an async function gets the request, and returns the response. */
import { hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { anyChange } from '#server/graph/rules/actions.ts';
import { callKey } from '../context/async-functions.ts';
import type { AsyncFunctions, FunctionRoute, SentRequest, SentResponse } from '../context/async-functions.ts';
import type { Caller, SentToken } from '../context/caller.ts';
import type { GatewayOptions } from '../gateway-options.ts';
import { Actors } from '../rules/actors.ts';
import { admitCaller } from '../rules/admit-caller.ts';
import type { Access } from './access.ts';
import type { Admission } from './admission.ts';
import { clientAt } from './client-addresses.ts';
import type { Client } from '../clients/client.ts';
import { commonHeaders, refuseMethod, refuseWith, type Exchange } from './reply.ts';
import { unanswered } from '../memory/memory-errors.ts';
import { memoryOf } from './request-memory.ts';

interface RoutesOptions extends Pick<GatewayOptions, 'config' | 'declarations' | 'service'> {
  readonly asyncFunctions: AsyncFunctions;
  readonly access: Access;
  readonly admission: Admission;
}

interface Asked {
  /** Those of its path, the most exact one first. */
  readonly routes: readonly FunctionRoute[];
  readonly requestId: string;
}

/**
 * Headers that a response can replace. The console has the same origin, so by default a page of a route runs no
 * script. Without `allow-same-origin`, or with `no-referrer`, its forms would send `Origin: null` like a foreign page.
 */
const defaultHeaders = {
  ...commonHeaders,
  'cache-control': 'no-store',
  'content-security-policy': 'sandbox allow-forms allow-same-origin',
  'referrer-policy': 'same-origin',
};
/** Headers about one connection (RFC 9110, 7.6.1), or about how the body is sent over it. */
const hopByHop = /^(connection|expect|keep-alive|proxy-connection|te|trailer|transfer-encoding|upgrade)$/;

/** The routes that have this path, the most exact one first. */
export function routesAt(path: string, all: readonly FunctionRoute[]): readonly FunctionRoute[] {
  const wider = all.filter((each) => each.path.endsWith('*') && path.startsWith(each.path.slice(0, -1)));
  return [...all.filter((each) => each.path === path), ...wider.sort((a, b) => b.path.length - a.path.length)];
}

export function methodsOf(routes: readonly FunctionRoute[]): string {
  return [...new Set(routes.flatMap(({ method }) => (method === 'GET' ? [method, 'HEAD'] : method)))].join(', ');
}

export class FunctionRoutes {
  readonly #options: RoutesOptions;
  readonly #actors: Actors;

  constructor(options: RoutesOptions) {
    this.#options = options;
    this.#actors = new Actors(options.declarations);
  }

  async serve(exchange: Exchange, asked: Asked): Promise<void> {
    const { request, response } = exchange;
    const { admission, config } = this.#options;
    const route = asked.routes.find(({ method }) => method === routeMethod(request));
    if (route === undefined) return refuseMethod(exchange, methodsOf(asked.routes));
    // Other services send tokens of their own, so an open route also takes an unknown one.
    const needed = route.visitors ? 'anybody' : 'write';
    const needs = { client: needed, operations: 1, body: 'whole', answer: 'download', isLinked: true } as const;
    const admitted = await admission.admit(exchange, needs);
    if (!admitted?.body) return;
    const { address, body, client, token } = admitted;
    response.setHeader('x-request-id', asked.requestId);
    const memory = memoryOf(exchange).retain();
    try {
      const caller = await this.#callerOf({ ...client, token }, route, { ...asked, address });
      if (!mayCall(caller, route)) throw new GraphError('FORBIDDEN', `you may not call ${route.path}`);
      const identity = [caller.owner, route.function, request.url, hash('sha256', body)];
      const key = callKey(request.headers['idempotency-key']?.toString() ?? null, identity);
      const sent = sentRequest(request, body, config.siteUrl ?? config.publicUrl);
      respond(
        exchange,
        await this.#options.asyncFunctions.callRoute({ function: route.function, key, caller, request: sent }),
      );
    } catch (error) {
      if (!(error instanceof GraphError)) throw error;
      refuseWith(exchange, error, defaultHeaders);
    } finally {
      memory.release();
    }
  }

  #callerOf(
    client: Client & SentToken,
    route: FunctionRoute,
    { address, requestId }: Asked & { readonly address: string | undefined },
  ): Promise<Caller> {
    const { access, declarations, service } = this.#options;
    const { name, owner, role, session, subject, token } = client;
    const actor = client.role === null ? undefined : this.#actors.of(client);
    return admitCaller(
      { declarations, service, sessions: access.sessions },
      {
        client: name,
        role,
        owner,
        subject,
        session,
        actor,
        sent: { token },
        atLeast: 0 as LogIndex,
        address: clientAt(address),
        requestId,
      },
      // A webhook is nobody whom the rules know.
      route.method === 'GET' || (route.visitors && subject === null) ? null : anyChange,
    );
  }
}

/** Rules do not bind a caller without an actor. */
function mayCall({ actor, me }: Caller, { call }: FunctionRoute): boolean {
  return actor === undefined || call === null || call.some((who) => who === 'everybody' || me !== null);
}

/** HEAD is answered like GET (RFC 9110, 9.3.2). Node leaves the body out. */
function routeMethod({ method = 'GET' }: IncomingMessage): string {
  return method === 'HEAD' ? 'GET' : method;
}

function sentRequest(request: IncomingMessage, body: Buffer, site: string): SentRequest {
  const { headersDistinct, url = '' } = request;
  const headers = Object.entries(headersDistinct).flatMap(([name, values = []]) =>
    values.map((value): [string, string] => [name, value]),
  );
  return {
    method: routeMethod(request),
    url: site.replace(/\/$/, '') + url,
    // A route may pass them on to `fetch`, which refuses hop-by-hop headers.
    headers: withoutHopByHop(headers),
    body: new Uint8Array(body),
  };
}

/** Throws GraphError if the client has not read its earlier responses, so that its share of memory is used up. */
function respond(exchange: Exchange, { status, headers: given, body }: SentResponse): void {
  const { request, response } = exchange;
  if (request.socket.destroyed) return;
  const memory = memoryOf(exchange);
  if (!memory.tryResize('payload', body.length)) throw routeMethod(request) === 'GET' ? memory.refusal() : unanswered;
  const headers = new Headers(withoutHopByHop(given));
  // Node adds the length only if it sends the body.
  if (request.method === 'HEAD' && status !== 204 && status !== 304) headers.set('content-length', String(body.length));
  else headers.delete('content-length');
  if (!listedIn(given, 'vary').some((name) => name === 'origin' || name === '*')) headers.append('vary', 'Origin');
  response.statusCode = status;
  response.setHeaders(new Map(Object.entries(defaultHeaders)));
  response.setHeaders(headers);
  response.end(body);
}

type HeaderList = SentResponse['headers'];

function withoutHopByHop(headers: HeaderList): HeaderList {
  const named = listedIn(headers, 'connection');
  return headers.filter(([name]) => !hopByHop.test(name) && !named.includes(name));
}

/** The items of a header that is a list, in lower case. */
function listedIn(headers: HeaderList, header: string): readonly string[] {
  return headers.flatMap(([name, value]) => (name === header ? value.toLowerCase().split(/[\s,]+/) : []));
}
