/** What a module keeps in a gateway while it serves, and what it gets for that. */
import type { BroadcastChannel } from 'node:worker_threads';
import type { NodeService } from '#server/cluster/node-service.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { GraphError } from '#server/graph/errors.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { Log } from '#server/observability/logger.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import type { KnownClient } from '../clients/client.ts';
import type { RateLimit } from '../clients/rate-limit.ts';
import type { Exchange } from '../http/reply.ts';
import type { MaybePromise } from './maybe-promise.ts';

/** A secret that an async function of the app passes on to a person. It cannot be a job, whose input is in the log. */
export interface Delivery {
  readonly function: string;
  /** Who has asked for it. Each client gets only a share of the deliveries that are under way. */
  readonly client: string;
  readonly input: Readonly<Record<string, string>>;
  /** It is removed from the errors of the function before they are logged. */
  readonly secret: string;
  /** What `up` prints if the app has no such function. */
  readonly line: string;
}

export interface ModuleHost {
  /** Returns at once. The delivery is stored nowhere, so it is lost if this node ends. */
  readonly deliver: (delivery: Delivery) => void;
  readonly log: Log;
  readonly service: NodeService;
  readonly declarations: Declarations;
  readonly config: GatewayConfig;
  /** Makes a limit of `count` in `seconds`, all of which may come at once; 0: no limit. All threads of the node count together. */
  readonly rateLimit: (count: number, seconds: number) => RateLimit;
  /** Whether the configuration names the origin of a page. Null: the graph has no port. */
  readonly isAllowedOrigin: ((origin: string) => boolean) | null;
  /** Opens a channel to the same module in the other gateway threads of the node. Null: there are none. */
  readonly threadChannel: ((name: string) => BroadcastChannel) | null;
}

export type ModuleService = object & { readonly routes?: readonly Route[]; readonly sessions?: SessionCheck };

/** A URL beside `/graphql`. The gateway admits a request first (`server/gateway/http/admission.ts`). */
export type Route =
  /** For everybody, without a token and from any origin. So it must change nothing. */
  | {
      readonly method: 'GET' | 'POST';
      readonly prefix: string;
      /** Pages of any origin may read its answers and their headers. */
      readonly isForAllPages?: true;
      /** `client`: the name under which requests from this IP address are counted. */
      serve(exchange: Exchange, path: string, client: string): Promise<void>;
    }
  /** For clients with the role `write`, from an allowed origin. `operations`: how many it counts for in their rate. */
  | {
      readonly method: 'POST';
      readonly path: string;
      readonly operations: number;
      serve(exchange: Exchange, client: KnownClient, requestId: string): Promise<void>;
    }
  /** The same for clients with any role. A client that stops reading the answer is disconnected. */
  | {
      readonly method: 'GET';
      readonly path: string;
      readonly operations: number;
      serve(exchange: Exchange, caller: RouteCaller): Promise<void>;
    };

/** The client of an answer that may take long. */
export interface RouteCaller {
  readonly client: KnownClient;
  readonly requestId: string;
  /** Why its token no longer has the rights with which the request began. Null: it still has them. */
  readonly refusal: () => Promise<GraphError | null>;
}

/** Knows the tokens of people who have signed in. With it, a client without a token is a visitor with the role `read`. */
export interface SessionCheck {
  /** Added to the acknowledgement of each WebSocket. */
  readonly greeting: object;
  /** The client that a token stands for. Null if the token is not one of a current session. Fails if that cannot be checked. */
  clientOf(token: string): MaybePromise<KnownClient | null>;
  /** Rejects with UNAUTHENTICATED if the last commit of the cluster has ended the session. */
  confirm(session: Session): Promise<unknown>;
  /** Calls back when the session may have ended. The returned function stops this. */
  follow(session: Session, onChange: () => void): () => void;
}

export function sessionsOf(services: readonly ModuleService[]): SessionCheck | null {
  return services.find(({ sessions }) => sessions !== undefined)?.sessions ?? null;
}
