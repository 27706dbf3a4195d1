import { readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { schemaFilesIn } from '#server/config/schema-files.ts';
import type { OwnSchema } from '#server/config/config.ts';
import type { SwitchName } from '#server/config/module-settings.ts';
import { ownSchemaOf } from '#server/config/own-schema.ts';
import type { FunctionsCode } from '#server/functions/messages.ts';
import { describeFinding } from '#server/checks/changes/schema-finding.ts';
import { readCode } from '#server/node/functions-code.ts';
import { hasWrittenSchema } from '../written-schema.ts';
import { AppChecker } from './app-checker.ts';
import { schemaVariables } from './cluster-plan.ts';
import type { Supervisor } from './supervisor.ts';

const lookMs = 100;
/** How long the files must rest. Editors save in several steps: they first empty the file or move it away, or write it twice. */
const restMs = { usual: 30, withGap: 300 };
/** A new standby leaves the CPU to the first requests after a start. */
const standbyAfterMs = 1_000;
/** After this long, each node has a new report of the others. */
const reportedAfterMs = 3_000;

const switchesNeedStart = '@accounts or @noSocial has changed. To use that, stop this command and start it again.';

export interface FollowSchemaOptions {
  /** With which the nodes are started. */
  readonly ownSchema: OwnSchema;
  /** The switches as the command line has them; empty: not given. */
  readonly switchFlags: Readonly<Record<SwitchName, string>>;
  readonly supervisor: Pick<Supervisor, 'allNodes' | 'nodes' | 'restartOneByOne'>;
  /** With the role `operate`; null: the nodes need none. */
  readonly token: string | null;
  /** What to add where the stored data refuses a schema. */
  readonly freshAdvice: readonly string[];
  readonly say: (line: string) => void;
}

interface AppFiles {
  /** The text of each file of the schema, by its path. */
  readonly schema: Readonly<Record<string, string>>;
  readonly code: FunctionsCode | null;
}

const noFiles: AppFiles = { schema: {}, code: null };

/**
 * Replaces the functions of the nodes when these change, and restarts the nodes when the types do. It keeps the files
 * that are generated from the types current. The files are compared by content again and again, because editors replace
 * them in many ways. Files that a node would refuse change nothing.
 */
export class SchemaFollower {
  readonly #options: FollowSchemaOptions;
  readonly #checker: AppChecker;
  /** As they were at the last look. */
  #files: AppFiles;
  /** Those that the nodes were last given, though they may have refused the functions. Null: a restart was not completed. */
  #given: AppFiles | null;
  /** Set while the nodes refuse the files. These may import a missing package, so they are tried again when package.json changes. */
  #refused: { readonly manifestAtMs: number | undefined } | null = null;
  #changingUntilMs = 0;
  #looks: NodeJS.Timeout | undefined;
  #settling: NodeJS.Timeout | undefined;
  #standbyTimer: NodeJS.Timeout | undefined;
  #change = new AbortController();
  #firstCheck: Promise<void> = Promise.resolve();
  /** Resolves when everything that earlier changes began has ended. */
  #work: Promise<void> = Promise.resolve();

  constructor(options: FollowSchemaOptions) {
    const { ownSchema, token } = options;
    this.#options = options;
    this.#checker = new AppChecker({
      ...schemaVariables(ownSchema),
      ...(token !== null && { INSTAFACE_TOKEN: token }),
    });
    this.#files = filesOf(ownSchema);
    this.#given = this.#files;
  }

  /** While this is true, the nodes are meant to differ. */
  get isChanging(): boolean {
    return performance.now() < this.#changingUntilMs;
  }

  /** Takes up what has changed since this object was made. All nodes must be ready. */
  start(): void {
    this.#looks = setInterval(() => this.#look(), lookMs);
    const hasApp = !isDeepStrictEqual(this.#files, noFiles);
    if (hasApp) this.#keepStandby();
    if (hasApp || hasWrittenSchema(this.#options.ownSchema.workingFolder))
      this.#firstCheck = this.#warn().catch(() => {});
  }

  /** The nodes log most of these warnings too, but into their files. */
  async #warn(): Promise<void> {
    const app = await this.#checker.check(null);
    await this.#generate();
    if ('errors' in app) return;
    for (const warning of app.warnings) this.#options.say(`Warning: ${warning}`);
  }

  /** Never rejects, since the nodes do not need the generated files. */
  async #generate(): Promise<void> {
    const { say } = this.#options;
    try {
      if (await this.#checker.generate()) say('schema.graphql was updated.');
    } catch (error) {
      say(`Warning: the generated files cannot be written: ${String(error)}`);
    }
  }

  /** A node that is being restarted still starts. */
  stop(): void {
    clearInterval(this.#looks);
    clearTimeout(this.#standbyTimer);
    for (const node of this.#options.supervisor.allNodes) node.dropStandby();
    this.#endChange();
  }

  #look(): void {
    const files = filesOf(this.#options.ownSchema);
    if (isDeepStrictEqual(files, this.#files)) {
      if (this.#refused === null || this.#refused.manifestAtMs === this.#manifestAtMs()) return;
      const given = this.#given;
      if (given?.code) this.#given = { ...given, code: { ...given.code, texts: {} } };
    }
    this.#refused = null;
    const texts = textsOf(files);
    const hasGap = changedPaths(this.#files, files).some((path) => !texts[path]);
    this.#files = files;
    this.#endChange();
    const { signal } = (this.#change = new AbortController());
    const onRested = (): void => {
      this.#look();
      this.#work = this.#work
        .then(() => this.#use(files, signal))
        .catch((error: unknown) => {
          if (!signal.aborted) this.#options.say(`The changed types are not used: ${String(error)}`);
        });
    };
    this.#settling = setTimeout(onRested, hasGap ? restMs.withGap : restMs.usual);
  }

  #manifestAtMs(): number | undefined {
    return statSync(join(this.#options.ownSchema.workingFolder, 'package.json'), { throwIfNoEntry: false })?.mtimeMs;
  }

  #endChange(): void {
    clearTimeout(this.#settling);
    this.#change.abort();
  }

  async #use(files: AppFiles, signal: AbortSignal): Promise<void> {
    const given = this.#given;
    if (signal.aborted || isDeepStrictEqual(files, given)) return;
    const { ownSchema, say } = this.#options;
    const paths = changedPaths(given ?? noFiles, files);
    const names = paths.map((path) => relative(ownSchema.workingFolder, path)).join(', ');
    if (Object.values(textsOf(files)).every((text) => text.trim() === ''))
      return say(`${names} has no types any more. The nodes go on with those that they have.`);
    if (this.#changesSwitches()) return this.#sayRefused(names, [switchesNeedStart]);
    const { code, schema } = files;
    // The first functions of an app add the jobs to its schema.
    const isSameSchema = isDeepStrictEqual(schema, given?.schema) && code?.file === given?.code?.file;
    this.#changingUntilMs = Infinity;
    try {
      if (isSameSchema && code !== null) {
        this.#given = files;
        if (await this.#replace(code, names, signal)) return;
      }
      await this.#withStandbys(() => this.#restart(files, names, signal));
    } finally {
      this.#changingUntilMs = performance.now() + reportedAfterMs;
    }
  }

  /** Tokens, the bot and the demo of a running cluster depend on its switches. */
  #changesSwitches(): boolean {
    const { ownSchema: running, switchFlags } = this.#options;
    const { accounts, social } = ownSchemaOf({
      flags: { ...switchFlags, schema: running.path ?? '' },
      env: process.env,
    });
    return accounts !== running.accounts || social !== running.social;
  }

  /** Gives all nodes the functions, which they check themselves. Returns false if one of them needs a restart instead. */
  async #replace(code: FunctionsCode, names: string, signal: AbortSignal): Promise<boolean> {
    const { say, supervisor } = this.#options;
    const nodes = supervisor.allNodes;
    const answers = await Promise.all(nodes.map((node) => node.replaceFunctions(code)));
    const errors = [...new Set(answers.flatMap((each) => each ?? []))];
    if (errors.length > 0) {
      const using = nodes.filter((_, nth) => answers[nth]?.length === 0).map(({ options }) => options.id);
      this.#sayRefused(names, using.length === 0 ? errors : [...errors, `Only ${using.join(', ')} could load it.`]);
    } else if (answers.includes(null)) return false;
    else if (!signal.aborted) say(`${names} changed. The functions were replaced.\n${allUse(names)}`);
    return true;
  }

  /** The next processes of the nodes read the schema while it is checked. */
  async #withStandbys(restart: () => Promise<void>): Promise<void> {
    const nodes = this.#options.supervisor.allNodes;
    for (const node of nodes) node.standBy({ readsSchema: true });
    try {
      await restart();
    } finally {
      for (const node of nodes) node.dropStandby();
      this.#keepStandby();
    }
  }

  /** A single node gets its next process before the next save. For several, that would take too much memory. */
  #keepStandby(): void {
    clearTimeout(this.#standbyTimer);
    this.#standbyTimer = setTimeout(() => {
      const nodes = this.#options.supervisor.allNodes;
      if (nodes.length === 1 && nodes[0]?.running) nodes[0].standBy({ readsSchema: false });
    }, standbyAfterMs);
  }

  async #restart(files: AppFiles, names: string, signal: AbortSignal): Promise<void> {
    const { say, supervisor } = this.#options;
    const urls = supervisor.nodes.map(({ url }) => url);
    await this.#firstCheck;
    const app = await this.#checker.check(urls, signal);
    const generated = this.#generate();
    if ('errors' in app)
      return generated.then(() =>
        this.#sayRefused(names, [...app.errors, ...(app.isAboutData ? this.#options.freshAdvice : [])]),
      );
    const lines = [...app.warnings, ...app.findings.map(describeFinding)];
    say([`${names} changed. The nodes restart one after the other.`, ...lines].join('\n'));
    this.#given = null;
    const [isComplete] = await Promise.all([supervisor.restartOneByOne(signal), generated]);
    if (!isComplete || signal.aborted) return;
    this.#given = files;
    say(allUse(names));
  }

  #sayRefused(names: string, errors: readonly string[]): void {
    this.#refused = { manifestAtMs: this.#manifestAtMs() };
    this.#options.say(
      [`${names} changed, but nodes cannot use it. They go on with what they have.`, ...errors].join('\n'),
    );
  }
}

function allUse(names: string): string {
  return `All nodes use ${names} as it is now.`;
}

/** Empty if there is no schema, such as in the moment in which an editor replaces its only file. */
function filesOf({ path }: OwnSchema): AppFiles {
  try {
    const { path: schema, functions } = ownSchemaOf({ flags: { schema: path ?? '' }, env: process.env });
    const files = schema === null ? [] : schemaFilesIn(schema);
    return {
      schema: Object.fromEntries(files.map((file) => [file, readFileSync(file, 'utf8')])),
      code: functions === undefined ? null : readCode(functions),
    };
  } catch {
    // A file is gone. The next look finds what has replaced it.
    return noFiles;
  }
}

function textsOf({ code, schema }: AppFiles): AppFiles['schema'] {
  return { ...schema, ...code?.texts };
}

function changedPaths(before: AppFiles, after: AppFiles): readonly string[] {
  const [former, texts] = [textsOf(before), textsOf(after)];
  return Object.keys({ ...texts, ...former }).filter((path) => texts[path] !== former[path]);
}
