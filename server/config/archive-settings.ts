import { join, resolve } from 'node:path';
import type { Config } from './config.ts';
import type { ConfigSource } from './config-source.ts';
import { workingFolderOf } from './program-folder.ts';

const keptHours = { fallback: 168, max: 87_600 };

/** The default archive of a node, in its folder. */
export const ownArchive = 'archive';

export function readArchiveSettings(source: ConfigSource, dataFolder: string): Pick<Config, 'archive'> {
  const [named, hours] = [readArchiveFolder(source), readArchiveHours(source)];
  if (source.text('archive')?.text === 'off') return {};
  return { archive: { folder: named ?? join(dataFolder, ownArchive), keptHours: hours } };
}

/** The folder that the settings name. Null if they name none. */
export function readArchiveFolder(source: ConfigSource): string | null {
  const { text = 'off' } = source.text('archive') ?? {};
  return text === 'off' ? null : resolve(workingFolderOf(source.env), text);
}

/** How long archived commits and daily backups stay. */
export function readArchiveHours(source: ConfigSource): number {
  const hours = source.read('archiveHours', `a whole number from 1 to ${keptHours.max}`, (text) =>
    /^[1-9]\d*$/.test(text) && Number(text) <= keptHours.max ? Number(text) : null,
  );
  return hours ?? keptHours.fallback;
}
