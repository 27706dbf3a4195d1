import { enableCompileCache } from 'node:module';
import { setFlagsFromString } from 'node:v8';
import { Command, InvalidArgumentError, Option } from 'commander';
import { GraphError } from '#server/client/client.ts';
import { switchFlags, type SwitchName } from '#server/config/module-settings.ts';
import { instantOf } from '#server/graph/date-time.ts';
import type { LogPoint } from '#server/node/archive/replay.ts';
import { withSourceLines } from '#server/observability/source-lines.ts';
import { compiledFolder, ownVersion, workingFolderOf } from '../config/program-folder.ts';
import { forgetAdded, noteAdded, noteRemoved } from './start/added-nodes.ts';
import { foundingSizeOf, isClusterAt, isPlannedAddress, nodesMax, planNewNode } from './start/cluster-plan.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { dataOption, idList, urlList, usualFolder, wholeNumber, clusterFolder } from './option-values.ts';
import { addNode, promoteNode, removeNode, setLink, setPlugged, status, transfer } from './cluster-commands.ts';
import { operateAt, withCluster, type ClusterFlags } from './cluster-access.ts';
import { rightsAdvice } from '#server/client/command-token.ts';
import type { ClusterTarget } from './cluster-commands.ts';
import { addTransferCommands, exitAtSignals } from './transfer-commands.ts';

/** The exit code that shells and most programs use for unknown commands and options, and for missing arguments. */
const wrongUsageCode = 2;

const program = new Command('instaface')
  .description(
    'A GraphQL API for a social graph, served by every node of a Raft cluster, with MySQL behind the leader. You can add your own types.',
  )
  .version(ownVersion(), '--version', 'print the version')
  .showHelpAfterError()
  // All commands inherit this. 0 is the code of --help and --version.
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : wrongUsageCode));

/** After one of these errors, the node was certainly not added. */
const neverAdded: ReadonlySet<string> = new Set(['BAD_INPUT', 'LIMIT_EXCEEDED', 'FORBIDDEN', 'UNAUTHENTICATED']);

program
  .command('init')
  .description('write a small app into this folder, with a test, a Dockerfile, a compose file and secrets')
  .action(async () => {
    const { initCommand } = await import('./init-command.ts');
    print(initCommand(workingFolderOf(process.env)));
  });

program
  .command('deploy')
  .description('build the app in this folder, and install it on Debian servers, one after the other')
  .argument('<servers...>', 'as ssh takes them, such as root@app.example.org')
  .option('--wait <seconds>', 'how long a node may take to become ready', wholeNumber(10, 86_400), 600)
  .action(async (servers: readonly string[], { wait }) => {
    const { deploy } = await import('#server/small-server/deploy.ts');
    await deploy({ folder: workingFolderOf(process.env), servers, waitSeconds: wait });
  });

program
  .command('test')
  .description('run the tests of an app with the Node that Instaface uses')
  .argument('[arguments...]', 'options and files for `node --test`')
  .allowUnknownOption()
  .action(async (words: readonly string[]) => {
    const { testCommand } = await import('./test-command.ts');
    process.exitCode = await testCommand(workingFolderOf(process.env), words);
  });

