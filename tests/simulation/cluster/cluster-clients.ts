import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Command, Operation } from '#server/graph/evaluation/command.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { Consistency } from '#server/cluster/node-service.ts';
import type { Random } from '../random.ts';
import { ClusterCalls } from './cluster-calls.ts';
import { ClusterHistory, friendshipOf } from './cluster-history.ts';
import type { ClientEndpoint, ClusterWorld } from './cluster-world.ts';
import type { ObservedMutation, ObservedRead } from './checkers/cluster-observation.ts';

type Answer = ObservedMutation['answer'];
type Committed = Extract<Answer, { readonly kind: 'done' | 'refused' }>;

const friend = 'friend';
/** Number of copies of one command, including those sent at once. */
const copiesMax = 6;
/** From so short that one removal empties the known part of a list, to longer than most lists. */
const listLengths = [1, 1, 2, 4, 8, 30] as const;
const crowdShare = 0.3;
const crowdMax = 4;
const crowdMsMax = 40;
/** Each so many reads, one also asks for a list that only the database can answer. */
const looksPerSortedList = 3;
/** Each change of a name may change this list. */
const lastByName: IndexedQuery = {
  kind: 'indexed',
  type: 'User',
  within: null,
  where: [],
  order: { property: 'name', isDescending: true },
  after: null,
  length: 4,
};
/** Number of recent friendship changes that may be undone. */
const lastFriendshipsMax = 4;
/** An arbitrary fixed date. Clients' clocks are correct; those of nodes may be wrong. */
const firstDayMs = Date.UTC(2026, 0, 1);

/** A change that adds or removes a friendship. */
interface Friendship {
  readonly from: EntityId;
  readonly to: EntityId;
  readonly isEnd: boolean;
}

/**
 * Clients that change and read the graph through any node, send copies of commands, and retry until they get an answer.
 */
export class ClusterClients {
  /** Number of commands, without copies. */
  mutations = 0;
  readonly #world: ClusterWorld;
  readonly #random: Random;
  readonly #calls: ClusterCalls;
  readonly #history = new ClusterHistory();
  /** People who are never deleted. */
  readonly #people: EntityId[] = [];
  readonly #guests: EntityId[] = [];
  /** Entities that are in the log, or may be. The oldest is removed first. */
  readonly #repeatable: { readonly command: Command; readonly key: string }[] = [];
  /** Recent changes of friendships. The oldest is removed first. */
  readonly #lastFriendships: Friendship[] = [];
  /** If keys are forgotten within seconds, a late copy may take effect again. Then the history is not checked. */
  readonly #keepsHistory: boolean;
  #busy = 0;
  #isOver = false;
  #looks = 0;
  #names = 0;

  constructor(world: ClusterWorld, random: Random) {
    this.#world = world;
    this.#random = random;
    this.#calls = new ClusterCalls(world, random.fork());
    this.#keepsHistory = world.profile.idempotencyKeyHours >= 1;
  }

