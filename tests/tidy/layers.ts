/**
 * Which folder may import which, from the lowest layer to the highest. A file belongs to the layer with the longest path that its own path
 * begins with. A layer may import only the layers and packages that it lists, and only layers that stand above it in this table.
 */
export interface Layer {
  readonly imports: readonly string[];
  /** npm packages and node modules it may use; `*` for any that package.json names. */
  readonly packages: readonly string[];
}

const consensus = [
  'consensus/collections',
  'consensus/core',
  'consensus/storage',
  'consensus/transport',
  'consensus/driver',
];
const engine = [
  ...consensus,
  'schema',
  'server/import-export/text',
  'server/scheduling',
  'server/graph',
  'server/observability',
  'server/config',
  'server/declarations',
  'server/store',
  'server/cache',
  'server/cluster',
  'server/gateway',
  'server/functions',
];
const files = ['server/import-export/text', 'server/import-export/formats', 'server/import-export/seed'];

export const layers: Readonly<Record<string, Layer>> = {
  // General data structures, timers and retries, which do not depend on their use.
  'consensus/collections': { imports: [], packages: [] },
  'consensus/core': { imports: [], packages: [] },
  'consensus/storage': { imports: ['consensus/core'], packages: ['node:'] },
  'consensus/transport': { imports: ['consensus/collections', 'consensus/core'], packages: ['node:', 'msgpackr'] },
  'consensus/driver': {
    imports: ['consensus/collections', 'consensus/core', 'consensus/storage', 'consensus/transport'],
    packages: ['node:'],
  },

  // What servers and clients share. The page imports these layers, so they load nothing that only Node has.
  schema: { imports: [], packages: ['graphql', 'node:fs', 'node:path'] },
  'server/client': { imports: ['schema'], packages: ['@0no-co/graphql.web', 'react', 'uuid'] },

  // The readers of files know nothing of a graph.
  'server/import-export/text': { imports: [], packages: ['node:', '@exodus/bytes'] },
  'server/import-export/formats': { imports: ['schema'], packages: ['papaparse', 'sax'] },
  'server/import-export/seed': {
    imports: ['schema', 'server/client', 'server/import-export/text', 'server/import-export/formats'],
    packages: ['node:util'],
  },
  'server/graph/posts': { imports: [], packages: [] },

  // The engine.
  'server/scheduling': { imports: [], packages: ['birpc'] },
  'server/graph': { imports: ['server/graph/posts'], packages: ['node:crypto', 'node:url', 'node:zlib', 'msgpackr'] },
  'server/observability': { imports: ['server/graph'], packages: ['node:', 'pino', 'prom-client', '@opentelemetry/'] },
  'server/config': {
    imports: ['consensus/collections', 'server/graph', 'server/observability', 'server/import-export/text'],
    packages: ['node:', 'graphql', 'ioredis', 'pino'],
  },
  'server/declarations': {
    imports: ['schema', 'server/import-export/text', 'server/graph', 'server/config'],
    packages: ['node:', 'graphql'],
  },
  'server/store': {
    imports: ['consensus/collections', 'server/graph', 'server/graph/posts', 'server/observability'],
    packages: ['node:', 'birpc', 'kysely', 'lru-cache', 'mysql2', 'pino'],
  },
  'server/cache': { imports: ['consensus/collections', 'server/graph'], packages: ['lru-cache'] },
  'server/cluster': {
    imports: [
      ...consensus,
      'server/scheduling',
      'server/graph',
      'server/cache',
      'server/config',
      'server/observability',
    ],
    packages: ['node:', 'uuid', 'pino'],
  },
  'server/gateway': {
    imports: [
      'schema',
      'consensus/collections',
      'server/scheduling',
      'server/graph',
      'server/declarations',
      'server/cluster',
      'server/config',
      'server/observability',
    ],
    packages: ['node:', 'graphql', 'graphql-yoga', 'jose', 'graphql-ws', 'ws', 'dataloader', 'lru-cache', 'pino'],
  },
  'server/functions': {
    imports: [
      'consensus/collections',
      'consensus/core',
      'schema',
      'server/client',
      'server/scheduling',
      'server/graph',
      'server/declarations',
      'server/cluster',
      'server/gateway',
      'server/observability',
    ],
    packages: ['node:', '@0no-co/graphql.web', 'birpc', 'croner', 'graphql', 'lru-cache'],
  },

  // Features on top of the engine.
  'server/modules': {
    imports: [...engine, 'server/client'],
    packages: [
      'node:',
      'birpc',
      'graphql',
      'jose',
      'lru-cache',
      '@simplewebauthn/',
      '@zxcvbn-ts/',
      'sharp',
      '@aws-sdk/client-s3',
      'openid-client',
    ],
  },

  // Programs.
  bot: {
    imports: ['schema', 'server/client'],
    packages: ['node:', '@faker-js/faker', 'graphql', 'graphql-ws', 'ws', 'uuid'],
  },
  'server/import-export/transfer': {
    imports: [
      'consensus/storage',
      'schema',
      'server/client',
      ...files,
      'server/graph',
      'server/config',
      'server/declarations',
      'server/modules',
    ],
    packages: ['node:', 'cli-progress', 'lru-cache', 'papaparse', 'sax'],
  },
  'server/checks': { imports: [...engine, 'server/import-export/transfer'], packages: ['node:timers', 'graphql'] },
  'server/node': {
    imports: [...engine, 'server/modules', 'server/import-export/transfer', 'server/checks'],
    packages: ['node:', 'birpc', 'graphql', 'pino'],
  },
  'server/embedded': {
    imports: [...engine, 'server/client', 'server/modules', 'server/checks', 'server/node'],
    packages: ['node:', 'graphql'],
  },
  'server/small-server': {
    imports: [
      'consensus/storage',
      'server/client',
      'server/import-export/text',
      'server/config',
      'server/gateway',
      'server/node',
      'server/observability',
    ],
    packages: ['node:', '@balena/dockerignore'],
  },
  'server/command-line': {
    imports: [
      ...engine,
      'server/client',
      ...files,
      'server/modules',
      'bot',
      'server/import-export/transfer',
      'server/checks',
      'server/node',
      'server/small-server',
    ],
    packages: ['node:', 'commander', 'cli-progress', 'graphql-ws', 'ws'],
  },
  'server/build': { imports: ['server/config'], packages: ['node:', 'vite'] },
  web: { imports: ['schema', 'server/client', 'server/graph/posts'], packages: ['*'] },
  // An app like those that install the package. It has its own packages.
  'docs/example-app': { imports: [], packages: ['*'] },
  'docs/photo-app': { imports: [], packages: ['*'] },
  // A test may import any layer.
  tests: { imports: [], packages: ['*'] },
};

