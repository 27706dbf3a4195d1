import { join, basename, resolve } from 'node:path';
import { execFileSync } from 'node:child_process';
import { globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { build, type Plugin } from 'vite';
import { programFolder } from '#server/config/program-folder.ts';
import { nativeDecoder } from './native-decoder.ts';

const alone = { configFile: false, root: programFolder, publicDir: false, logLevel: 'warn' } as const;

const threadsOfModules = globSync('server/modules/*/*-{thread,process}.ts', { cwd: programFolder });

/** What the program's folder holds besides the program: the other parts, and the record of `buildIfStale`. */
const besideProgram = new Set(['client', 'types', '.built-from']);

/** Removes what only an earlier build has written, which `npm pack` would take along. */
const withoutEarlierFiles: Plugin = {
  name: 'without-earlier-files',
  writeBundle({ dir = '' }, bundle) {
    const written = new Set(Object.keys(bundle).map((file) => file.split('/')[0]));
    for (const name of readdirSync(dir))
      if (!written.has(name) && !besideProgram.has(name)) rmSync(join(dir, name), { recursive: true });
  },
};

/** Compiles the program into a few files that load fast. Minified, they load no faster, and stack traces lose names. */
export async function buildProgram(outDir: string): Promise<void> {
  await build({
    ...alone,
    plugins: [nativeDecoder, withoutEarlierFiles],
    // All other packages are dependencies. This one would bring an install script (`native-decoder.ts`).
    ssr: { noExternal: ['msgpackr'] },
    build: {
      ssr: true,
      target: 'node26',
      outDir,
      // Running processes may load files during the build.
      emptyOutDir: false,
      sourcemap: true,
      license: { fileName: 'licenses.md' },
      rolldownOptions: {
        input: {
          instaface: 'server/command-line/instaface.ts',
          // The exports of the package.
          library: 'server/embedded/library.ts',
          // What runs on a server of `deploy`.
          'small-server': 'server/small-server/server-program.ts',
          // A thread or process is started by the name of its file.
          'gateway-thread': 'server/node/gateway-thread.ts',
          'function-thread': 'server/functions/function-thread.ts',
          'check-thread': 'server/command-line/start/check-thread.ts',
          'job-process': 'server/functions/job-process.ts',
          'sqlite-worker': 'server/store/sqlite/sqlite-worker.ts',
          ...Object.fromEntries(threadsOfModules.map((file) => [basename(file, '.ts'), file])),
        },
        output: {
          entryFileNames: '[name].js',
          chunkFileNames: '[name].js',
          minifyInternalExports: false,
          sourcemapExcludeSources: true,
        },
      },
    },
  });
}

/** Compiles the client that apps import from the package, for browsers and Node. The bundler of the app minifies it. */
export async function buildPackageClient(outDir: string): Promise<void> {
  await build({
    ...alone,
    build: {
      lib: { entry: { client: 'server/client/client.ts', react: 'server/client/react.ts' }, formats: ['es'] },
      target: 'es2022',
      outDir,
      emptyOutDir: true,
      minify: false,
      rolldownOptions: { external: ['react'], output: { chunkFileNames: 'shared.js' } },
    },
  });
}

export async function buildClient(): Promise<void> {
  const root = join(programFolder, 'web');
  await build({ root, configFile: join(root, 'vite.config.ts'), logLevel: 'warn' });
  // The plain page of mailed links is built by itself, so that it is one script.
  const output = { entryFileNames: '[name].js', assetFileNames: '[name][extname]' };
  const rolldownOptions = { input: join(root, 'link-page', 'link-page.ts'), output };
  await build({ ...alone, root, build: { target: 'es2022', emptyOutDir: false, rolldownOptions } });
}

/** The public files. They import only types of each other, so their declarations are complete without these. */
const publicFiles = [
  'schema/account-links.ts',
  'schema/client-documents.ts',
  'server/client/urql-transport.ts',
  'server/embedded/library.ts',
  'server/embedded/start.ts',
  ...[
    'client',
    'client-options',
    'connection',
    'documents',
    'download',
    'live-list',
    'live-pages',
    'link-as-proof',
    'mailed-links',
    'mirrored-store',
    'operations',
    'post-file',
    'react',
    'session',
    'uploads',
  ].map((name) => `server/client/${name}.ts`),
];
const options = '--declaration --emitDeclarationOnly --target es2024 --module nodenext --types node'.split(' ');

/** Writes the type declarations of the package's exports, all into one folder. */
export async function buildTypes(outDir: string): Promise<void> {
  const tsc = join(programFolder, 'node_modules', 'typescript', 'bin', 'tsc');
  const output = resolve(programFolder, outDir);
  const written = join(output, 'by-folder');
  rmSync(output, { recursive: true, force: true });
  // `tsc -b` checks the types. Here imports are ignored, or the declarations of the whole server would be written too.
  const alone = ['--noResolve', '--noCheck', '--rootDir', '.', '--outDir', written];
  execFileSync(process.execPath, [tsc, '--ignoreConfig', ...options, ...alone, ...publicFiles], {
    cwd: programFolder,
    stdio: 'inherit',
  });
  for (const file of publicFiles) {
    const name = basename(file, '.ts');
    const text = readFileSync(join(written, file.replace(/\.ts$/, '.d.ts')), 'utf8');
    for (const [, imported] of text.matchAll(/^(?:import|export) .* from '[^']*?([\w-]+)\.ts'/gm))
      if (!publicFiles.some((each) => basename(each, '.ts') === imported))
        throw new Error(`the types of ${file} import ${imported}.ts: add that to publicFiles`);
    writeFileSync(join(output, `${name}.d.ts`), text.replaceAll(/ from '[^']*?([\w-]+)\.ts'/g, " from './$1.js'"));
  }
  rmSync(written, { recursive: true });
}