  begin(): void {
    for (let nth = 0; nth < this.#world.profile.clients; nth++) this.#start();
  }

  /** Stops new operations. `isQuiet` tells when those under way have ended. */
  end(): void {
    this.#isOver = true;
  }

  get isQuiet(): boolean {
    return this.#busy === 0;
  }

  /** Throws Violation. */
  checkHistory(): void {
    if (this.#keepsHistory) this.#history.check();
  }

  #start(): void {
    this.#busy += 1;
    this.#live().then(
      () => (this.#busy -= 1),
      (error: unknown) => {
        // An unexpected error ends the run, but from an event of the simulation.
        this.#world.plan(1, { node: null, label: 'a client fails' }, () => {
          throw error instanceof Error ? error : new Error(String(error));
        });
      },
    );
  }

  async #live(): Promise<void> {
    const { people, readShare, repeatShare, thinkMs } = this.#world.profile;
    let session = 0 as LogIndex;
    while (!this.#isOver) {
      await this.#calls.pause(2 * thinkMs * this.#random.next());
      if (this.#people.length < people) await this.#create(this.#people);
      else if (this.#repeatable.length > 0 && this.#random.chance(repeatShare)) await this.#repeat();
      else if (this.#random.chance(readShare)) await this.#lookAround(session);
      else session = Math.max(session, await this.#change()) as LogIndex;
    }
  }

  /** The index of its commit, or 0 if it is unknown. */
  #change(): Promise<number> {
    const drawn = this.#random.next();
    if (drawn < 0.1) return this.#create(this.#guests);
    if (drawn < 0.2) return this.#delete();
    if (drawn < 0.25) return this.#postAndLike();
    if (drawn < 0.25 + this.#world.profile.hubShare) return this.#createHub();
    if (drawn < 0.5) return this.#rename();
    return this.#befriend();
  }

  /** The checkers compare the answer with the first one. */
  async #repeat(): Promise<void> {
    const { command, key } = this.#random.pick(this.#repeatable);
    if (this.#asksForStatus()) return this.#askForStatus(key);
    const { kind } = await this.#calls.mutate(this.#node(), command, key);
    if (kind === 'done' || kind === 'refused') this.#world.count('repeated');
  }

  async #create(into: EntityId[]): Promise<number> {
    this.#names += 1;
    // Sometimes uses an existing handle, which must be refused.
    const handle = `h${this.#random.chance(0.2) ? this.#random.between(1, this.#names) : this.#names}`;
    const invoke = this.#world.nowUs;
    const answer = await this.#send([{ kind: 'create-entity', type: 'User', properties: { handle, name: handle } }]);
    const id = answer?.kind === 'done' ? (answer.results[0]?.id ?? null) : null;
    if (id === null || answer === null) return answer?.index ?? 0;
    if (!into.includes(id)) into.push(id);
    const input = { kind: 'write', value: handle, ifVersion: null } as const;
    const output = { kind: 'written', version: answer.index ?? 0 } as const;
    if (into === this.#people) this.#history.names.push({ user: id, input, output, invoke, return: this.#world.nowUs });
    return answer.index ?? 0;
  }

  async #rename(): Promise<number> {
    const user = this.#random.pick(this.#people);
    const seen = this.#history.names.findLast((each) => each.user === user && each.output?.kind === 'value')?.output;
    const ifVersion = this.#random.chance(0.4) && seen?.kind === 'value' ? (seen.version as LogIndex) : null;
    this.#names += 1;
    const name = `name ${this.#names}`;
    const input = { kind: 'write', value: name, ifVersion } as const;
    const operation: Operation = {
      kind: 'update-entity',
      id: user,
      expectedType: null,
      properties: { name },
      ifVersion,
    };
    const invoke = this.#world.nowUs;
    const answer = await this.#send([operation], () => {
      this.#history.names.push({ user, input, output: null, invoke, return: Infinity });
    });
    if (answer === null) return 0;
    const output =
      answer.kind === 'done' ? ({ kind: 'written', version: answer.index } as const) : ({ kind: 'conflict' } as const);
    this.#history.names.push({ user, input, output, invoke, return: this.#world.nowUs });
    return answer.index ?? 0;
  }

  async #befriend(): Promise<number> {
    const chosen = this.#undone() ?? this.#someFriendship();
    if (chosen === null) return 0;
    const { from, to, isEnd } = chosen;
    this.#lastFriendships.push(chosen);
    if (this.#lastFriendships.length > lastFriendshipsMax) this.#lastFriendships.shift();
    const edge = { from, type: friend, to };
    const operation: Operation = isEnd
      ? { kind: 'remove-association', ...edge }
      : { kind: 'add-association', ...edge, time: null, properties: {}, ifPresent: 'keep' };
    const input = isEnd ? ({ kind: 'remove' } as const) : ({ kind: 'add', properties: '', ifPresent: 'keep' } as const);
    const isKept = this.#people.includes(from) && this.#people.includes(to);
    const friendship = friendshipOf(from, to);
    const invoke = this.#world.nowUs;
    const answer = await this.#send([operation], () => {
      if (isKept) this.#history.friendships.push({ friendship, input, output: null, invoke, return: Infinity });
    });
    if (answer?.kind === 'done' && isKept) {
      const output = { kind: 'done', changed: answer.results[0]?.changed ?? false } as const;
      this.#history.friendships.push({ friendship, input, output, invoke, return: this.#world.nowUs });
    }
    return answer?.index ?? 0;
  }

  #someFriendship(): Friendship | null {
    const [from, to] = this.#random.shuffled([...this.#people, ...this.#guests]);
    if (from === undefined || to === undefined) return null;
    return { from, to, isEnd: this.#random.chance(0.4) };
  }

  /** Undoes a recent change. */
  #undone(): Friendship | null {
    const { secondThoughtsShare } = this.#world.profile;
    if (this.#lastFriendships.length === 0 || secondThoughtsShare === 0) return null;
    if (!this.#random.chance(secondThoughtsShare)) return null;
    const last = this.#random.pick(this.#lastFriendships);
    return { ...last, isEnd: !last.isEnd };
  }

  async #delete(): Promise<number> {
    const [id] = this.#guests.splice(this.#random.below(this.#guests.length), 1);
    if (id === undefined) return this.#create(this.#guests);
    const answer = await this.#send([{ kind: 'delete-entity', id, expectedType: null, ifVersion: null }]);
    return answer?.index ?? 0;
  }

  /** Several operations that take effect together or not at all. */
  async #postAndLike(): Promise<number> {
    const [author, reader] = this.#random.shuffled([...this.#people, ...this.#guests]);
    if (author === undefined || reader === undefined) return 0;
    const answer = await this.#send([
      { kind: 'create-entity', type: 'Status', properties: { text: 'hello' } },
      edgeTo(author, 'posted', 0),
      edgeTo(reader, 'likes', 0),
    ]);
    return answer?.index ?? 0;
  }

  /** Creates a person with more statuses than one commit can delete. That person is deleted later. */
  async #createHub(): Promise<number> {
    const author = await this.#send([
      { kind: 'create-entity', type: 'User', properties: { handle: `hub${(this.#names += 1)}`, name: 'hub' } },
    ]);
    const id = author?.kind === 'done' ? (author.results[0]?.id ?? null) : null;
    if (id === null) return author?.index ?? 0;
    const posts = Array.from({ length: this.#world.profile.hubEdges }, (_, nth): readonly Operation[] => [
      { kind: 'create-entity', type: 'Status', properties: { text: '.' } },
      edgeTo(id, 'posted', 2 * nth),
    ]);
    const answer = await this.#send(posts.flat());
    if (answer?.kind === 'done') this.#world.count('hubs');
    this.#guests.push(id);
    return answer?.index ?? author?.index ?? 0;
  }

  /** Null if no copy got an answer. `onUnknown`: the command may still take effect. Otherwise it did not. */
  async #send(operations: readonly Operation[], onUnknown: () => void = () => undefined): Promise<Committed | null> {
    this.mutations += 1;
    const command: Command = { operations };
    const key = this.#key();
    let mayHappen = false;
    for (let copies = 0; copies < copiesMax;) {
      const together = this.#random.chance(0.2) ? 2 : 1;
      copies += together;
      const sent = Array.from({ length: together }, () => this.#calls.mutate(this.#node(), command, key));
      const answers = await Promise.all(sent);
      const committed = answers.find((answer) => answer.kind === 'done' || answer.kind === 'refused');
      if (committed !== undefined) {
        if (committed.index !== null) this.#mayRepeat(command, key);
        this.#world.count(committed.kind);
        if (mayHappen) this.#world.count('unknown resolved');
        return committed;
      }
      if (answers.some(({ kind }) => kind === 'unknown')) mayHappen = true;
      if (mayHappen && this.#asksForStatus()) await this.#askForStatus(key);
      await this.#calls.pause(this.#random.between(1, 200));
    }
    this.#world.count(mayHappen ? 'unknown' : 'rejected');
    if (mayHappen) {
      onUnknown();
      this.#mayRepeat(command, key);
    }
    return null;
  }

  #asksForStatus(): boolean {
    const { statusShare } = this.#world.profile;
    return this.#keepsHistory && statusShare > 0 && this.#random.chance(statusShare);
  }

  /** The answer is recorded for the checkers. The command is sent again in any case. */
  async #askForStatus(key: string): Promise<void> {
    const status = await this.#calls.status(this.#node(), key);
    if (status !== null) this.#world.count(`status ${status}`);
  }

  /** Not used if keys are forgotten within seconds, because a repetition is a new mutation then. */
  #mayRepeat(command: Command, key: string): void {
    if (!this.#keepsHistory) return;
    this.#repeatable.push({ command, key });
    if (this.#repeatable.length > this.#world.profile.repeatableMax) this.#repeatable.shift();
  }

  /** Usually one query. Sometimes several overlapping ones to one node, like a page in a browser. */
  async #lookAround(atLeast: LogIndex): Promise<void> {
    const node = this.#node();
    if (!this.#random.chance(crowdShare)) return this.#look(node, atLeast);
    this.#world.count('crowds');
    const looks = Array.from({ length: this.#random.between(2, crowdMax) }, async () => {
      await this.#calls.pause(this.#random.below(crowdMsMax));
      await this.#look(node, atLeast);
    });
    await Promise.all(looks);
  }

  async #look(node: ClientEndpoint, atLeast: LogIndex): Promise<void> {
    const consistency = this.#random.pick<Consistency>(['LOCAL', 'SESSION', 'SESSION', 'LINEARIZABLE', 'LINEARIZABLE']);
    const [one, other] = this.#random.shuffled([...this.#people, ...this.#guests]);
    if (one === undefined || other === undefined) return;
    const all: readonly CacheKey[] = [
      { kind: 'entity', id: one },
      { kind: 'count', from: one, type: friend },
      { kind: 'list', from: one, type: friend, length: this.#random.pick(listLengths) },
      { kind: 'association', from: one, type: friend, to: other },
      { kind: 'association', from: other, type: friend, to: one },
      {
        kind: 'list',
        from: other,
        type: this.#random.pick(['likes', 'posted', friend]),
        length: this.#random.pick(listLengths),
      },
      { kind: 'unique', type: 'User', key: `h${this.#random.between(1, this.#names)}` },
    ];
    // A read of one value is answered in the tick that finds it. Reads of many values take several ticks, in which the
    // log may advance.
    const keys = all.slice(0, this.#random.pick([1, all.length, all.length]));
    const invoke = this.#world.nowUs;
    this.#looks += 1;
    const query = this.#looks % looksPerSortedList === 0 ? lastByName : null;
    const answer = await this.#calls.read(node, { keys, query, consistency, atLeast });
    if (answer === null) return;
    this.#world.count(`${consistency} reads`);
    if (consistency === 'LINEARIZABLE') this.#record(answer.values, { one, other, invoke });
  }

  #record(
    values: ObservedRead['values'],
    read: { readonly one: EntityId; readonly other: EntityId; readonly invoke: number },
  ): void {
    const { one, other, invoke } = read;
    // Cached values come before fetched ones, and a sorted list adds the entities of others.
    const entity = values.find(({ key }) => key.kind === 'entity' && key.id === one)?.value;
    const edge = values.find(({ key }) => key.kind === 'association' && key.from === one)?.value;
    const input = { kind: 'read' } as const;
    const end = this.#world.nowUs;
    if (entity?.kind === 'entity' && entity.entity !== null && this.#people.includes(one)) {
      const { properties, version } = entity.entity;
      const name = properties['name'];
      if (typeof name !== 'string') throw new Error(`a user without a name: ${JSON.stringify(entity)}`);
      const output = { kind: 'value', value: name, version } as const;
      this.#history.names.push({ user: one, input, output, invoke, return: end });
    }
    if (edge?.kind !== 'association' || !this.#people.includes(one) || !this.#people.includes(other)) return;
    const output = { kind: 'edge', properties: edge.association === null ? null : '' } as const;
    this.#history.friendships.push({ friendship: friendshipOf(one, other), input, output, invoke, return: end });
  }

  #node(): ClientEndpoint {
    return this.#random.pick(this.#world.endpoints);
  }

  /** A UUIDv7, whose age is known from its time, or another text, which only the table of keys can recognise. */
  #key(): string {
    const hex = (digits: number): string =>
      Array.from({ length: digits }, () => this.#random.below(16).toString(16)).join('');
    if (!this.#keepsHistory || this.#random.chance(0.3)) return `key ${hex(12)}`;
    const nowMs = firstDayMs + Math.floor(this.#world.nowUs / 1000);
    const time = (nowMs + this.#world.profile.clientsAheadMs).toString(16).padStart(12, '0');
    return `${time.slice(0, 8)}-${time.slice(8)}-7${hex(3)}-8${hex(3)}-${hex(12)}`;
  }
}

function edgeTo(from: EntityId, type: string, created: number): Operation {
  return { kind: 'add-association', from, type, to: { created }, time: null, properties: {}, ifPresent: 'keep' };
}
