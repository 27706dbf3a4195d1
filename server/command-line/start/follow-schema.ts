import { execFile } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { schemaFilesIn } from '#server/config/schema-files.ts';
import type { OwnSchema } from '#server/config/config.ts';
import { functionFiles, ownSchemaOf, queryTypesFile } from '#server/config/own-schema.ts';
import { ownProgram } from '#server/config/program-folder.ts';
import { addWithImports } from '#server/node/comparison/app-digests.ts';
import { widerRights, type RuleOutline } from '#server/node/comparison/rule-outline.ts';
import { describeFinding, type SchemaFinding } from '#server/node/comparison/schema-finding.ts';
import { hasWrittenSchema, updateWrittenSchema } from '../written-schema.ts';
import { schemaVariables } from './cluster-plan.ts';
import type { Supervisor } from './supervisor.ts';

const lookMs = 250;
/** Editors save in several steps: they empty the file first, replace it by another one, or write it twice. */
const settledAfterMs = 300;
/** `check` may name a thousand entities for each finding. */
const outputBytesMax = 2 ** 26;

export interface FollowSchemaOptions {
  /** With which the nodes are started. */
  readonly ownSchema: OwnSchema;
  readonly supervisor: Pick<Supervisor, 'nodes' | 'restartOneByOne'>;
  /** With the role `operate`; null: the nodes need none. */
  readonly token: string | null;
  readonly say: (line: string) => void;
}

/** The text of each file, by its path. */
type Files = ReadonlyMap<string, string>;

/**
 * Restarts the nodes when the types or the functions of the app change, and keeps the files that are generated from them current. The files are
 * compared by content again and again, because editors replace them in many ways. Files that a node would refuse change nothing.
 */
export class SchemaFollower {
  readonly #options: FollowSchemaOptions;
  /** As they were at the last look. */
  #files: Files;
  /** With which all nodes run. Null: some may run with others. */
  #used: Files | null;
  #isRestarting = false;
  #looks: NodeJS.Timeout | undefined;
  #settling: NodeJS.Timeout | undefined;
  #change = new AbortController();
  /** Resolves when everything that earlier changes began has ended. */
  #work: Promise<void> = Promise.resolve();

  constructor(options: FollowSchemaOptions) {
    this.#options = options;
    this.#files = filesOf(options.ownSchema);
    this.#used = this.#files;
  }

  /** While this is true, the nodes are meant to differ. */
  get isRestarting(): boolean {
    return this.#isRestarting;
  }

