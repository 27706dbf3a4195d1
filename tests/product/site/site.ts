import { cpSync, globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { v7 as newKey } from 'uuid';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { isTransient, type GraphResult } from '#server/client/client.ts';
import { reportOf } from '#server/client/connection.ts';
import { healthAt } from '#server/client/node-health.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { serveProvider } from '#server/modules/accounts/testing/provider.ts';
import { backUp, graphAt } from '#server/node/backup.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';
import type { App } from '../model/app.ts';
import type { Actor } from '../model/graph.ts';
import { advisedLines, findingsAt, type Accepting } from './acceptance.ts';
import { accepted, schemaOf, writeApp } from './app-files.ts';
import type { Request } from './documents.ts';
import { EmbeddedHost, InProcessHost, UpHost, type Host } from './hosts.ts';
import { withNewNames } from './names.ts';
import { clientOf, transports } from './transports.ts';

export interface Setup {
  /** Otherwise the path of the program of an installed package. */
  readonly host: 'in process' | 'start()' | { readonly program: string };
  readonly nodes: number;
  readonly gatewayThreads: number;
  readonly lagMs: number;
  readonly isCacheTiny: boolean;
  readonly cachesAnswers: boolean;
  readonly servesPages: boolean;
  /** Clients reach the nodes as a proxy does, at ports that are open only while a node is ready. */
  readonly usesReadyPorts: boolean;
  /** Otherwise the nodes have misses, however small the graph is. */
  readonly isPreloaded: boolean;
  /** Outsiders watch the whole run. Their queries fill the caches, so some runs have none. */
  readonly isWatched: boolean;
  /** Returns the URL of a new database. Default: SQLite. */
  readonly newDatabase?: (() => string) | undefined;
}

export interface Sender {
  readonly actor: Actor;
  readonly token: string | null;
}

export type Way = keyof typeof transports | 'start()';

const secret = '6f1d0c9b7a5e43d28b90e7c4a1f35d62';
/** Where the provider sends people back to. Nothing requests it. */
export const pageOfApp = 'https://app.example/';
export const secondProvider = 'second';
type Provider = Awaited<ReturnType<typeof serveProvider>>;
/** For whatever must happen. It is long, because the machine may be busy. */
export const waitMsMax = 60_000;
export const unusedUploadBytesMax = 4_000_000;

/** On a very busy machine, any function may run out of time. Nothing is changed then. */
function isOutOfTime(message: string): boolean {
  return message.includes('ran for more than');
}

/** A random app that runs: its folder, its nodes, and the ids that they have given to the entities. */
export class Site {
  readonly setup: Setup;
  readonly folder = testFolder();
  /** The ids by their placeholders, also those of deleted entities. Addresses of pictures are among them. */
  ids = new Map<string, string>();
  /** What nodes have logged as errors. */
  readonly errors: string[] = [];
  operator: Sender = { actor: 'operator', token: null };
  urls: readonly string[] = [];
  /** How many clusters the app has had. */
  clusters = 0;

  #app: App;
  /** The schema of the app, with the lines that have accepted its last change. */
  #schema: string;
  #host: Host | undefined;
  #providers: readonly [Provider, Provider] | undefined;
  #database = '';
  #atLeast = 0;

  constructor(setup: Setup, app: App) {
    this.setup = setup;
    this.#app = app;
    this.#schema = schemaOf(app);
    writeApp(this.folder, app);
    mkdirSync(join(this.folder, 'archive'));
    mkdirSync(join(this.folder, 'pages/api'), { recursive: true });
    // Routes must win over the files at their paths.
    for (const name of ['index.html', 'graphql', 'my-data', 'api/execute'])
      writeFileSync(join(this.folder, 'pages', name), name);
  }

  /** The last commit that any answer has named. */
  get atLeast(): number {
    return this.#atLeast;
  }

  /** Replaces the cluster by an empty one. `prepare` runs before its nodes start. `start-N.db` is a backup of the Nth cluster as it began. */
  async newCluster(prepare?: (database: string) => Promise<unknown>): Promise<void> {
    const { gatewayThreads, host, isCacheTiny, isPreloaded, lagMs, newDatabase, nodes } = this.setup;
    const { folder } = this;
    const data = join(folder, '.instaface');
    await this.#host?.stop();
    // An archive has no large pictures, so its replay needs the store of the cluster that wrote it.
    for (const store of globSync('*pictures', { cwd: data }))
      cpSync(join(data, store), join(folder, 'former-pictures'), { recursive: true });
    rmSync(data, { recursive: true, force: true });
    mkdirSync(data);
    this.clusters += 1;
    this.#atLeast = 0;
    this.#database = newDatabase?.() ?? `sqlite:${join(data, 'graph.db')}`;
    await prepare?.(this.#database);
    // A backup has the rules of its own time, so all later changes come at once. One may then seem to replace a field.
    if (prepare) await this.#write(this.#app, this.#database, 'open|abandon');
    writeFileSync(join(data, 'secret'), secret);
    if (this.#app.hasAccounts) this.operator = { actor: 'operator', token: await operatorToken(secret) };
    const env = {
      DATABASE_URL: this.#database,
      INSTAFACE_CLUSTER_SECRET: secret,
      INSTAFACE_ARCHIVE: join(folder, 'archive'),
      INSTAFACE_SOCIAL: this.#app.isSocial ? '1' : '0',
      INSTAFACE_ACCOUNTS: this.#app.hasAccounts ? '1' : '0',
      INSTAFACE_SIGN_IN_BY_LINK: 'all',
      INSTAFACE_GATEWAY_THREADS: String(gatewayThreads),
      INSTAFACE_RESPONSE_CACHE: this.setup.cachesAnswers ? '1' : '0',
      // Not every mutation can be repeated: `start()` sends no key, and some end the session of their sender.
      INSTAFACE_MUTATION_DEADLINE_MS: '15000',
      INSTAFACE_CALL_DEADLINE_MS: '60000',
      // Drawn queries nest several lists of 100, which are nearly empty.
      INSTAFACE_OPERATION_COST_MAX: '1000000000',
      INSTAFACE_OPERATIONS_PER_SECOND_MAX: '0',
      INSTAFACE_UNUSED_UPLOAD_BYTES_MAX: String(unusedUploadBytesMax),
      INSTAFACE_SIGN_UPS_PER_HOUR_MAX: '0',
      ...(this.#app.hasAccounts ? await this.#providerSettings() : {}),
      ...(this.setup.servesPages && { INSTAFACE_PAGES: join(folder, 'pages') }),
      ...(isCacheTiny ? { INSTAFACE_CACHE_BYTES_MAX: '1 MiB' } : {}),
      ...(isPreloaded ? {} : { INSTAFACE_PRELOAD_PERCENT: '0' }),
    };
    const free = await freePorts(3 * nodes);
    const ports = free.slice(0, nodes);
    const readyPorts = host === 'in process' && this.setup.usesReadyPorts ? free.slice(2 * nodes) : undefined;
    const onError = (line: string): void => {
      // One function has this mistake on purpose.
      if (!isOutOfTime(line) && !line.includes("reading 'here'")) this.errors.push(line);
    };
    const hosting = { folder, ports, readyPorts, env, onError };
    this.urls = (readyPorts ?? ports).map((port) => `http://127.0.0.1:${port}`);
    if (typeof host === 'object') this.#host = new UpHost(hosting, host.program);
    else this.#host = host === 'start()' ? new EmbeddedHost(hosting) : new InProcessHost(hosting, lagMs);
    await this.#host.start();
    await this.#leader();
    await backUp(this.#database, join(folder, `start-${this.clusters}.db`));
  }

  /** Copies the database into a SQLite file once it has all commits so far, and returns the path. */
  async copyDatabase(): Promise<string> {
    const file = join(this.folder, 'copy.db');
    const isCurrent = async (): Promise<boolean> => ((await graphAt(this.#database))?.index ?? 0) >= this.#atLeast;
    await waitFor('the database to catch up', isCurrent, waitMsMax);
    rmSync(file, { force: true });
    await backUp(this.#database, file);
    return file;
  }

  async close(): Promise<void> {
    await this.#host?.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  async whileStopped(act: () => Promise<unknown>): Promise<void> {
    await this.#host?.stop();
    await act();
    await this.#host?.start();
    await this.#leader();
  }

  async killLeader(): Promise<void> {
    await this.#host?.restart(await this.#leader(), true);
    await this.#leader();
  }

  /** Restarts one node after the other, with the files of this app. */
  async deploy(app: App): Promise<void> {
    await this.catchUp();
    await this.#write(app, `sqlite:${await this.copyDatabase()}`, 'open');
    for (const nth of this.urls.keys()) {
      await this.#host?.restart(nth, false);
      await this.#leader();
    }
  }

  /** Restarts a node with this schema, and then with that of the app. Returns why the first start has failed. */
  async failToStart(nth: number, schema: string): Promise<string> {
    writeFileSync(join(this.folder, 'instaface.graphql'), accepted(this.#app, schema));
    const failure = await this.#host?.restart(nth, false).then(() => undefined, String);
    writeApp(this.folder, this.#app, this.#schema);
    await this.#host?.restart(nth, false);
    await this.#leader();
    return failure ?? 'it has started';
  }

  /** Gives a text of the test today's names and the real ids. */
  translate(text: string): string {
    return withNewNames(this.#app, text).replace(/«\w+»/g, (placeholder) => this.ids.get(placeholder) ?? placeholder);
  }

  translated<Value>(value: Value): Value {
    return JSON.parse(this.translate(JSON.stringify(value)));
  }

  /** Sends a request until there is a final answer, as a client should. */
  async ask(
    sender: Sender,
    request: Request,
    { way = 'POST', node = 0, key = newKey(), isVerbatim = false, mayTimeOut = false }: Asking = {},
  ): Promise<GraphResult> {
    const { urls } = this;
    const sending = {
      urls,
      request: isVerbatim ? request : this.translated(request),
      token: sender.token,
      atLeast: String(this.#atLeast),
      key,
    };
    const attempt = async (): Promise<GraphResult> => {
      const url = urls[node++ % urls.length] ?? '';
      const result =
        way === 'start()' ? await this.#execute(sender, sending.request) : await transports[way]({ ...sending, url });
      // Only one answer is lost. Otherwise a rate limit might never let two requests in a row through.
      if (way === 'a lost answer') way = 'POST';
      if (result.errors?.some((error) => isTransient(error) || (!mayTimeOut && isOutOfTime(error.message))))
        throw new Error(JSON.stringify(result.errors));
      return result;
    };
    const result = await waitFor('a final answer', attempt, waitMsMax);
    this.#atLeast = Math.max(this.#atLeast, Number(reportOf(result).index ?? 0));
    return result;
  }

  /** Collects the results of a live query or a subscription, until `stop` is called. */
  watch({ token }: Sender, request: Request): { readonly results: GraphResult[]; readonly stop: () => void } {
    const client = clientOf({ urls: this.urls, token, atLeast: String(this.#atLeast) });
    const results: GraphResult[] = [];
    const error = (errors: unknown): void => void results.push({ errors: Array.isArray(errors) ? errors : [errors] });
    client.watch(this.translated(request), { next: (result) => void results.push(result), error, complete: () => {} });
    return { results, stop: () => client.close() };
  }

  /** Runs a command of `instaface` in the folder of the app. Resolves to what it has printed if it fails, and otherwise to null. */
  async command(...args: readonly string[]): Promise<string | null> {
    const { host } = this.setup;
    const isOfUp = typeof host === 'object';
    // Beside `up`, a command finds the nodes and gets its rights by itself.
    const flags = isOfUp ? ['--data', '.instaface'] : ['--url', this.urls.join(',')];
    const token = isOfUp ? '' : (this.operator.token ?? '');
    const env = { DATABASE_URL: this.#database, INSTAFACE_TOKEN: token };
    const options = { cwd: this.folder, env, timeoutMs: waitMsMax, ...(isOfUp && { program: host.program }) };
    const { code, signal, stderr } = await new CommandProcess([...args, ...flags], options).ended;
    if (['seed', 'import', 'undelete', 'purge'].includes(args[0] ?? '')) await this.catchUp();
    return code === 0 ? null : `${args.join(' ')} ended with ${code ?? signal}\n${stderr}`;
  }

  /** Makes later answers include the commits of others, such as jobs and commands. */
  async catchUp(): Promise<void> {
    await this.ask(this.operator, { query: 'query @read(consistency: LINEARIZABLE) { nodes(ids: []) { id } }' });
  }

  /** Signs in at the provider of OpenID Connect that the URL names, and returns the answer as the page gets it. */
  async visitProvider(url: string, user: string): Promise<string> {
    const { origin, searchParams } = new URL(url);
    const provider = this.#providers?.find(({ openId }) => openId.issuer === origin);
    if (provider === undefined) throw new Error(`${origin} is no provider of this app`);
    Object.assign(provider.state, { user, email: `${user}@provider.example` });
    const [answer, back] = [await provider.visit(url), searchParams.get('redirect_uri')];
    if (back === pageOfApp) return answer;
    const { headers } = await fetch(`${back}${answer}`, { redirect: 'manual' });
    return new URL(headers.get('location') ?? '').search;
  }

  /** Writes the files of an app. Its author accepts with these directives what `check` refuses for this database. */
  async #write(app: App, database: string, directives: Accepting): Promise<void> {
    const findings = await findingsAt(database, app, schemaOf(app));
    this.#app = app;
    this.#schema = [schemaOf(app), ...advisedLines(findings, directives)].join('\n');
    writeApp(this.folder, app, this.#schema);
  }

  /** All clusters of the app have the same providers: one without a name, and `secondProvider`. */
  async #providerSettings(): Promise<Record<string, string>> {
    const file = join(this.folder, 'provider-secret');
    if (this.#providers === undefined) {
      this.#providers = [await serveProvider(), await serveProvider()];
      this.#providers[0].register(pageOfApp);
      this.#providers[1].register(pageOfApp, { isAnyAllowed: true });
      writeFileSync(file, this.#providers[0].openId.secret);
    }
    const [{ openId }, second] = this.#providers;
    return {
      INSTAFACE_OIDC_ISSUER: openId.issuer,
      INSTAFACE_OIDC_CLIENT_ID: openId.clientId,
      INSTAFACE_OIDC_SECRET_FILE: file,
      ...second.variables(secondProvider.toUpperCase()),
      INSTAFACE_ALLOWED_ORIGINS: new URL(pageOfApp).origin,
    };
  }

  #execute({ actor, token }: Sender, { query, variables }: Request): Promise<GraphResult> {
    const graph = this.#host?.graph;
    if (graph === undefined) throw new Error('no graph was started with start()');
    if (actor === 'operator') return graph.execute(query, variables);
    return graph.execute(query, variables, { subject: actor.handle ?? (token === 'as:nobody' ? 'nobody' : null) });
  }

  /** The position of the leader, once all nodes are ready. */
  async #leader(): Promise<number> {
    const find = async (): Promise<number | null> => {
      const healths = await Promise.all(this.urls.map((url) => healthAt(url, 1_000)));
      // The decoder and the store work in every run, so a warning about them is a false alarm.
      const warnings = healths.flatMap((health) => health?.['degraded']).map(String);
      this.errors.push(...warnings.filter((warning) => warning.includes('pictures')));
      const nth = healths.findIndex((health) => health?.['role'] === 'LEADER');
      return nth >= 0 && healths.every((health) => health?.ready) ? nth : null;
    };
    return waitFor('all nodes to be ready', find, waitMsMax);
  }
}

export interface Asking {
  /** The request is not sent again if its functions run out of time. */
  readonly mayTimeOut?: boolean;
  readonly way?: Way;
  /** The node that is asked first. Any whole number will do. */
  readonly node?: number;
  readonly key?: string;
  /** Nothing in the request is translated. Stored names must stay, and a token may contain a name by chance. */
  readonly isVerbatim?: boolean;
}
