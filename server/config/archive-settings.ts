import { resolve } from 'node:path';
import type { Config } from './config.ts';
import type { ConfigSource } from './config-source.ts';
import { workingFolderOf } from './program-folder.ts';

const keptHours = { fallback: 168, max: 87_600 };

export function readArchiveSettings(source: ConfigSource): Pick<Config, 'archive'> {
  const [folder, hours] = [source.text('archive'), readArchiveHours(source)];
  if (folder === null) return {};
  return { archive: { folder: resolve(workingFolderOf(source.env), folder.text), keptHours: hours } };
}

/** How long archived commits and daily backups stay. */
export function readArchiveHours(source: ConfigSource): number {
  const hours = source.read('archiveHours', `a whole number from 1 to ${keptHours.max}`, (text) =>
    /^[1-9]\d*$/.test(text) && Number(text) <= keptHours.max ? Number(text) : null,
  );
  return hours ?? keptHours.fallback;
}