withAppOptions(program.command('up'))
  .description('run a cluster on this machine, with one process for each node')
  .option(
    '--nodes <count>',
    'number of nodes (default: as many as the data folder began with, or 3)',
    wholeNumber(1, nodesMax),
  )
  .option(
    '--port <port>',
    'client port of n1; the other nodes use the following ports',
    wholeNumber(1, 65_535 - nodesMax),
    4000,
  )
  .option(
    '--peer-port <port>',
    'port of n1 for the other nodes; they use the following ports',
    wholeNumber(1, 65_535 - nodesMax),
    4100,
  )
  .addOption(dataOption('data folder'))
  .option('--database <url>', 'mysql://user:password@host:port/schema (default: SQLite in the data folder)')
  .option('--redis <url>', 'Redis that holds members and addresses')
  .option('--bot-rate <rate>', 'mutations per second of the bot', wholeNumber(1, 500), 5)
  .option('--bot', 'start the bot, which invents people (default: only in the folder of a demo)')
  .option('--no-bot', 'do not start the bot')
  .option(
    '--demo',
    'create the demo graph if there are no people (default: in a new folder, without a schema or --database)',
  )
  .option('--no-demo', 'do not create the demo graph')
  .option('--no-restart', 'do not restart nodes that end')
  .option('--watch', 'use your types and functions when they change (default: unless --database or CI is set)')
  .option('--no-watch', 'do not look for changes of your types and functions')
  .option('--fresh', 'delete the data of earlier runs first', false)
  .option('--json', 'print the URLs as one line of JSON when all nodes are ready', false)
  .action(async (options) => {
    // The nodes inherit it, also those that are added later.
    if (options.allowedOrigins !== undefined) process.env['INSTAFACE_ALLOWED_ORIGINS'] = options.allowedOrigins;
    if (options.pages !== undefined) process.env['INSTAFACE_PAGES'] = options.pages;
    if (options.jobs !== '') process.env['INSTAFACE_JOBS'] = options.jobs;
    if (options.linkPage !== undefined) process.env['INSTAFACE_LINK_PAGE'] = options.linkPage;
    if (options.signInByLink !== undefined) process.env['INSTAFACE_SIGN_IN_BY_LINK'] = options.signInByLink;
    const { up } = await import('./start/up.ts');
    const { data: dataFolder, database: databaseUrl = null, redis: redisUrl = null } = options;
    const nodes = options.nodes ?? (options.fresh ? null : foundingSizeOf(dataFolder)) ?? 3;
    await up({ ...options, nodes, dataFolder, databaseUrl, redisUrl });
  });

withNodeOptions(
  program.command('node').description('run one node, for containers and clusters of several machines'),
).action(async (flags: Record<string, string>) => {
  // Yoga reads this, which loads all of `fetch`. A node hardly uses it, so it is loaded before the next lines have it compiled as a whole.
  // It is a call, because a bundler may drop a bare read.
  Reflect.get(globalThis, 'Request');
  // V8 would compile a function when it is first called, and drop it if it is not called again for a while. A follower that becomes the
  // leader would then compile all that it needs for its first entry while clients wait for it.
  for (const flag of ['--no-lazy', '--no-flush-bytecode']) setFlagsFromString(flag);
  enableCompileCache(compiledFolder);
  // Threads do not inherit the compile cache but read this variable. Without it, the two threads that a new leader starts would each load
  // the code that strips types: 28 MB that are never freed.
  process.env['NODE_COMPILE_CACHE'] = compiledFolder;
  const { runNode } = await import('#server/node/main.ts');
  await runNode(flags);
});

withNodeOptions(
  program
    .command('doctor')
    .description('check ports, disk, database, secret, clock and backup for a node with these flags')
    .option('--json', 'print one line of JSON', false),
).action(async ({ json, ...flags }: Record<string, string> & { json: boolean }) => {
  const { doctorCommand } = await import('./doctor.ts');
  const { text, healthy } = await doctorCommand(flags, { json });
  print(text);
  if (!healthy) process.exitCode = 1;
});

addSchemaCommands();

program
  .command('config')
  .argument('[changes...]', 'name=value to set, name= for the default')
  .description('show and change the settings that the nodes share in Redis')
  .option('--redis <url>', 'default: REDIS_URL')
  .option('--cluster <name>', 'the name of the cluster in Redis')
  .option('--json', 'print one line of JSON', false)
  .action(async (changes: readonly string[], options) => {
    const { configCommand } = await import('./config-command.ts');
    print(await configCommand(changes, options));
  });

