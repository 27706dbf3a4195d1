import type { Config } from '#server/config/config.ts';
import type { moduleLimits } from '#server/config/module-settings.ts';

type Settings =
  | 'listen'
  | 'readyPort'
  | 'trustedNetwork'
  | 'trustedProxies'
  | 'allowedOrigins'
  | 'tokenRoles'
  | 'tokenNames'
  | 'jsonWebTokens'
  | 'openId'
  | 'linkPage'
  | 'signInByLink'
  | 'pages'
  | 'pictures'
  | 'trustedDocuments'
  | 'siteUrl'
  | 'publicUrl'
  | 'publicUrls';

type Limits =
  | 'memoryBytes'
  | 'gatewayThreads'
  | 'cacheBytesMax'
  | 'cacheBaseBytes'
  | 'inFlightBytesMax'
  | 'responseCache'
  | 'requestBodyBytesMax'
  | 'queryDepthMax'
  | 'operationCostMax'
  | 'subscriptionsPerConnectionMax'
  | 'subscriptionsPerClientMax'
  | 'connectionsPerClientMax'
  | 'operationsPerSecondMax'
  | keyof typeof moduleLimits;

/** The part of the node's configuration that the gateway needs. */
export interface GatewayConfig extends Pick<Config, Settings> {
  /** It has the files of former pages. Modules measure the free space of its disk. */
  readonly dataFolder?: string;
  /** In a trusted network, clients may name the node as the other nodes do. */
  readonly peerAddress?: Config['peerAddress'];
  /** Modules sign tokens with it. */
  readonly clusterSecret?: string;
  readonly schema: Pick<Config['schema'], 'functions' | 'accounts'>;
  readonly timings: Pick<Config['timings'], 'slowOperationMs' | 'keepAliveMs'>;
  readonly limits: Pick<Config['limits'], Limits>;
}
