import { deepStrictEqual, ok } from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { v7 as newKey } from 'uuid';
import type { GraphResult } from '#server/client/client.ts';
import { waitFor } from '#tests/support/wait.ts';
import { ChangeDraws, handles, pictures } from './draw/draw-changes.ts';
import type { Draws } from './draw/draws.ts';
import { History } from './checks/history.ts';
import { ListOrders } from './site/list-orders.ts';
import { Outsiders } from './checks/outsiders.ts';
import type { Kind } from './kinds.ts';
import { drawnPropertiesOf, longText, readFieldsOf, type App } from './model/app.ts';
import { appsWithoutFeatures, withoutForReads } from './model/features.ts';
import { Graph, type Actor, type Entity } from './model/graph.ts';
import { idOf, View, type Query } from './model/reads.ts';
import type { Outcome } from './model/writes.ts';
import { queryRequest, type Request } from './site/documents.ts';
import { plural, uncapitalized } from './site/names.ts';
import { Site, waitMsMax, type Asking, type Sender, type Setup, type Way } from './site/site.ts';
import { clientOf } from './site/transports.ts';
import { isGradual } from './site/gradual.ts';

export interface Session {
  /** The tag of the person. */
  readonly tag: string;
  readonly token: string;
  readonly renewal: string;
  isEnded: boolean;
}

export interface Who extends Sender {
  /** Its token is that of a session that has ended. */
  readonly isRefused?: boolean;
  /** The code with which all of its mutations fail. */
  readonly refusal?: string;
}

export const visitor: Who = { actor: { handle: null }, token: null };

/** Who sends a request. It is asked for each one, since people are renamed and sessions end. */
export type Client = () => Who;

interface Mutation {
  readonly request: Request;
  /** What the field `it` must be if the mutation takes effect. Undefined: anything. */
  readonly result?: (view: View) => unknown;
  /** The tags of new entities, in the order of `ids` in the result. */
  readonly created?: readonly (string | undefined)[];
}

/** A random app and its model, side by side. Steps change both, and compare them. */
export class Run {
  readonly site: Site;
  graph: Graph;
  /** Deleted entities whose ids are known. */
  gone: readonly Entity[] = [];
  sessions: Session[] = [];
  /** The password of each person who has an account. */
  passwords = new Map<string, string>();
  /** The tags of the people who have confirmed their address. */
  confirmed = new Set<string>();
  /** For users of the provider of OpenID Connect, the tags of their people. */
  identities = new Map<string, string>();
  backup:
    | (Pick<Run, 'graph' | 'sessions' | 'passwords' | 'confirmed' | 'identities' | 'formerlyPrivate'> &
        Pick<Site, 'ids' | 'clusters'>)
    | undefined;
  /** Asked again and again, so that they are answered from caches while the graph changes. */
  favourites: { readonly client: Client; readonly query: Query }[] = [];
  live: (Run['favourites'][number] & ReturnType<Site['watch']>)[] = [];
  /** The graphs since the schema or the cluster has changed. */
  history: History;
  readonly outsiders: Outsiders;
  /** The types that had a private `secret` when that property was removed. */
  formerlyPrivate: readonly string[] = [];
  readonly #orders: ListOrders;
  /** What has been done, for people who read a failure. */
  readonly trace: string[] = [];
  readonly saw: (kind: Kind) => void;
  readonly #sawFeature: (feature: string) => void;
  /** For each schema of the run, the features that have not decided an answer yet, with the app that lacks them. */
  readonly #unseen = new Map<App, Map<string, App>>();

  constructor(setup: Setup, app: App, saw: (kind: string) => void) {
    this.site = new Site(setup, app);
    this.graph = new Graph(app);
    this.saw = this.#sawFeature = saw;
    this.history = new History(this.graph, 0);
    this.outsiders = new Outsiders(this.site, saw);
    this.#orders = new ListOrders(this.site);
  }

  get app(): App {
    return this.graph.app;
  }

  readonly operator: Client = () => this.site.operator;