withCluster(program.command('bot'))
  .description('issue mutations like those of users')
  .option('--rate <rate>', 'mutations per second', wholeNumber(1, 5_000), 5)
  .option('--seed <seed>', 'seed of its random numbers', wholeNumber(0, 2 ** 32 - 1), 1)
  .option('--count <count>', 'stop after this many mutations', wholeNumber(1, 1_000_000_000))
  .option('--quiet', 'do not print progress', false)
  .action(async (options) => {
    const { botCommand } = await import('./bot-command.ts');
    await botCommand({ ...options, count: options.count ?? null });
  });

addTransferCommands(program);
addBackupCommands();
addArchiveCommands();

clusterCommand('status', 'show the state of the cluster and its nodes', [], status);
clusterCommand('unplug', 'disconnect a node from the other nodes', ['id'], (target, id) =>
  setPlugged(target, id, false),
);
clusterCommand('plug', 'let it back', ['id'], (target, id) => setPlugged(target, id, true));
clusterCommand('cut', 'cut one direction of a link between two nodes', ['from', 'to'], (target, from, to) =>
  setLink(target, { from, to, connected: false }),
);
clusterCommand('join', 'join it again', ['from', 'to'], (target, from, to) =>
  setLink(target, { from, to, connected: true }),
);
clusterCommand('transfer', 'transfer leadership to another node', ['id'], transfer);
clusterCommand('promote', 'make a learner a voter when it has caught up', ['id'], promoteNode);

withCluster(program.command('account'))
  .argument('[name]', 'the name of the account')
  .description('set the password of an account, which is read from the terminal or from standard input')
  .option('--operator', 'the person operates the cluster')
  .option('--no-operator', 'the person no longer operates the cluster')
  .option('--email <address>', 'set the confirmed email address, and not the password; an empty one removes it')
  .option('--emails <file>', 'set the email addresses of many people, from a table with their names')
  .option('--show', 'print the account, with its confirmed and its pending email address')
  .action(async (name: string | undefined, options) => {
    const { accountCommand } = await import('./account-command.ts');
    print(await accountCommand(name, options));
  });

withCluster(program.command('migrate'))
  .argument('<name>', 'a name in the export `migrations` of the functions')
  .description('run a data migration over all entities of its type, and show its progress')
  .option(
    '--page <length>',
    'entities that the function gets at a time (default: 100, or as before)',
    wholeNumber(1, 100),
  )
  .option('--again', 'start it again if it is complete', false)
  .action(async (name: string, options) => {
    const { migrateCommand } = await import('./migrate-command.ts');
    print(await migrateCommand(name, options));
  });

withCluster(program.command('purge'))
  .argument('<name>', 'an entity type or an association type, as `status` names it, or TYPE.PROPERTY')
  .description('delete the stored data of a type or a property that the schema does not declare')
  .option('--yes', 'do not ask for confirmation', false)
  .action(async (name: string, options) => {
    const { purgeCommand } = await import('./purge-command.ts');
    print(await purgeCommand(name, options));
  });

withCluster(program.command('remove'))
  .argument('<id>')
  .description('remove a node from the cluster')
  .action(async (id: string, { data, urls, json }) => {
    print(await removeNode({ urls, json }, id));
    // The node may be of another cluster that has the same names.
    if (isClusterAt(data, urls)) noteRemoved(data, id);
  });

