/** Declares the commands and options that use the archive. Their code is loaded only when they run. */
import { InvalidArgumentError, Option, type Command } from 'commander';
import { instantOf } from '#server/graph/date-time.ts';
import type { LogPoint } from '#server/node/archive/replay.ts';
import { withCluster } from './cluster-access.ts';
import { exitAtSignals } from './transfer-commands.ts';

export function withArchive(command: Command, until: string): Command {
  return command
    .option('--until <time|commit>', until, logPoint)
    .option('--archive <folder>', 'the archive of the nodes (default: INSTAFACE_ARCHIVE)');
}

export function addArchiveCommands(program: Command): void {
  withArchive(program.command('commits'), 'the last commit to list')
    .description('list the commits in the archive, with what they changed')
    .option('--since <time|commit>', 'the first commit to list', logPoint)
    .option('--entity <id>', 'only changes of this entity and its associations')
    .option('--deletions', 'only commits that delete entities')
    .option('--cluster <id>', 'the cluster, if the archive has several')
    .addOption(new Option('--deleted-ids', 'print the id and type of each deleted entity instead').conflicts('json'))
    .option('--json', 'print one line of JSON for each commit')
    .action(async (options) => (await import('./archive-commands.ts')).commitsCommand(options));
  withArchive(withCluster(program.command('undelete')), 'take them as they were then (default: as in the backup)')
    .argument('<file>', 'a file that `backup` wrote')
    .description('bring deleted entities back into a running cluster, with their ids and associations')
    .requiredOption('--ids <file>', 'a file with an id at the start of each line; - for standard input')
    .action(async (file: string, options) => {
      exitAtSignals();
      await (await import('./archive-commands.ts')).undeleteCommand({ ...options, file });
    });
}

function logPoint(text: string): LogPoint {
  if (/^\d{1,15}$/.test(text)) return { kind: 'commit', index: Number(text) };
  const ms = instantOf(text);
  if (!Number.isNaN(ms)) return { kind: 'time', ms };
  throw new InvalidArgumentError('Give the index of a commit, or a time with its zone, such as 2030-01-31T14:05:00Z.');
}