  drawClient(draws: Draws, operatorLikelihood = 0.25): Client {
    if (!this.app.hasRules || draws.chance(operatorLikelihood)) return this.operator;
    if (!this.app.hasAccounts) {
      const handle = draws.pick(handles);
      return () => ({ actor: { handle }, token: `as:${handle}` });
    }
    const wantsEnded = draws.chance(0.08);
    const sessions = this.sessions.filter((each) => this.hasEnded(each) === wantsEnded);
    const session = draws.chance(0.15) ? undefined : draws.among(sessions);
    return session ? this.clientOf(session) : () => ({ ...visitor, refusal: 'FORBIDDEN' });
  }

  clientOf(session: Session): Client {
    return () => {
      const { tag, token } = session;
      if (this.hasEnded(session))
        return { actor: { handle: null }, token, isRefused: true, refusal: 'UNAUTHENTICATED' };
      return { actor: { handle: String(this.graph.entities.get(tag)?.values['handle']), hasSession: true }, token };
    };
  }

  /** Acts as whoever has this handle, and needs no session. Null: as nobody. */
  as(handle: string | null): Who {
    if (!this.app.hasAccounts) return { actor: { handle }, token: `as:${handle ?? 'nobody'}` };
    return handle === null ? visitor : { actor: { handle }, token: `as:${handle};by=${this.site.operator.token}` };
  }

  hasEnded({ isEnded, tag }: Session): boolean {
    return isEnded || !this.graph.entities.has(tag);
  }

  endSessions(tag: string): void {
    for (const session of this.sessions) if (session.tag === tag) session.isEnded = true;
  }

  changes(draws: Draws, actor: Actor): ChangeDraws {
    return new ChangeDraws(draws, actor, this.gone);
  }

  async ask(who: Who, request: Request, asking: Asking = {}): Promise<GraphResult> {
    const { way = 'POST' } = asking;
    const person = this.graph.personOf(who.actor);
    this.saw(way);
    this.saw(
      who.isRefused ? 'an ended session' : who.actor === 'operator' ? 'an operator' : person ? 'a person' : 'a visitor',
    );
    const name =
      who.actor === 'operator' ? who.actor : (who.actor.handle ?? (who.isRefused ? 'ended session' : 'visitor'));
    this.trace.push(`${name}, ${way}: ${request.query} ${JSON.stringify(request.variables ?? {})}`);
    return this.site.ask(who, request, asking);
  }

  /** Sends a query, and compares the answer with that of the model. */
  async read(client: Client, query: Query, asking: Asking = {}): Promise<GraphResult> {
    const result = await this.ask(client(), queryRequest(this.app, query), asking);
    this.compare(result, client(), (view) => view.answer(query));
    return result;
  }

  compare(result: GraphResult, who: Who, expected: (view: View) => unknown): void {
    if (who.isRefused) return this.compareRefusal(result, ['UNAUTHENTICATED']);
    const view = new View(this.graph, who.actor);
    const it = this.site.translated(expected(view));
    const got = { it: sorted(itOf(result)), codes: codesOf(result) };
    const wanted = { it: sorted(it), codes: [...view.codes] };
    if (result.errors) this.trace.push(`  ${JSON.stringify(result.errors[0])}`);
    deepStrictEqual(got, wanted);
  }

  /** Counts the features without which the model would give another answer, each once for a schema. */
  noteFeatures(features: object, answerOf: (graph: Graph) => unknown): void {
    const unseen = this.#unseen.get(this.app) ?? appsWithoutFeatures(this.app);
    this.#unseen.set(this.app, unseen);
    const answer = answerOf(this.graph);
    for (const [feature, app] of unseen) {
      if (!(feature in features) || isDeepStrictEqual(answerOf(this.graph.under(app)), answer)) continue;
      unseen.delete(feature);
      this.#sawFeature(feature);
    }
  }

  noteRead({ actor, isRefused }: Who, query: Query): void {
    if (!isRefused) this.noteFeatures(withoutForReads, (graph) => sorted(new View(graph, actor).answer(query)));
  }

