/** The unit files of a release. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '#server/config/usage-error.ts';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';

/** The text of each service in `small-server`, by its file name. Throws UsageError if systemd would read the secrets. */
export function unitsOf(release: string): ReadonlyMap<string, string> {
  const folder = join(release, 'small-server');
  const names = readdirSync(folder).filter((name) => /^[^.].*\.service$/.test(name));
  return new Map(
    names.map((name) => {
      const text = readTextFile(join(folder, name), { isAscii: true }).replaceAll('\r\n', '\n');
      if (/^\s*EnvironmentFile\s*=.*secrets\/app\.env/m.test(text))
        throw new UsageError(
          `small-server/${name} lets systemd read secrets/app.env, and systemd logs the lines that it rejects. ` +
            'Start the service as the instaface.service of `instaface init` does, or give it a file of its own.',
        );
      return [name, text];
    }),
  );
}
