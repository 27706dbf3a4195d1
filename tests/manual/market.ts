// The app of the guides on functions, jobs and testing. Each guide adds to the files of the one before.
import { join } from 'node:path';
import { expect } from 'vitest';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { root } from './examples.ts';
import { type Machine, newMachine } from './machine.ts';
import { pageAt } from './page.ts';
import { addQueryLibrary } from './query-types.ts';

/** Takes the blocks of a page that are in this language, and that pass the test. */
export function blocksOf(path: string, language: string, isWanted: (text: string) => boolean = () => true): string {
  const texts = codeBlocks(join(root, path), { language }).map(({ text }) => text.trim());
  return texts
    .filter(isWanted)
    .map((text) => pageAt(path).take(text))
    .join('\n');
}

export const isSchema = (text: string): boolean => !/^(query|mutation) /.test(text);

/** Fails if the types of the app do not compile with the settings of `init`, or if `check` warns of its schema. */
export async function checkApp(machine: Machine): Promise<void> {
  const packages = join(root, 'node_modules');
  addQueryLibrary(machine.folder);
  await machine.run(`cp ${root}/docs/starter-app/tsconfig.json . && instaface types --queries`);
  await machine.run(`node ${packages}/typescript/bin/tsc --typeRoots ${packages}/@types`);
  expect(JSON.parse(await machine.run('instaface check --json')).warnings).toEqual([]);
}

/** `more`, `moreFunctions`: further lines of the schema, and of the functions. */
export async function newMarket({ hasJobs = false, more = '', moreFunctions = '' } = {}): Promise<Machine> {
  const machine = await newMachine();
  const schema = [blocksOf('docs/functions.md', 'graphql', isSchema), more];
  const functions = [blocksOf('docs/functions.md', 'ts')];
  if (hasJobs) {
    const line = pageAt('docs/jobs.md').take('graph.later(expireOffer, { id: offer.id }');
    const jobs = blocksOf('docs/jobs.md', 'ts', (text) => text !== line.trim());
    schema.push(blocksOf('docs/jobs.md', 'graphql', isSchema));
    functions.push(jobs.replace(/graph\.later\(mailSeller.*\n/, (found) => found + line));
  }
  machine.write('instaface.graphql', schema.join('\n'));
  machine.write('instaface.functions.mts', [...functions, moreFunctions].join('\n'));
  for (const name of ['jose', 'papaparse', '@types/papaparse', '@exodus/bytes'])
    await machine.run(
      `mkdir -p node_modules/${name} && cp -rL ${join(root, 'node_modules', name)}/. node_modules/${name}`,
    );
  return machine;
}

/** A service at port 8025 that prints each request as a line of JSON. It fails the first `failures` of them. */
export async function startService(machine: Machine, failures = 0) {
  machine.write(
    'service.cjs',
    `let failures = ${failures};
    require('node:http').createServer(async (request, response) => {
      const { authorization, 'idempotency-key': key } = request.headers;
      console.log(JSON.stringify({ authorization, key, ...(await require('node:stream/consumers').json(request)) }));
      response.writeHead(failures-- > 0 ? 503 : 200).end('{"url":"there"}');
    }).listen(8025, '127.0.0.1', () => console.error('open'));`,
  );
  const service = machine.start('node service.cjs');
  await service.prints('open');
  const requests = (): Record<string, string>[] => service.stdout.match(/.*\n/g)?.map((line) => JSON.parse(line)) ?? [];
  return { url: 'http://127.0.0.1:8025', requests };
}
