import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { programFolder } from '#server/config/program-folder.ts';
import { unitsOf } from './units.ts';

const formerUnit = (name: string): string =>
  readFileSync(join(programFolder, 'tests/fixtures/small-server-0.8.0', name), 'utf8');

function installed(text: string): string | undefined {
  const folder = testFolder();
  mkdirSync(join(folder, 'small-server'));
  writeFileSync(join(folder, 'small-server/own.service'), text);
  return unitsOf(folder).get('own.service');
}

test.each(['instaface.service', 'instaface-backup.service'])(
  '%s of 0.8.0 gets its settings from the product',
  (name) => {
    const text = installed(`${formerUnit(name)}LimitNOFILE=9000\n`.replaceAll('\n', '\r\n'));
    expect(text).toMatch(
      /^ExecStart=\S+ node_modules\/instaface\/dist\/small-server.js service[^]*^LimitNOFILE=9000\n$/m,
    );
    expect(text).not.toMatch(/EnvironmentFile|\$|\r/);
    expect(installed(text ?? '')).toBe(text);
  },
);

test('a unit that needs systemd to read the secrets is refused', () => {
  const own = formerUnit('instaface.service').replace('instaface.js node', '$& --id ${NAME}');
  expect(() => installed(own)).toThrow('own.service lets systemd read secrets/app.env');
});
