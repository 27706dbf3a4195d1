// Goal: no page is without a test, and what cannot be run is right as far as that can be checked. Method: pages without tests of their own
// must have no examples. The options and scripts that any page names are looked up.
import { execFileSync, spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { codeBlocks, codeSpans } from '#tests/support/docs-blocks.ts';
import { commands, examplesOf, pages, read, root, scriptOfClone } from './examples.ts';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';

/** Each line of code in the manual. */
const lines = pages.flatMap((page) => [
  ...codeBlocks(join(root, page)).flatMap(({ text }) => text.replaceAll(/ +#.*/g, '').split('\n')),
  ...codeSpans(join(root, page)),
]);

test('pages without tests have no examples', () => {
  const tests = globSync('tests/manual/*.test.ts', { cwd: root }).map(read).join('');
  const untested = pages.filter((page) => !tests.includes(`\ndescribePage('${page}'`));
  expect(untested.flatMap((page) => examplesOf(page).map(({ text }) => `${page}: ${text}`))).toEqual([]);
});

test('the scripts, test files and benchmarks that the manual names exist', () => {
  // Those of a clone, and those that `init` gives an app.
  const manifests = ['package.json', 'docs/starter-app/package-additions.json'];
  const scripts = new Set(['ci', ...manifests.flatMap((file) => Object.keys(JSON.parse(read(file)).scripts))]);
  const tracked = execFileSync('git', ['ls-files', '*.test.ts', '*.test.tsx'], { cwd: root, encoding: 'utf8' });
  const benchmarks = spawnSync(process.execPath, ['tests/bench/run.ts'], { cwd: root, encoding: 'utf8' }).output.join(
    ' ',
  );
  const named = lines.filter((line) => scriptOfClone.test(line));
  expect(named.length).toBeGreaterThan(10);
  const wrong = named.filter((line) => {
    const [script = '', , ...words] = line.replace(/^.*?npm (run )?/, '').split(' ');
    if (script === 'bench') return words[0] !== 'NAME' && !benchmarks.split(/[\s,]+/).includes(words[0] ?? '');
    if (script === 'test' || script === 'test:all') return !words.every((filter) => tracked.includes(filter));
    return !scripts.has(script);
  });
  expect(wrong).toEqual([]);
});

test('the headline figures of README.md are those of the pages that it links to', () => {
  const statsIn = (text: string): readonly string[] => text.match(/\d+(?:[.,]\d+)*/g) ?? [];
  const headlines = statsIn(/^\[Measured\][^]*?^## /m.exec(read('README.md'))?.[0] ?? '');
  expect(headlines).not.toEqual([]);
  const ofMemory = /^## Memory of a node$[^]*?^## /m.exec(read('docs/scaling.md'))?.[0] ?? '';
  expect(statsIn(`${read('docs/performance.md')} ${ofMemory}`)).toEqual(expect.arrayContaining([...headlines]));
});

describePage('docs/reference/configuration.md', (page) => {
  test('refuses a file with the message that it shows', async () => {
    const machine = await newMachine();
    machine.write('documents.json', '{\n  "a": "{ __typename }",\n}\n');
    const message = page.take('cannot be used').trim();
    await expect(machine.run('instaface node --id n1 --trusted-documents documents.json')).rejects.toThrow(message);
  });

  test('changes a setting in Redis', async () => {
    const machine = await newMachine();
    await machine.start('redis-server --save ""').prints('Ready to accept connections');
    machine.env['REDIS_URL'] = 'redis://127.0.0.1';
    await machine.run(page.take('tickMs=30'));
    expect(await machine.run('instaface config')).toMatch(/tickMs\W+30\b/);
    await machine.run(page.take('instaface config NAME=', { NAME: 'tickMs' }));
    expect(await machine.run('instaface config')).not.toMatch(/tickMs\W+30\b/);
  });

  test('names only commands and options that exist, like all other pages', async () => {
    const machine = await newMachine();
    const help = (command = '') => machine.run(`node node_modules/instaface/dist/instaface.js ${command} --help`);
    expect((await help()).match(/(?<=^ {2})[a-z]+/gm)?.toSorted()).toEqual([...commands, 'help'].toSorted());
    const options = new Map<string, readonly string[]>();
    for (const command of commands) options.set(command, (await help(command)).match(/--[\w-]+/g) ?? []);
    // Options of npm, Docker Compose and Node.
    options.set('', [...[...options.values()].flat(), '--allow-git', '--volumes', '--max-old-space-size']);
    const call = new RegExp(`(?:^|instaface (?:-- )?|\\| )(${commands.join('|')}) ([^|]*)`);
    const wrong = lines.filter((line) => {
      const [, command = '', rest = ''] = call.exec(line) ?? /^()(--[\w-]+)/.exec(line) ?? [];
      return rest.match(/--[\w-]+/g)?.some((option) => !options.get(command)?.includes(option));
    });
    expect(wrong).toEqual([]);
  });
});

describePage('docs/deploying.md', (page) => {
  test('has its blocks run with Docker', () => {
    for (const { chapter, language, text } of codeBlocks(join(root, 'docs/deploying.md')))
      if (chapter !== 'Serve your pages' || language === 'text') page.runBy('tests/e2e/deploying.test.ts', text.trim());
    page.notRun('a line of the first block', 'npm install ./instaface-*.tgz');
  });

  test('starts the new app without Docker, and serves its pages', async () => {
    const machine = await newMachine();
    await machine.run(`instaface init && ${page.take('scripts.build')}`);
    expect(JSON.parse(machine.read('package.json')).scripts.build).toBe('vite build web');
    await machine.run('mkdir -p web/dist && printf page > web/dist/index.html');
    await machine.up('npm run start -- --pages web/dist');
    expect(await machine.run("curl -s -H 'accept: text/html' http://127.0.0.1:4000/notes/1")).toBe('page');
    machine.write(
      'page.js',
      `import { connect, sessionFields } from 'instaface/client';
      const location = new URL('http://127.0.0.1:4000/notes/1');
      ${page.take('location.origin')}
      await graph.signInWith(\`mutation { signUp(input: { handle: "ada" }, password: "correct horse battery") { \${sessionFields} } }\`);
      console.log((await graph.mutate('mutation { addNote(text: "Hi") { text } }')).addNote.text);`,
    );
    expect(await machine.run('node page.js')).toBe('Hi\n');
  });
});

describePage('docs/reference/deploying.md', (page) => {
  test('has its blocks run with Docker', () => {
    for (const { text } of codeBlocks(join(root, 'docs/reference/deploying.md')))
      page.runBy('tests/e2e/deploying.test.ts', text.trim());
    page.notRun('needs an app of an older version', 'docker compose up --detach proxy');
  });
});

describePage('docs/development.md', (page) => {
  test('extends a built-in type', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('extend type User'));
    expect(await machine.run('instaface schema')).toContain('birthday: DateTime');
  });
});

describePage('docs/architecture.md', (page) => {
  test('has a diagram', () => page.notRun('a diagram', 'forward ─►'));
});