withCluster(program.command('add'))
  .description('add a node to the cluster; it becomes a voter when it has caught up')
  .argument('<id>', 'id of the new node, such as n4')
  .option('--peer-url <address>', 'its host:port for the other nodes (default: as `up` would choose it)')
  .option('--public-url <url>', 'its URL for clients (default: as `up` would choose it)')
  .option('--learner', 'keep it a learner, which copies the log and does not vote', false)
  .action(async (id: string, options) => {
    const { peerUrl, publicUrl, learner, urls, json } = options;
    if ((peerUrl === undefined) !== (publicUrl === undefined))
      throw new UsageError('Give both --peer-url and --public-url, or neither.');
    const given = peerUrl !== undefined && publicUrl !== undefined ? { peerUrl, publicUrl } : null;
    const node = { id, dataFolder: options.data };
    const plan = given === null || isPlannedAddress(node, given.peerUrl) ? planNewNode(node) : null;
    if (plan !== null) {
      noteAdded(options.data, id);
      process.stderr.write(`\`up\` starts its process. If \`up\` is not running, start it with:\n  ${plan.command}\n`);
    }
    const addresses = given ?? { peerUrl: plan?.peerUrl ?? '', publicUrl: plan?.publicUrl ?? '' };
    try {
      print(await addNode({ urls, json }, { id, voter: !learner, ...addresses }));
    } catch (error) {
      if (plan !== null && error instanceof GraphError && neverAdded.has(error.code)) forgetAdded(options.data, id);
      throw error;
    }
  });

withReplacing(program.command('recover'))
  .description(
    'make a new cluster from a database whose log is lost; lists what will be lost and asks for confirmation',
  )
  .option('--members <list>', 'the voters, such as n1,n2,n3 (default: the nodes with a folder there)', idList)
  .action(async (options) => {
    const { recoverCommand } = await import('./database-commands.ts');
    print(await recoverCommand(options));
  });

function withNodeOptions(command: Command): Command {
  return withAppOptions(command)
    .option('--id <id>', 'id of the node, such as n1')
    .option('--host <address>', 'address to listen on for clients')
    .option('--port <port>', 'port for clients')
    .option('--peer-host <address>', 'address to listen on for the other nodes')
    .option('--peer-port <port>', 'port for the other nodes')
    .option('--peers <list>', 'n1=host:port,n2=host:port,…')
    .option('--peer-address <address>', 'host:port for the other nodes, if it differs from where this node listens')
    .option('--members <list>', 'the initial members, such as n1,n2,n3')
    .option('--public-url <url>', 'URL for clients, such as http://127.0.0.1:4000')
    .option('--public-urls <list>', 'n1=http://…,n2=…')
    .option('--data <folder>', 'data folder of this node')
    .option('--database <url>', 'sqlite:FILE or mysql://…')
    .option('--redis <url>', 'Redis that holds members and addresses')
    .option('--cluster <name>', 'the name of the cluster in Redis')
    .option('--trusted-network <flag>', '1: everybody who reaches the client port may do everything')
    .option('--trusted-proxies <list>', '10.0.0.0/8,…: proxies whose X-Forwarded-For is trusted')
    .option(
      '--token-file <file>',
      'file of accepted tokens, with one `role token` per line; roles: read, write, operate',
    )
    .option('--trusted-documents <file>', 'JSON file of GraphQL documents by id, which clients may request by id')
    .option('--documents <which>', 'any, or trusted: other documents only for operators')
    .option('--log-level <level>', 'debug, info, warn, error or silent');
}

function clusterCommand(
  name: string,
  description: string,
  names: readonly string[],
  act: (target: ClusterTarget, ...values: string[]) => Promise<string>,
): void {
  const command = withCluster(program.command(name)).description(description);
  for (const argument of names) command.argument(`<${argument}>`);
  command.action(async () => {
    print(await act(command.opts<ClusterFlags>(), ...command.args));
  });
}

// An empty word usually comes from a variable of the shell that is not set. It must not stand for the default, or for this folder.
program.hook('preSubcommand', (_, command) => {
  const at = command.name() === 'test' ? -1 : process.argv.findIndex((word) => /^(--[\w-]+=)?$/.test(word));
  const name = process.argv[at] || process.argv[at - 1];
  if (at >= 0) program.error(`error: the value after ${name} is empty. Give one, or leave it out.`);
});

