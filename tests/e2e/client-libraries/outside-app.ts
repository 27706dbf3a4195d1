import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { environmentOutsideNpm as env, installPackage, sharedPackage } from '#tests/support/installed-package.ts';

const root = resolve(import.meta.dirname, '../../..');

/** With the versions that the project itself uses. */
const packages = ['@types/react', '@types/react-dom', '@urql/core', 'react', 'react-dom', 'typescript', 'vite'];

/** The lines that both pages begin with. */
const begin = `import { connect } from 'instaface/client';
const graph = connect(new URLSearchParams(location.search).getAll('node'), {
  token: async () => (await fetch('/token')).text(),
});`;

/** What the test reads: events with the time of their arrival, and the texts of the statuses that this page has written. */
const report = `const received: { text: string; atMs: number }[] = [];
const written: string[] = [];
Object.assign(window, { received, written, write: async (author: string, name: string, ending: { isOver: boolean }) => {
  for (let nth = 0; !ending.isOver; nth += 1) {
    await post({ author, text: name + ' ' + nth });
    written.push(name + ' ' + nth);
  }
} });
const take = (event: { statusPosted: { entity: { text: string } | null } }) =>
  received.push({ text: event.statusPosted.entity?.text ?? 'nothing', atMs: performance.timeOrigin + performance.now() });`;

const statusPosted = '`subscription { statusPosted { entity { ... on Status { text } } } }`';
const postStatus = '`mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { text } } }`';
const newest = '`query Newest($first: Int) { statuses(first: $first) { nodes { id text } } }`';

/** A page as a new user would write it. */
function reactPage(): string {
  return `import { createRoot } from 'react-dom/client';
import { useLive } from 'instaface/react';
${begin}
function Wall() {
  const { data } = useLive<{ statuses: { nodes: { id: string; text: string }[] } }>(graph, ${newest}, { first: 10 });
  return <ul>{data?.statuses.nodes.map(({ id, text }) => <li key={id}>{text}</li>)}</ul>;
}
createRoot(document.querySelector('main')!).render(<Wall />);

${report}
const post = (input: object) => graph.mutate(${postStatus}, { input });
void (async () => {
  for await (const event of graph.live<Parameters<typeof take>[0]>(${statusPosted})) take(event);
})();`;
}

function listPage(): string {
  const [component] = codeBlocks(join(root, 'docs/reference/clients.md'), {
    chapter: 'Endless lists',
    language: 'tsx',
  });
  return `import { createRoot } from 'react-dom/client';
${begin}
${component?.text}
createRoot(document.querySelector('main')!).render(<Endless graph={graph} />);`;
}

function urqlPage(): string {
  const { text } = codeBlocks(join(root, 'docs/reference/clients.md'), {
    chapter: 'Apollo Client, urql, Relay',
    language: 'js',
  })[0] ?? { text: '' };
  const exchange = /^const exchange = .*/m.exec(text)?.[0] ?? '';
  return `import { cacheExchange, Client, subscriptionExchange } from '@urql/core';
import { urqlTransport } from 'instaface/client';
${begin}
${exchange}
const client = new Client({ url: location.origin, preferGetMethod: false, exchanges: [cacheExchange, exchange] });
client.query(${newest.replace('{', '@live {')}, { first: 10 }, { requestPolicy: 'cache-and-network' }).subscribe(({ data }) => {
  const items = (data?.statuses.nodes ?? []).map(({ text }: { text: string }) => Object.assign(document.createElement('li'), { textContent: text }));
  document.querySelector('main')!.replaceChildren(...items);
});

${report}
const post = async (input: object) => {
  const { error } = await client.mutation(${postStatus}, { input }).toPromise();
  if (error) throw error;
};
client.subscription(${statusPosted}, {}).subscribe(({ data, error }) => {
  if (error) throw error;
  take(data);
});`;
}

export interface OutsideApp {
  /** The folder of the built pages `react.html`, `list.html` and `urql.html`. */
  readonly pages: string;
  /** What the client adds to a page, compressed, in bytes. */
  readonly clientBytes: number;
}

/** Builds an app in an empty folder that has installed the packed package, with TypeScript and Vite. */
export async function buildOutsideApp(folder: string): Promise<OutsideApp> {
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly devDependencies: Readonly<Record<string, string>>;
  };
  mkdirSync(folder, { recursive: true });
  const wanted = Object.fromEntries(packages.map((name) => [name, devDependencies[name]]));
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ private: true, type: 'module', devDependencies: wanted }),
  );
  installPackage(folder, (await sharedPackage()).file);
  const pages = { react: reactPage(), list: listPage(), urql: urqlPage() };
  for (const [name, text] of Object.entries(pages)) {
    writeFileSync(join(folder, `${name}.tsx`), text);
    writeFileSync(join(folder, `${name}.html`), `<main></main><script type="module" src="/${name}.tsx"></script>`);
  }
  const run = (...command: readonly string[]): void =>
    void execFileSync('npx', command, { cwd: folder, env, stdio: ['ignore', 'inherit', 'inherit'] });
  run(
    'tsc',
    '--strict',
    '--noEmit',
    '--jsx',
    'react-jsx',
    '--module',
    'esnext',
    '--moduleResolution',
    'bundler',
    'react.tsx',
    'list.tsx',
    'urql.tsx',
  );
  const build = (entries: readonly string[], outDir: string): void => {
    const config = { logLevel: 'warn', build: { outDir, emptyOutDir: false, rolldownOptions: { input: entries } } };
    writeFileSync(join(folder, 'vite.config.js'), `export default ${JSON.stringify(config)};`);
    run('vite', 'build');
  };
  build(['react.html', 'list.html', 'urql.html'], 'pages');
  writeFileSync(join(folder, 'only-client.html'), '<script type="module" src="/only-client.js"></script>');
  writeFileSync(join(folder, 'only-client.js'), "import { connect } from 'instaface/client'; connect();");
  build(['only-client.html'], 'only-client');
  const assets = join(folder, 'only-client', 'assets');
  const scripts = readdirSync(assets).filter((name) => name.endsWith('.js'));
  const clientBytes = scripts.reduce((bytes, name) => bytes + gzipSync(readFileSync(join(assets, name))).length, 0);
  return { pages: join(folder, 'pages'), clientBytes };
}
