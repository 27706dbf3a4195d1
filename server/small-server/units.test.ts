import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { programFolder } from '#server/config/program-folder.ts';
import { unitsOf } from './units.ts';

const formerUnit = (name: string): string =>
  readFileSync(join(programFolder, 'tests/fixtures/small-server-0.9.0', name), 'utf8');

function installed(text: string): string | undefined {
  const folder = testFolder();
  mkdirSync(join(folder, 'small-server'));
  writeFileSync(join(folder, 'small-server/own.service'), text);
  return unitsOf(folder).get('own.service');
}

test.each(['instaface.service', 'instaface-backup.service'])('%s of 0.9.0 changes only its line ends', (name) => {
  const text = `${formerUnit(name)}LimitNOFILE=9000\n`;
  expect(installed(text.replaceAll('\n', '\r\n'))).toBe(text);
});

test('a unit that needs systemd to read the secrets is refused', () => {
  const own = formerUnit('instaface.service').replace(
    '[Service]',
    '$&\nEnvironmentFile=/opt/instaface/app/secrets/app.env',
  );
  expect(() => installed(own)).toThrow('own.service lets systemd read secrets/app.env');
});