/** The layers inside `server/gateway`, from the lowest to the highest. Each has folders or files, and may import the layers before it. */
export const gatewayLayers: readonly (readonly string[])[] = [
  ['client-errors.ts', 'gateway-config.ts', 'result-stream.ts'],
  ['clients/'],
  ['memory/'],
  ['context/'],
  ['rules/'],
  ['operation/'],
  // A path is a field, and its steps are filtered and paged as fields are.
  ['resolvers/', 'lists/', 'paths/', 'gateway-module.ts'],
  ['gateway-options.ts', 'open-modules.ts'],
  ['documents/'],
  ['execution/'],
  ['http/'],
  ['pages/'],
  ['http-server.ts'],
];

/** The imports that still lead to a higher layer of the gateway. Remove one when you can, and add none. */
export const upwardGatewayImports: readonly string[] = [
  'clients/client.ts imports http/reply.ts',
  'context/caller.ts imports rules/actors.ts',
  'context/module-services.ts imports http/reply.ts',
  'documents/compiled-document.ts imports execution/operation-program.ts',
  'execution/operation-engine.ts imports http/request-options.ts',
  'memory/estimates.ts imports documents/input-limits.ts',
  'memory/memory-retries.ts imports context/maybe-promise.ts',
];

/** The layer with the longest path that this path lies in; null for a path outside all layers. */
export function layerOf(path: string): string | null {
  const found = Object.keys(layers).filter((layer) => path.startsWith(`${layer}/`));
  return found.sort((a, b) => b.length - a.length)[0] ?? null;
}