  compareRefusal(result: GraphResult, faults: readonly string[], named: Outcome['named'] = []): void {
    const code = codesOf(result).find((each) => faults.includes(each));
    ok(
      code !== undefined && itOf(result) === null,
      `expected ${faults.join(' or ')}, and got ${JSON.stringify(result)}`,
    );
    this.trace.push(`  ${code}`);
    this.saw(code as Kind);
    const fields = named.filter((fault) => fault.code === code).map(({ field }) => this.site.translate(field));
    // The product may have found another fault with this code first.
    if (fields.length < faults.filter((fault) => fault === code).length) return;
    ok(
      fields.some((field) => field === result.errors?.[0]?.extensions['field']),
      `expected the field ${fields.join(' or ')}, and got ${JSON.stringify(result)}`,
    );
    this.saw(`${code} with a field` as Kind);
  }

  /** Sends a mutation, and takes over the outcome of the model if the product agrees. Returns null if it is refused. */
  async mutate(
    draws: Draws,
    client: Client,
    { after, faults, named }: Outcome,
    mutation: Mutation,
  ): Promise<GraphResult | null> {
    const who = client();
    // Those who delete or rename themselves would send the mutation again as somebody else.
    const staysSame = this.graph.personOf(who.actor)?.tag === after.personOf(who.actor)?.tag;
    const asking = {
      way: this.drawWay(draws, who, ['POST', 'POST', 'the client', staysSame ? 'a lost answer' : 'POST']),
      node: draws.below(3),
      key: newKey(),
    };
    const asked = this.ask(who, mutation.request, asking);
    const result = await (isGradual(after) ? this.outsiders.askDuring(asked) : asked);
    const refusals = who.refusal === undefined ? faults : [who.refusal, ...faults];
    if (refusals.length > 0) {
      this.compareRefusal(result, refusals, named);
      return null;
    }
    ok(!result.errors?.some(({ path = [] }) => path.length < 2) || mutation.result, JSON.stringify(result.errors));
    this.#learnIdsOf(result.data, mutation.created);
    await this.commit(after);
    if (client().isRefused) return result;
    const { result: expected } = mutation;
    if (expected) this.compare(result, client(), expected);
    if (asking.way !== 'POST' || !draws.chance(0.15)) return result;
    this.saw('a retry');
    const repeated = await this.ask(client(), mutation.request, { ...asking, node: asking.node + 1 });
    deepStrictEqual([sorted(repeated.data), codesOf(repeated)], [sorted(result.data), codesOf(result)]);
    return result;
  }

  drawWay(draws: Draws, who: Who, ways: readonly Way[]): Way {
    const way = draws.pick(ways);
    const isEmbedded = draws.chance(0.4) && this.site.setup.host === 'start()';
    return isEmbedded && who.refusal === undefined && who !== visitor ? 'start()' : way;
  }

