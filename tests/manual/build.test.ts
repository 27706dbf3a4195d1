// Goal: no file of an earlier build gets into the package. Method: build into a folder that has such files.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { buildPackageClient, buildProgram, buildTypes } from '#server/build/build-parts.ts';

test('a build removes the files of an earlier one, and keeps the other parts', async () => {
  const dist = testFolder();
  for (const folder of ['.', 'client', 'types', 'assets']) {
    mkdirSync(join(dist, folder), { recursive: true });
    writeFileSync(join(dist, folder, 'left-over.js'), '');
  }
  await buildPackageClient(join(dist, 'client'));
  await buildTypes(join(dist, 'types'));
  await buildProgram(dist);

  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' });
  expect(files.filter((file) => file.endsWith('left-over.js'))).toEqual([]);
  const kept = [
    'instaface.js',
    'instaface.js.map',
    'licenses.md',
    join('client', 'react.js'),
    join('types', 'react.d.ts'),
  ];
  expect(files).toEqual(expect.arrayContaining(kept));
});
