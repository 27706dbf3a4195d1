/**
 * The program that runs on a server, `dist/small-server.js`. Unit files name `service`, so that form must stay. It imports nothing on demand, because a
 * switch moves its files.
 */
import { parseArgs } from 'node:util';
import { UsageError } from '#server/config/usage-error.ts';
import { finish, install, revert } from './install.ts';
import { launchCommand, launchService } from './launch.ts';
import { messageOf, Report } from './report.ts';
import { rollBack } from './roll-back.ts';

/** The rollback service holds the lock while it waits for the former node. */
const undoWaitSeconds = 120;

const [name = '', ...words] = process.argv.slice(2);
const report = new Report();
try {
  if (name === 'service') launchService(words);
  if (name === 'command') launchCommand(words);
  // A server may have a stricter one for root, and Caddy must be able to read its file.
  process.umask(0o022);
  process.env['PATH'] = `${process.env['PATH']}:/usr/sbin:/sbin`;
  if (name === 'undo') await rollBack({ report, waitSeconds: undoWaitSeconds });
  else process.exitCode = (await runStep()) ? 0 : 1;
} catch (error) {
  report.say(messageOf(error));
  process.exitCode = 1;
}

function runStep(): Promise<boolean> {
  const step = new Map(Object.entries({ install, revert, finish })).get(name);
  if (step === undefined) throw new UsageError('`instaface deploy` and systemd run this program.');
  const options = { id: { type: 'string' }, wait: { type: 'string' }, keep: { type: 'boolean' } } as const;
  const { id = '', wait, keep = false } = parseArgs({ args: words, options }).values;
  return step({ id, waitSeconds: Number(wait), hasOtherServers: keep, report });
}
