/** Becomes the command `instaface` with the settings of a release. The process is replaced, so this one takes no memory and passes on no signal. */
import { execFileSync } from 'node:child_process';
import { ownProgram } from '#server/config/program-folder.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { dataFolder, user } from './places.ts';
import { nodeUrlOf, operatorTokenOf, readReleaseSettings, type Settings } from './settings.ts';

/** For systemd. A backup asks the node of this server, unless it names others. */
export function launchService(words: readonly string[]): never {
  const settings = usableSettings();
  const lacksUrl = words[0] === 'backup' && !words.some((word) => /^--url(=|$)/.test(word));
  return become([...words, ...(lacksUrl ? ['--url', nodeUrlOf(settings)] : [])], {
    ...process.env,
    ...settings.variables,
  });
}

/** For the operator, whose own variables win. It runs as the user of the node, so that the node can use the files that it writes. */
export function launchCommand(words: readonly string[]): never {
  if (process.getuid?.() === 0) {
    const id = (flag: string): number[] =>
      execFileSync('id', [flag, user], { encoding: 'utf8' }).split(' ').map(Number);
    process.setgroups?.(id('--groups'));
    process.setgid?.(user);
    process.setuid?.(user);
    Object.assign(process.env, { HOME: dataFolder, USER: user, LOGNAME: user });
  }
  process.umask(0o077);
  const settings = usableSettings();
  const token = operatorTokenOf(settings);
  return become(words, { ...settings.variables, ...(token !== null && { INSTAFACE_TOKEN: token }), ...process.env });
}

/** A deployment refuses doubtful lines. One that was written on the server since then must not keep the node from restarting. */
function usableSettings(): Settings {
  const settings = readReleaseSettings(process.cwd());
  for (const doubt of settings.doubts) process.stderr.write(`Attention: ${doubt}.\n`);
  if (settings.faults.length > 0) throw new UsageError(settings.faults.map((fault) => `${fault}.`).join('\n'));
  return settings;
}

function become(words: readonly string[], env: NodeJS.ProcessEnv): never {
  const { execPath } = process;
  process.execve?.(execPath, [execPath, ownProgram, ...words], env);
  throw new UsageError('This needs Linux.');
}
