import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { programFolder } from '#server/config/program-folder.ts';
import { recipes } from './recipes.ts';

test.each(Object.values(recipes))('the manual has %s', (link) => {
  const [page = '', anchor] = link.split('#');
  const headings = readFileSync(join(programFolder, page), 'utf8').match(/(?<=^#+ ).*/gm) ?? [];
  expect(
    headings.map((text) =>
      text
        .toLowerCase()
        .replaceAll(/[^\w -]/g, '')
        .replaceAll(' ', '-'),
    ),
  ).toContain(anchor);
});