try {
  await program.parseAsync();
} catch (error) {
  // The reader closed the pipe, as `| head` does, which is not an error to report. 141 is the exit code of a program that SIGPIPE ended.
  if (isCoded(error) && error.code === 'EPIPE') process.exit(141);
  // Errors that the user can correct are printed as one line. Anything else is a bug and is printed with its stack.
  const expected = error instanceof UsageError || isCoded(error);
  process.stderr.write(
    `${expected ? messageOf(error) : error instanceof Error ? withSourceLines(error.stack ?? '') : String(error)}\n`,
  );
  // Setting the exit code is not enough: what is still open, such as a connection to Redis, would keep the process running.
  process.exit(1);
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function isCoded(error: unknown): error is Error & { readonly code: string } {
  return error instanceof Error && 'code' in error && typeof error.code === 'string';
}

function messageOf(error: Error): string {
  if (!isCoded(error)) return error.message;
  const hint = ['UNAUTHENTICATED', 'FORBIDDEN'].includes(error.code) ? `; ${rightsAdvice}` : '';
  return `${error.code}: ${error.message}${hint}`;
}

/** The options that `up` passes on to its nodes. `--no-jobs` gives the text that the setting `jobs` takes. */
function withAppOptions(command: Command): Command {
  return withSchemaOptions(command)
    .option('--pages <folder>', 'the built pages of your app, to serve at /; the console is then at /_/')
    .option('--allowed-origins <list>', 'https://…,https://…: further origins whose pages may use the nodes')
    .option('--link-page <url>', 'your own page for mailed links, as a path or a URL (default: a plain page)')
    .option('--sign-in-by-link <who>', 'who can sign in by a mailed link: all, existing (accounts) or off')
    .addOption(
      new Option('--no-jobs', 'do no jobs of your functions, as for a copy of a cluster').preset('0').default(''),
    );
}

/** The options that decide which schema nodes have, for all commands that read one. Each gives the text that its setting takes. */
function withSchemaOptions(command: Command): Command {
  const usual = 'default: instaface.graphql or schema/ where you are';
  const options = [
    new Option('--schema <path>', `your own types: a .graphql file, or a folder of them (${usual})`),
    ...switchFlags.map(({ about, flag, text }) => new Option(flag, about).preset(text)),
  ];
  for (const option of options) command.addOption(option.default(''));
  return command;
}

type SchemaFlags = Readonly<Record<'schema' | SwitchName, string>>;

function addSchemaCommands(): void {
  withSchemaOptions(program.command('check'))
    .description('say whether nodes can start with a schema, and what it means for the data that is stored')
    .option(
      '--data <folder>',
      'compare it with the data of a cluster of `up` that is stopped; with --url, of one that runs',
      clusterFolder,
    )
    .option('--url <urls>', 'compare it with the data of a running cluster: nodes, separated by commas', urlList)
    .option('--rules', 'also print the tables of who may do what', false)
    .option('--json', 'print one line of JSON', false)
    .action(async ({ data, url, json, rules, ...given }) => {
      const { checkCommand } = await import('./check-command.ts');
      if (url !== undefined) await operateAt(data ?? clusterFolder(usualFolder), url);
      const flags: SchemaFlags = { schema: given.schema, accounts: given.accounts, social: given.social };
      const { text, usable } = await checkCommand({ flags, data: data ?? null, urls: url ?? null, json, rules });
      print(text);
      if (!usable) process.exitCode = 1;
    });
  withSchemaOptions(program.command('schema'))
    .description('print the schema as clients see it, for code generators')
    .action(async (flags: SchemaFlags) => {
      const { schemaCommand } = await import('./check-command.ts');
      process.stdout.write(schemaCommand(flags));
    });
  withSchemaOptions(program.command('types'))
    .description('write instaface.types.ts beside the schema: the types for functions of your app')
    .option('--queries', 'also write instaface.queries.d.ts for gql.tada; the default if that file exists')
    .action(async ({ queries, ...flags }) => {
      const { typesCommand } = await import('./check-command.ts');
      for (const file of await typesCommand(flags, { queries })) print(`${file} is written.`);
    });
}

function addBackupCommands(): void {
  withDatabase(program.command('backup'))
    .argument('<file>', 'the file to write; - for standard output')
    .description('back up the database of a cluster into one file, while everything runs')
    .option('--daily', 'keep running: write a backup into this folder every day, and remove old ones')
    .option('--overwrite', 'replace an existing file once the new backup is whole', false)
    .addOption(pictureStoreOption())
    .option('--pictures', 'put all files and large pictures into the backup (the default without --daily)')
    .option('--no-pictures', 'leave them out (with --daily, the default for a bucket)')
    .action(async (file: string, options) => {
      const { backUpDaily, backUpOnce } = await import('./backup-command.ts');
      exitAtSignals();
      await (options.daily ? backUpDaily : backUpOnce)({ ...options, file });
    });
  withArchive(withReplacing(program.command('restore')), 'replay the archive up to there, into a new cluster')
    .argument('<file>', 'a file that `backup` wrote, or a folder of daily ones; - for standard input')
    .description(
      'replace the database of a stopped cluster, or an empty one, by a backup; its nodes add the later commits',
    )
    .option('--no-pictures', 'leave out the files of large pictures')
    .option('--recover', 'then make a new cluster of it, as `recover` does', false)
    .option('--members <list>', 'with --recover or --until: the voters of the new cluster (default: n1,n2,n3)', idList)
    .action(async (named: string, options, command: Command) => {
      const file = await (await import('./backup-folder.ts')).backupNamed(named, options.until);
      const { restoreClusterCommand, restoreCommand } = await import('./database-commands.ts');
      exitAtSignals();
      if (options.until !== undefined) {
        const { restoreUntilCommand } = await import('./archive-commands.ts');
        return print(await restoreUntilCommand({ ...options, file }));
      }
      if (options.members !== undefined && !options.recover)
        throw new UsageError('--members needs --until or --recover. Nothing was changed.');
      const isDataNamed = command.getOptionValueSource('data') === 'cli';
      if (options.recover) return print(await restoreClusterCommand({ ...options, file, isDataNamed }));
      const plan = await restoreCommand({ ...options, file, isDataNamed });
      const text =
        plan === null
          ? 'Nothing was changed.'
          : `The database holds the graph of cluster ${plan.backup.cluster} up to commit ${plan.backup.index}. Start the nodes of that ` +
            'cluster, which add later changes from their logs and archives, or make a new cluster of it with `recover`.';
      print(options.json ? JSON.stringify(plan) : text);
    });
}

/** For the commands that use the database directly. They ask the nodes only whether they run, and what they have acknowledged. */
function withDatabase(command: Command): Command {
  return withCluster(command, { isAboutFolder: true }).option(
    '--database <url>',
    'the database (default: that of the cluster in the data folder, else DATABASE_URL)',
  );
}

function pictureStoreOption(): Option {
  return new Option('--picture-store <folder|url>', 'the store of large pictures (default: INSTAFACE_PICTURE_STORE)');
}

/** For the commands that replace a database or its cluster. */
function withReplacing(command: Command): Command {
  return withDatabase(command)
    .addOption(pictureStoreOption())
    .option('--take-store', 'the former cluster is gone for good: the new one gets its store of files')
    .option(
      '--ignore-sessions',
      'go on although others, such as a lost machine, have sessions in the MySQL database',
      false,
    )
    .option('--yes', 'do not ask for confirmation', false);
}

function withArchive(command: Command, until: string): Command {
  return command
    .option('--until <time|commit>', until, logPoint)
    .option('--archive <folder>', 'an archive, or the data folder of the nodes that keep theirs');
}

function addArchiveCommands(): void {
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
    .argument('<file>', 'a file that `backup` wrote, or a folder of daily backups')
    .description('bring deleted entities back into a running cluster, with their ids and associations')
    .addOption(pictureStoreOption())
    .requiredOption('--ids <file>', 'a file with an id at the start of each line; - for standard input')
    .action(async (named: string, options) => {
      const file = await (await import('./backup-folder.ts')).backupNamed(named, options.until);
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