  /** Takes over a graph that the product should have now. `between`: other graphs that clients may have seen on the way to it. */
  async commit(after: Graph, between: readonly Graph[] = []): Promise<void> {
    this.saw('done');
    const deleted = this.graph.all().filter(({ tag }) => !after.entities.has(tag));
    this.gone = [...this.gone, ...deleted].slice(-20);
    if (isGradual(after) && deleted.length > 0) await this.outsiders.askDuring(this.#untilGone(deleted));
    this.graph = after;
    for (const { values } of after.all()) {
      if (String(values[longText]).length > 8_192) this.saw('a long text');
      if (String(values['code']).includes(' ')) this.saw('a key with a space');
    }
    // Only if it must: this query waits for the database, which hides that it lags.
    const unknown = after.all().filter(({ tag }) => !this.site.ids.has(idOf(tag)));
    for (const type of new Set(unknown.map((entity) => entity.type))) {
      const query = `{ ${uncapitalized(plural(type))}(first: 1000) { nodes { id tag } } }`;
      this.#learnIdsOf((await this.site.ask(this.site.operator, { query })).data);
    }
    await this.#orders.learn(after);
    this.history.add([...between, after], this.site.atLeast);
  }

  /** Takes over the graph of a new cluster or schema. */
  async begin(graph: Graph): Promise<void> {
    await this.site.catchUp();
    this.#orders.forget();
    await this.commit(graph);
    this.history = new History(graph, this.site.atLeast);
  }

  /** Compares the whole graph. */
  async audit(node = 0): Promise<void> {
    const { length } = this.trace;
    for (const { name: type } of this.app.types) {
      const fields = readFieldsOf(this.app, type).map(({ name }) => ({
        field: name,
        select: { properties: [], fields: [] },
      }));
      const select = { properties: drawnPropertiesOf(this.app, type).map(({ name }) => name), fields };
      await this.read(this.operator, { kind: 'list', type, select }, { node });
      this.trace.length = length;
    }
  }

  async sendPictures(): Promise<void> {
    for (const name of pictures) this.site.ids.set(idOf(name), await this.sendPicture(new Blob([pictureFile(name)])));
  }

  sendPicture(file: Blob, options: { readonly private?: boolean } = {}): Promise<string> {
    const client = clientOf({ ...this.site.operator, urls: this.site.urls, atLeast: '0' });
    return client.sendPicture(file, options).finally(() => client.close());
  }

  sendPrivateFile(
    who: Sender,
    file: Buffer<ArrayBuffer>,
    {
      urls = this.site.urls,
      ...label
    }: { readonly name: string; readonly type?: string; readonly urls?: readonly string[] },
  ): Promise<string> {
    const client = clientOf({ ...who, urls, atLeast: '0' });
    return client.sendFile(file, { ...label, private: true }).finally(() => client.close());
  }

  /** Queries hold ids and follow the schema, so they end with the cluster or the schema. */
  forgetQueries(): void {
    for (const watched of this.live.splice(0)) watched.stop();
    this.favourites = [];
    this.outsiders.leave();
  }

  /** A large deletion is answered before its last dependents are gone. */
  async #untilGone(deleted: readonly Entity[]): Promise<void> {
    const query = `{ nodes(ids: ${JSON.stringify(deleted.map(({ tag }) => idOf(tag)))}) { id } }`;
    const areGone = async (): Promise<boolean> =>
      isDeepStrictEqual((await this.site.ask(this.site.operator, { query })).data, { nodes: deleted.map(() => null) });
    await waitFor('the deletion to end', areGone, waitMsMax);
    this.saw('a deletion of several commits');
  }

  #learnIdsOf(value: unknown, created: Mutation['created'] = []): void {
    if (typeof value !== 'object' || value === null) return;
    const learn = (tag: unknown, id: unknown): void => {
      if (typeof tag === 'string' && typeof id === 'string' && !this.site.ids.has(idOf(tag)))
        this.site.ids.set(idOf(tag), id);
    };
    if ('id' in value && 'tag' in value) learn(value.tag, value.id);
    if ('ids' in value && Array.isArray(value.ids)) value.ids.forEach((id, nth) => learn(created[nth], id));
    for (const member of Object.values(value)) this.#learnIdsOf(member, created);
  }
}

export function pictureFile(name: string): string {
  return `GIF89a ${name}`;
}

/** Writes a long run of one character as `‹6000 a›`. */
export function shortened(text: string): string {
  return text.replace(/(.)\1{999,}/g, (run, character: string) => `‹${run.length} ${character}›`);
}

/** Requests give their field this alias. */
export function itOf({ data }: GraphResult): unknown {
  return typeof data === 'object' && data !== null && 'it' in data ? data.it : null;
}

export function codesOf({ errors = [] }: GraphResult): string[] {
  return [...new Set(errors.map(({ extensions }) => extensions.code))];
}

/** The same value, in which lists called `unordered` and the members of objects have one order. */
export function sorted(value: unknown, name = ''): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (!Array.isArray(value))
    return Object.fromEntries(
      Object.entries(value)
        .toSorted(byText)
        .map(([key, member]) => [key, sorted(member, key)]),
    );
  const items = value.map((item) => sorted(item));
  return name === 'unordered' ? items.toSorted(byText) : items;
}

function byText(a: unknown, b: unknown): number {
  return JSON.stringify(a) < JSON.stringify(b) ? -1 : 1;
}