  /** Takes up what has changed since this object was made. All nodes must be ready. */
  start(): void {
    this.#looks = setInterval(() => this.#look(), lookMs);
    const { signal } = this.#change;
    this.#work = this.#writeTypes(signal)
      .then(() => this.#updateSchema(signal))
      .then(() => this.#warn(signal))
      .catch(() => {});
  }

  /** The nodes log these warnings too, but into their files. */
  async #warn(signal: AbortSignal): Promise<void> {
    if (this.#files.size === 0) return;
    const { warnings, rules } = await this.#check([], signal);
    for (const warning of warnings) this.#options.say(`Warning: ${warning}`);
    this.#warnOfWider(rules);
  }

  /** Compares the rules with the last ones. A file keeps these, since the schema can also change between two runs. */
  #warnOfWider(after: RuleOutline | undefined): void {
    const { say, supervisor } = this.#options;
    const [node] = supervisor.nodes;
    if (after === undefined || node === undefined) return;
    const file = join(node.folder, 'last-rules.json');
    try {
      const last = existsSync(file) ? readFileSync(file, 'utf8') : '{}';
      writeFileSync(file, JSON.stringify(after));
      for (const line of widerRights({ before: JSON.parse(last) as RuleOutline, after })) say(`Warning: ${line}`);
    } catch (error) {
      say(`Warning: the rules cannot be compared with the last ones: ${String(error)}`);
    }
  }

  /** A node that is being restarted still starts. */
  stop(): void {
    clearInterval(this.#looks);
    this.#endChange();
  }

  #look(): void {
    const files = filesOf(this.#options.ownSchema);
    if (isDeepStrictEqual(files, this.#files)) return;
    this.#files = files;
    this.#endChange();
    const { signal } = (this.#change = new AbortController());
    this.#settling = setTimeout(() => {
      this.#work = this.#work
        .then(() => this.#use(files, signal))
        .catch((error: unknown) => {
          if (!signal.aborted) this.#options.say(`The changed types are not used: ${String(error)}`);
        });
    }, settledAfterMs);
  }

  #endChange(): void {
    clearTimeout(this.#settling);
    this.#change.abort();
  }

  async #use(files: Files, signal: AbortSignal): Promise<void> {
    if (signal.aborted || isDeepStrictEqual(files, this.#used)) return;
    const { say, supervisor } = this.#options;
    const names = this.#changedNames(files);
    if (files.values().every((text) => text.trim() === ''))
      return say(`${names} has no types any more. The nodes go on with those that they have.`);
    // Also if the functions have errors: their author needs the types to correct them.
    await this.#writeTypes(signal);
    const urls = supervisor.nodes.map(({ url }) => url).join(',');
    const { errors, warnings, findings, rules } = await this.#check(['--url', urls], signal);
    if (errors.length > 0) {
      const kept = `${names} changed, but nodes cannot use it. They go on with what they have.`;
      return say([kept, ...errors].join('\n'));
    }
    say(
      [`${names} changed. The nodes restart one after the other.`, ...warnings, ...findings.map(describeFinding)].join(
        '\n',
      ),
    );
    this.#warnOfWider(rules);
    await this.#updateSchema(signal);
    this.#used = null;
    this.#isRestarting = true;
    try {
      if (!(await supervisor.restartOneByOne(signal))) return;
    } finally {
      this.#isRestarting = false;
    }
    this.#used = files;
    say(`All nodes use ${names} as it is now.`);
  }

  async #writeTypes(signal: AbortSignal): Promise<void> {
    const hasFunctions = this.#files.keys().some((file) => functionFiles.includes(basename(file)));
    const hasTypedQueries = existsSync(join(this.#options.ownSchema.workingFolder, queryTypesFile));
    if (hasFunctions || hasTypedQueries) await this.#run(['types'], signal);
  }

  /** Updates the schema from which the types of clients are generated, if the app has it. */
  async #updateSchema(signal: AbortSignal): Promise<void> {
    const { ownSchema, say } = this.#options;
    const { workingFolder } = ownSchema;
    if (!hasWrittenSchema(workingFolder)) return;
    const { text, failed } = await this.#run(['schema'], signal);
    if (!failed && updateWrittenSchema(workingFolder, text)) say('schema.graphql was updated.');
  }

  #changedNames(files: Files): string {
    const used = this.#used ?? new Map<string, string>();
    const changed = [...new Set([...files.keys(), ...used.keys()])].filter(
      (file) => files.get(file) !== used.get(file),
    );
    return changed.map((file) => relative(this.#options.ownSchema.workingFolder, file)).join(', ');
  }

  async #check(flags: readonly string[], signal: AbortSignal) {
    const { text, failed } = await this.#run(['check', '--json', ...flags], signal);
    if (failed && !text.startsWith('{')) throw new Error(text);
    return JSON.parse(text) as {
      readonly errors: readonly string[];
      readonly warnings: readonly string[];
      readonly findings: readonly SchemaFinding[];
      /** Absent if the schema cannot be read. */
      readonly rules?: RuleOutline;
    };
  }

  /** Runs a command for these types as a process of its own: the code that reads a schema would stay in the memory of this one. */
  #run(command: readonly string[], signal: AbortSignal): Promise<{ readonly text: string; readonly failed: boolean }> {
    const { ownSchema, token } = this.#options;
    const words = ['--disable-warning=ExperimentalWarning', ownProgram, ...command];
    const env = { ...process.env, ...schemaVariables(ownSchema), ...(token !== null && { INSTAFACE_TOKEN: token }) };
    return new Promise((resolve, reject) => {
      execFile(process.execPath, words, { env, signal, maxBuffer: outputBytesMax }, (error, stdout, stderr) => {
        if (signal.aborted) reject(new Error('the types changed again'));
        else resolve({ text: stdout || stderr, failed: error !== null });
      });
    });
  }
}

/** Empty if there is no schema, such as in the moment in which an editor replaces its only file. */
function filesOf({ path }: OwnSchema): Files {
  const files = new Map<string, string>();
  try {
    const { path: schema, functions } = ownSchemaOf({ flags: { schema: path ?? '' }, env: process.env });
    for (const file of schema === null ? [] : schemaFilesIn(schema)) files.set(file, readFileSync(file, 'utf8'));
    if (functions !== undefined) addWithImports(files, functions);
  } catch {
    // A file is gone. The next look finds what has replaced it.
    return new Map();
  }
  return files;
}
