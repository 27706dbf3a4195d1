/** `init`: writes the files of `docs/starter-app`, their types and new secrets into the folder of an app. It replaces no file, and only appends to those that ignore others. */
import { randomBytes } from 'node:crypto';
import { chmodSync, existsSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import * as is from '#consensus/collections/checks.ts';
import { appendPatterns } from '#server/config/ignore-files.ts';
import { functionFiles, functionTypesFile, queryTypesFile, usualPathIn } from '#server/config/own-schema.ts';
import { schemaTextsAt, switchesStatedIn } from '#server/config/stated-switches.ts';
import { isProgram, programFolder } from '#server/config/program-folder.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { functionTypes } from '#server/functions/function-types.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { queryTypes } from '#server/node/query-types.ts';
import { packageManagerOf } from '#server/small-server/package-manager.ts';
import { clientSchemaText } from './check-command.ts';
import { secretFiles } from './start/development-secrets.ts';

const starterFolder = join(programFolder, 'docs', 'starter-app');
const sampleFiles = ['instaface.graphql', 'instaface.functions.mts', 'app.test.mts', 'tsconfig.json'];
const deployScript = 'small-server/deploy.sh';
const ignoreFiles = ['.dockerignore', '.gitignore'];
const deploymentFiles = [
  'Dockerfile',
  'docker-compose.yml',
  'defaults.env',
  'nginx.conf',
  'small-server/Caddyfile',
  deployScript,
  'small-server/instaface-backup.service',
  'small-server/instaface.service',
  'small-server/node.env',
  ...ignoreFiles,
];
/** The script `test` that `npm init` writes. */
const noTest = 'echo "Error: no test specified" && exit 1';

type Members = Readonly<Record<string, unknown>>;

/** Returns the text to print. */
export function initCommand(folder: string): string {
  if (isProgram(folder)) throw new UsageError('This is the folder of Instaface: run `init` in the folder of your app.');
  const manifest = readManifest(folder);
  // The sample functions would keep a node with another schema from starting, and the other way round.
  const hasApp = usualPathIn(folder) !== null || functionFiles.some((name) => existsSync(join(folder, name)));
  const templates = [...(hasApp ? [] : sampleFiles), ...deploymentFiles].map(
    (name) => [name, name === deployScript ? deployScriptFor(folder) : template(name)] as const,
  );
  const made = { ...(!hasApp && sampleTypes()), ...newSecrets() };
  const manager = packageManagerOf(folder);
  const keepsTsconfig = !hasApp && existsSync(join(folder, 'tsconfig.json'));
  mkdirSync(join(folder, 'secrets'), { recursive: true, mode: 0o700 });
  mkdirSync(join(folder, 'small-server'), { recursive: true });
  const files = [...templates, ...Object.entries(made)].map(([name, text]) => ({
    name,
    done: writeNew(folder, name, text),
  }));
  const { now = [], later = [] } = Object.groupBy(files, ({ name }) => (isForDeploying(name) ? 'later' : 'now'));
  const summary = [...Map.groupBy(later, ({ done }) => done)].map(
    ([done, all]) =>
      `${done}  ${[...new Set(all.map(({ name }) => name.replace(/\/.*/, '/')))].join(', ')} (for deploying)`,
  );
  return [
    ...now.map(({ done, name }) => `${done}  ${name}`),
    ...summary,
    ...ignoreFiles.flatMap((name) => extendIgnoreFile(folder, name)),
    ...extendManifest(folder, manifest, hasApp),
    '',
    ...(hasApp ? adviceOnSwitches(folder) : []),
    ...(keepsTsconfig ? [`For typed queries, your tsconfig.json must include ${queryTypesFile}.`] : []),
    ...warningsOf(folder, manifest),
    `Next: \`${manager} install\`. Then \`${manager} test\` or \`${manager} start\`.`,
    `See ${relative(folder, join(programFolder, 'docs', 'tutorial.md'))} to add a page, and deploying.md beside it.`,
  ].join('\n');
}

/** A newcomer need not look at these, so they share one line. */
function isForDeploying(name: string): boolean {
  return deploymentFiles.includes(name)
    ? name !== '.gitignore'
    : name.startsWith('secrets/') && name !== secretFiles.development;
}

/** The files that `init` writes pass no switches. An app that has got them from flags must state them. */
function adviceOnSwitches(folder: string): readonly string[] {
  const { accounts, social } = switchesStatedIn(schemaTextsAt(usualPathIn(folder)));
  if (accounts && !social) return [];
  return [
    'This folder has an app. If you start it with --accounts or --no-social, add `extend schema @accounts @noSocial` to its schema instead.',
  ];
}

function readManifest(folder: string): Members {
  const file = join(folder, 'package.json');
  if (!existsSync(file)) return { private: true, type: 'module' };
  try {
    // `trim` also removes a byte order mark.
    const manifest: unknown = JSON.parse(readFileSync(file, 'utf8').trim());
    if (is.record(manifest)) return manifest;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new UsageError('package.json is not a JSON object: correct it first. Nothing was written.');
}

/** Templates have no dot in front, since npm does not pack a `.gitignore`. */
function template(name: string): string {
  return readFileSync(join(starterFolder, name.replace(/^\./, '')), 'utf8');
}

/** In a workspace, under Plug'n'Play or beside a clone, the package is not in the app's `node_modules`. The script then also looks where it is now. */
function deployScriptFor(folder: string): string {
  const text = template(deployScript);
  if (existsSync(join(folder, 'node_modules', 'instaface'))) return text;
  const path = relative(folder, programFolder)
    .replaceAll(sep, '/')
    .replaceAll("'", String.raw`'\''`);
  return text.replace(/^package=.*\n/m, (line) => `${line}[ -e "$package" ] || package='${path}'\n`);
}

/** What `types` and `schema` write for the sample, so that an editor knows its types before the first start. */
function sampleTypes(): Readonly<Record<string, string>> {
  const path = join(starterFolder, 'instaface.graphql');
  const schema = readNodeSchema({
    path,
    functions: '',
    ...switchesStatedIn(schemaTextsAt(path)),
    workingFolder: starterFolder,
  });
  return {
    [functionTypesFile]: functionTypes(schema.typeDefs, schema.modules, schema.declarations),
    [queryTypesFile]: queryTypes(schema.typeDefs),
    'schema.graphql': clientSchemaText(schema),
  };
}

function newSecrets(): Readonly<Record<string, string>> {
  const secret = (): string => `${randomBytes(24).toString('hex')}\n`;
  return {
    // The app may have had a `.gitignore` without this folder.
    'secrets/.gitignore': '*\n',
    [secretFiles.development]: '# For `npm start`: the secrets of your functions, as NAME=value on each line.\n',
    [secretFiles.containers]:
      '# For the deployed app: the secrets of your functions, and further settings of the nodes, as NAME=value on each line.\n',
    'secrets/cluster-secret': secret(),
    'secrets/database-password': secret(),
    'secrets/mysql-root-password': secret(),
    'secrets/tokens': `operate ${secret()}`,
  };
}

function writeNew(folder: string, name: string, text: string): 'wrote' | 'kept ' {
  const file = join(folder, name);
  if (lstatSync(file, { throwIfNoEntry: false }) !== undefined) return 'kept ';
  writeFileSync(file, text, { flag: 'wx' });
  // The users in containers have other ids, and must read the secrets whatever the umask is. Their folder keeps others out.
  if (name.startsWith('secrets/')) chmodSync(file, 0o644);
  return 'wrote';
}

function extendIgnoreFile(folder: string, name: string): readonly string[] {
  const added = appendPatterns(join(folder, name), template(name).match(/^[^#\s].*/gm) ?? []);
  return added.length === 0 ? [] : [`added  ${added.join(' ')} to ${name}`];
}

/** Adds the scripts and packages that are missing. An existing app gets nothing for TypeScript, which it may not use. */
function extendManifest(folder: string, manifest: Members, hasApp: boolean): readonly string[] {
  // Without the flag, a cluster that is already here keeps its size.
  const leftOut = existsSync(join(folder, '.instaface')) ? ' --nodes 1' : '';
  const additions = template('package-additions.json').replace(leftOut, '');
  const wanted: Record<'scripts' | 'devDependencies', Members> = JSON.parse(additions);
  // TypeScript 7 finds no packages under Yarn's Plug'n'Play.
  if ('pnp' in process.versions) wanted.devDependencies = { ...wanted.devDependencies, typescript: '~6.0.3' };
  const present = (section: string): Members => (is.record(manifest[section]) ? manifest[section] : {});
  const scripts = Object.entries(wanted.scripts).filter(
    ([name]) => (present('scripts')[name] ?? noTest) === noTest && !(hasApp && name === 'typecheck'),
  );
  const listed = { ...present('dependencies'), ...present('devDependencies') };
  const packages = hasApp ? [] : Object.entries(wanted.devDependencies).filter(([name]) => !(name in listed));
  if (scripts.length === 0 && packages.length === 0) return [];
  const changed = {
    ...manifest,
    scripts: { ...present('scripts'), ...Object.fromEntries(scripts) },
    ...(packages.length > 0 && { devDependencies: { ...present('devDependencies'), ...Object.fromEntries(packages) } }),
  };
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(changed, null, 2)}\n`);
  return [
    ...scripts.map(([name]) => `added  the script \`${name}\` to package.json`),
    ...packages.map(([name]) => `added  the package \`${name}\` to package.json`),
  ];
}

function warningsOf(folder: string, { dependencies }: Members): readonly string[] {
  const warnings: string[] = [];
  const source = is.record(dependencies) ? dependencies['instaface'] : null;
  if (typeof source !== 'string' || !/^(file:)?(\.\/)?[^/\\]+\.tgz$/.test(source))
    warnings.push(
      'the image needs the packed file of Instaface: copy it here, and run `npm install ./instaface-*.tgz`',
    );
  if (process.platform !== 'win32' && (lstatSync(join(folder, 'secrets')).mode & 0o077) !== 0)
    warnings.push('other users of this machine can read the secrets: run `chmod 700 secrets`');
  return warnings.map((text) => `Attention: ${text}.`);
}
