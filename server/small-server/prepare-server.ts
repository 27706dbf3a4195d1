import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as places from './places.ts';
import { attempt, run } from './programs.ts';

const { appFolder, commandOfRelease, dataFolder, home, nodeOfRelease, programOfRelease, user } = places;

const command = `#!/bin/sh
# The command \`instaface\` on the server. \`instaface deploy\` writes this file.
cd ${appFolder} && exec ${nodeOfRelease} ${programOfRelease} command "$@"
`;

/** Creates the user and the folders that are missing, and lets the node read a release but not change it. */
export async function prepareServer(release: string): Promise<void> {
  const account = ['--system', '--user-group', '--home-dir', dataFolder, '--shell', '/usr/sbin/nologin'];
  if (!(await attempt('id', [user])).isOk) await run('useradd', ...account, user);
  const folders = ['', 'data', 'archive', 'backups'].map((name) => join(dataFolder, name));
  await run('install', '-d', '-m', '700', '-o', user, '-g', user, ...folders);
  await run('install', '-d', '-m', '750', '-g', user, home);
  if (!existsSync(places.serverSettingsFile))
    await run('install', '-m', '640', '-g', user, '/dev/null', places.serverSettingsFile);
  rmSync(join(release, commandOfRelease), { force: true });
  writeFileSync(join(release, commandOfRelease), command, { mode: 0o700 });
  await run('chown', '-R', `root:${user}`, release);
  await run('chmod', '-R', 'u=rwX,g=rX,o=', release);
  mkdirSync('/usr/local/bin', { recursive: true });
  await run('ln', '-sf', join(appFolder, commandOfRelease), '/usr/local/bin/instaface');
}
