// Builds the parts that are named, or all, if their sources changed: `node server/build/build.ts [program] [types] [client]`.
import { buildIfStale, type Part } from './build-if-stale.ts';

// Vite takes longer to load than it takes to see that nothing changed.
const parts: readonly Part[] = [
  {
    name: 'program',
    output: 'dist',
    sources: ['bot', 'consensus', 'schema', 'server'],
    build: async (output) => (await import('./build-parts.ts')).buildProgram(output),
  },
  {
    name: 'package client',
    output: 'dist/client',
    sources: ['schema', 'server/client'],
    build: async (output) => (await import('./build-parts.ts')).buildPackageClient(output),
  },
  {
    name: 'types',
    output: 'dist/types',
    sources: ['server/build', 'schema', 'server/embedded', 'server/client'],
    build: async (output) => (await import('./build-parts.ts')).buildTypes(output),
  },
  {
    name: 'client',
    output: 'web/dist',
    sources: ['schema', 'server/client', 'server/graph/posts', 'web'],
    build: async () => (await import('./build-parts.ts')).buildClient(),
  },
];

const names = process.argv.slice(2);
for (const part of parts) if (names.length === 0 || names.includes(part.name)) await buildIfStale(part);
