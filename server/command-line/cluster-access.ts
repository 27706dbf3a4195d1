/** How a command reaches a running cluster: the URLs of its nodes, and the rights of the operator on the machine of an `up` with accounts. */
import type { Command } from 'commander';
import { hasToken } from '#server/client/command-token.ts';
import { dataOption, urlList } from './option-values.ts';
import { signingSecretOf, urlsOf } from './start/cluster-plan.ts';
import { UsageError } from '#server/config/usage-error.ts';

const usualUrls = ['http://127.0.0.1:4000', 'http://127.0.0.1:4001', 'http://127.0.0.1:4002'];

/** The options that the action of such a command gets. */
export interface ClusterFlags {
  readonly data: string;
  readonly urls: readonly string[];
  readonly json: boolean;
}

/**
 * Gives a command `--data`, `--url` and `--json`, and settles the URLs and the token before its action runs. `isAboutFolder`: the command
 * is about the data folder even if none is named, and the folder need not be one of `up`.
 */
export function withCluster(command: Command, { isAboutFolder = false } = {}): Command {
  const usual = isAboutFolder ? 'those of that cluster' : 'those of the cluster in --data, else ports 4000 to 4002';
  return command
    .addOption(dataOption('data folder of the cluster'))
    .option('--url <urls>', `addresses of nodes, separated by commas (default: ${usual})`, urlList)
    .option('--json', 'print the result as one line of JSON', false)
    .hook('preAction', async () => {
      const { data, url } = command.opts<{ readonly data: string; readonly url?: readonly string[] }>();
      const isNamed = command.getOptionValueSource('data') === 'cli';
      const urls = url ?? (isAboutFolder ? (urlsOf(data) ?? usualUrls) : isNamed ? urlsOfNamed(data) : usualUrls);
      command.setOptionValue('urls', urls);
      await operateAt(data, urls);
    });
}

/** With the usual URLs, a mistyped folder would send the command to another cluster. */
function urlsOfNamed(data: string): readonly string[] {
  const urls = urlsOf(data);
  if (urls !== null) return urls;
  throw new UsageError(`${data} is not the data folder of a cluster of \`up\`: correct --data, or give --url.`);
}

/**
 * Lets all clients of this process act as the operator, if these are nodes of the cluster in the folder and it has accounts. Whoever can read the
 * folder can read the graph anyway. A token in INSTAFACE_TOKEN comes first.
 */
export async function operateAt(data: string, urls: readonly string[]): Promise<void> {
  if (hasToken()) return;
  const secret = signingSecretOf(data, urls);
  if (secret === null) return;
  const { operateWith } = await import('#server/modules/accounts/local-operator.ts');
  await operateWith(secret);
}
