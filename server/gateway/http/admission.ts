/** The checks that every HTTP request passes before its route serves it. A route only states what it needs. */
import type { IncomingMessage } from 'node:http';
import type { ClientRole } from '#server/config/config.ts';
import { GraphError } from '#server/graph/errors.ts';
import { andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import { estimatedBytes } from '../memory/estimates.ts';
import type { MemoryBudget } from '../memory/memory-budget.ts';
import { lackOfRole } from '../rules/roles.ts';
import { bearerToken, stranger, type Access } from './access.ts';
import { clientAt, type ClientAddresses } from './client-addresses.ts';
import type { Client, KnownClient } from '../clients/client.ts';
import { dropBody } from './dropped-body.ts';
import type { IdleConnections } from './idle-connections.ts';
import type { RateLimit } from '../clients/rate-limit.ts';
import { refuse, refuseHaste, refuseLarge, refuseStranger, type Exchange } from './reply.ts';
import { wholeBody } from './request-body.ts';
import { memoryOf, openMemory, reserve } from './request-memory.ts';
import { downloadBehindMsMax } from './slow-consumers.ts';
import type { WatchPace } from './slow-responses.ts';

export interface Needs {
  /**
   * Who may use the route: a client with this role, or `anybody`, also with a token that is not one of this node.
   * With `address` the token is not read, and the request counts for its IP address.
   */
  readonly client: ClientRole | 'anybody' | 'address';
  /** How many operations it counts for in the client's rate. */
  readonly operations: number;
  /** `whole`: it is read into memory first. `streamed`: the route reads it in parts, and limits its size. */
  readonly body: 'none' | 'whole' | 'streamed';
  /** `download`: the client may take it very slowly. `brief`: the route watches the client itself, if the answer waits. */
  readonly answer: 'brief' | 'download';
  /** A link or an image in a foreign page reaches the route. Without tokens, it must not get an operator's rights. */
  readonly isLinked?: true;
  /** An operator is served even if the memory is full. */
  readonly isVital?: true;
}

export interface Admitted<Found extends Client = KnownClient> {
  readonly client: Found;
  readonly token: string | undefined;
  /** The client's IP address. */
  readonly address: string | undefined;
  /** Null unless the route needs the whole body. */
  readonly body: Buffer | null;
}

interface AdmissionOptions {
  readonly access: Access;
  readonly addresses: ClientAddresses;
  readonly rate: RateLimit;
  readonly budget: MemoryBudget;
  readonly connections: IdleConnections;
  readonly watchPace: WatchPace;
  readonly bodyBytesMax: number;
}

type Sender = Pick<Admitted, 'token' | 'address'>;

export class Admission {
  readonly #options: AdmissionOptions;

  constructor(options: AdmissionOptions) {
    this.#options = options;
  }

  /**
   * Checks the stated size, the token, the rate, the role and the memory, in this order, and reads the body. Null: the
   * request was refused, or its client has left. It makes no promise unless it has to wait.
   */
  admit(exchange: Exchange, needs: Needs & { readonly client: ClientRole }): MaybePromise<Admitted | null>;
  admit(exchange: Exchange, needs: Needs): MaybePromise<Admitted<Client> | null>;
  admit(exchange: Exchange, needs: Needs): MaybePromise<Admitted<Client> | null> {
    const { request } = exchange;
    const { addresses, bodyBytesMax } = this.#options;
    if (needs.body === 'whole' && Number(request.headers['content-length'] ?? 0) > bodyBytesMax) {
      refuseLarge(exchange, bodyBytesMax);
      return null;
    }
    const sender = { token: bearerToken(request), address: addresses.of(request) };
    return andThen(this.#clientOf(request, needs, sender), (client) => {
      if (request.destroyed) return null;
      const retryAfterSeconds = needs.operations === 0 ? 0 : this.#options.rate.take(client.name, needs.operations);
      const refusal =
        retryAfterSeconds > 0 ? () => refuseHaste(exchange, retryAfterSeconds) : refusalOf(exchange, needs, client);
      if (refusal === null) return this.#hold(exchange, needs, { client, ...sender, body: null });
      return andThen(needs.body === 'streamed' ? dropBody(exchange) : undefined, () => refused(refusal));
    });
  }

  #clientOf(request: IncomingMessage, needs: Needs, { token, address }: Sender): MaybePromise<Client> {
    if (needs.client === 'address') return stranger(address, 'TOKEN_MISSING');
    const found = this.#options.access.clientOf(token, address);
    if (needs.isLinked !== true || !isFromForeignLink(request)) return found;
    return andThen(found, (client) => (client.role === 'operate' ? stranger(address, 'TOKEN_MISSING') : client));
  }

  /** Counts the memory of the request, and of its body. */
  #hold(exchange: Exchange, needs: Needs, admitted: Admitted<Client>): MaybePromise<Admitted<Client> | null> {
    const { bodyBytesMax, budget, connections, watchPace } = this.#options;
    const { client, address } = admitted;
    if (needs.isVital === true && client.role === 'operate') return admitted;
    if (!openMemory(exchange, budget.open(client.name, clientAt(address)))) return null;
    connections.onAdmitted(exchange.request.socket, memoryOf(exchange));
    if (needs.answer === 'download') watchPace(exchange, downloadBehindMsMax);
    if (needs.body === 'none') return admitted;
    if (needs.body === 'streamed')
      return andThen(reserve(exchange, 'body', estimatedBytes.transfer), (hasRoom) => (hasRoom ? admitted : null));
    const arriving = wholeBody(exchange, bodyBytesMax);
    if (!isPromise(arriving)) return arriving && { ...admitted, body: arriving };
    return arriving.then(async (body) => {
      if (body === null) return null;
      // The token may have been revoked, or its role lowered, while the body was on its way.
      const present = await this.#clientOf(exchange.request, needs, admitted);
      const refusal = refusalOf(exchange, needs, present);
      return refusal === null ? { ...admitted, client: present, body } : refused(refusal);
    });
  }
}

/** Whether a browser has sent the request for a page of another site, without a preflight request. */
export function isFromForeignLink({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  return headers['sec-fetch-site'] === 'cross-site' && headers.origin === undefined;
}

/** What to answer a client that may not use the route. Null if it may. */
function refusalOf(exchange: Exchange, { client: needed }: Needs, client: Client): (() => void) | null {
  // An error means that the token could not be checked, so its client may have rights that a stranger lacks.
  if (needed === 'address' || needed === 'anybody')
    return client.problem instanceof GraphError ? refuseStranger.bind(null, exchange, client.problem) : null;
  if (client.role === null) return () => refuseStranger(exchange, client.problem);
  const message = lackOfRole(needed, client.role);
  return message === null ? null : () => refuse(exchange, { status: 403, code: 'FORBIDDEN', message });
}

function refused(answer: () => void): null {
  answer();
  return null;
}
