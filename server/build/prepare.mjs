// Builds everything that the package contains. npm runs this before it packs the package (`prepack`), and after an installation in a clone, as for
// a git URL (`postprepare`). A script named `prepare` would do both, but npm warns of it in each app. Without the development packages, there is nothing to build with.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

if (existsSync(fileURLToPath(new URL('../../node_modules/vite', import.meta.url)))) await import('./build.ts');
else if (process.env.npm_command === 'pack') {
  // `npm pack` in a new clone: without this, the package would lack the program. The launcher installs what is missing first.
  const launcher = fileURLToPath(new URL('../launch.mjs', import.meta.url));
  const { status } = spawnSync('node', [launcher, 'server/build/build.ts'], { stdio: ['ignore', 2, 2] });
  process.exitCode = status ?? 1;
}
