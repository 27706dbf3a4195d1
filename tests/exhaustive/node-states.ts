import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { AssertionFailed } from '#consensus/core/assert.ts';
import { Raft } from '#consensus/core/raft.ts';
import type { Entry, HardState, LogIndex, Message, NodeId, Outbox, Persist, Term } from '#consensus/core/types.ts';
import type { Bounds } from './bounds.ts';
import { copyOf, stateOf, textOfCore, textOfEntry } from './core-image.ts';
import { Interned } from './interned.ts';

export const names: readonly NodeId[] = ['n1', 'n2', 'n3'] as NodeId[];

export const electionTimeoutTicks = 2;

/**
 * The events that can happen to one node. `argument` is the number of the message, the client's entry, or the number of
 * writes that a crash leaves complete.
 */
export const inputKinds = ['deliver', 'wait', 'propose', 'written', 'crash'] as const;
export interface Input {
  readonly kind: (typeof inputKinds)[number];
  readonly argument: number;
}

/** A write under way, and the messages that may be sent after it. */
interface PendingWrite {
  readonly persist: Persist;
  readonly messages: readonly number[];
}

interface Disk {
  readonly hardState: HardState;
  readonly entries: readonly Entry[];
}

/** One node with its disk. Immutable: each event creates a new state. */
export interface NodeState {
  readonly number: number;
  readonly node: number;
  readonly core: Raft;
  readonly disk: Disk;
  readonly pending: readonly PendingWrite[];
  readonly term: number;
  readonly isLeader: boolean;
  readonly commit: number;
  /** Numbers of the entries, the first at position 0, and the number of the whole list. */
  readonly log: readonly number[];
  readonly logNumber: number;
  readonly diskLog: readonly number[];
  readonly diskLogNumber: number;
  /** Known results of events in this state. */
  readonly outcomes: Map<number, Outcome>;
}

/** The effect of an event on a node and on the network. */
export interface Outcome {
  readonly kind: 'changed' | 'out-of-bounds' | 'broken';
  readonly next: NodeState;
  /** Numbers of messages, ascending. */
  readonly sent: readonly number[];
  /** Real votes that were sent, as `term * 4 + candidate`. */
  readonly votes: readonly number[];
  readonly applied: readonly number[];
  /** The message of a failed assertion in the core. */
  readonly what: string;
}

const none: readonly never[] = [];

/**
 * Stores every state that a single node was ever in, and the result of each event in it. The core is a function of its
 * state and its input, so a repeated call need not be made again. A state of the cluster is then three numbers and the
 * messages in the network.
 */
export class NodeStates {
  readonly messages: Message[] = [];
  readonly entries = new Interned();
  readonly logs = new Interned();
  /** States by number. */
  readonly all: NodeState[] = [];
  /** Number of calls of the core. */
  calls = 0;
  readonly #bounds: Bounds;
  readonly #messageNumbers = new Interned();
  readonly #byDigest = new Map<string, NodeState>();

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
  }

  /** A node with an empty disk. */
  root(node: number): NodeState {
    const disk: Disk = { hardState: { term: 0 as Term, votedFor: null }, entries: [] };
    const made = this.#state({ node, core: this.#start(node, disk), disk, pending: [] });
    return this.#of(made);
  }

  /** The result of the event, or null if it cannot happen to this node now. */
  outcome(state: NodeState, input: Input): Outcome | null {
    const key = inputKinds.indexOf(input.kind) + inputKinds.length * input.argument;
    const known = state.outcomes.get(key);
    if (known !== undefined) return known;
    if (!isPossible(state, input)) return null;
    const outcome = this.happen(state, input);
    state.outcomes.set(key, outcome);
    return outcome;
  }

  /** Computes the result without looking it up. */
  happen(state: NodeState, input: Input): Outcome {
    const cycle = new Cycle(this, state);
    try {
      this.#execute(cycle, input);
    } catch (error) {
      if (!(error instanceof AssertionFailed)) throw error;
      return { kind: 'broken', next: state, sent: none, votes: none, applied: none, what: error.message };
    }
    const next = this.#of(this.#state(cycle));
    const isOutside = next.term > this.#bounds.terms || cycle.isBeyond(this.#bounds.terms);
    const sent = [...cycle.sent].sort((a, b) => a - b);
    const { votes, applied } = cycle;
    return { kind: isOutside ? 'out-of-bounds' : 'changed', next, sent, votes, applied, what: '' };
  }

  numberOf(message: Message): number {
    const number = this.#messageNumbers.numberOf(textOfMessage(message));
    this.messages[number] ??= message;
    return number;
  }

  /** The complete state as text. Two states of a node are the same if and only if their texts are equal. */
  textOf({ node, core, disk, pending }: Omit<NodeState, 'number'>): string {
    const { acknowledgedSequence } = stateOf(core).durability;
    const diskText = `${disk.hardState.term} ${disk.hardState.votedFor} ${disk.entries.map(textOfEntry).join()}`;
    const pendingText = pending.map(({ persist, messages }) => {
      const { sequence, hardState, truncateFrom, entries } = persist;
      const writes = `${hardState?.term} ${hardState?.votedFor} ${truncateFrom} ${entries.map(textOfEntry).join()}`;
      const sends = messages.map((number) => this.#messageNumbers.textOf(number)).sort();
      return `${sequence - acknowledgedSequence} ${writes} ${sends.join()}`;
    });
    return `${node}|${textOfCore(core)}|${diskText}|${pendingText.join('|')}`;
  }

  #execute(cycle: Cycle, input: Input): void {
    this.calls++;
    switch (input.kind) {
      case 'deliver': {
        const message = this.messages[input.argument];
        assert(message !== undefined, `message ${input.argument} is known`);
        cycle.core.step(message);
        cycle.end();
        break;
      }
      case 'wait':
        wait(cycle);
        break;
      case 'propose': {
        const answer = cycle.core.propose({ kind: 'command', data: Uint8Array.of(input.argument) });
        assert('index' in answer, 'a leader accepts proposals');
        cycle.end();
        break;
      }
      case 'written':
        cycle.finishWrite();
        break;
      case 'crash':
        for (let done = 0; done < input.argument; done++) cycle.writeWithoutAnswer();
        cycle.pending = [];
        cycle.core = this.#start(cycle.node, cycle.disk);
        cycle.end();
        break;
      default:
        input.kind satisfies never;
    }
  }

  #start(node: number, { hardState, entries }: Disk): Raft {
    const id = names[node];
    assert(id !== undefined, `unknown node ${node}`);
    return new Raft({
      id,
      hardState,
      mark: { index: 0 as LogIndex, term: 0 as Term, configuration: { voters: names, learners: [] } },
      entries,
      electionTimeoutTicks,
      heartbeatTicks: 1,
      // A constant: every node campaigns one tick after its timeout. The order of the actions decides which is first.
      random: () => 0.5,
      inflightMessagesMax: 2,
      inflightBytesMax: 1 << 20,
      // One entry per message, which allows more orders of delivery.
      entriesBytesPerMessageMax: 1,
      uncommittedBytesMax: 1 << 20,
      preVote: !this.#bounds.plain,
      checkQuorum: !this.#bounds.plain,
    });
  }

  #state({
    node,
    core,
    disk,
    pending,
  }: Pick<NodeState, 'node' | 'core' | 'disk' | 'pending'>): Omit<NodeState, 'number'> {
    const { term, isLeader, commitIndex: commit, log: raftLog } = stateOf(core);
    const log = core.entries(raftLog.firstIndex, Infinity).map((entry) => this.#entryNumber(entry));
    const diskLog = disk.entries.map((entry) => this.#entryNumber(entry));
    const logNumber = this.logs.numberOf(log.join());
    const diskLogNumber = this.logs.numberOf(diskLog.join());
    const outcomes = new Map<number, Outcome>();
    return { node, core, disk, pending, term, isLeader, commit, log, logNumber, diskLog, diskLogNumber, outcomes };
  }

  #entryNumber(entry: Entry): number {
    return this.entries.numberOf(textOfEntry(entry));
  }

  #of(made: Omit<NodeState, 'number'>): NodeState {
    const digest = hash('sha1', this.textOf(made), 'base64');
    let state = this.#byDigest.get(digest);
    if (state === undefined) {
      state = { ...made, number: this.all.length };
      this.#byDigest.set(digest, state);
      this.all.push(state);
    }
    return state;
  }
}

function isPossible(state: NodeState, input: Input): boolean {
  if (input.kind === 'propose') return state.isLeader && !stateOf(state.core).isTransferring;
  if (input.kind === 'written') return state.pending.length > 0;
  return input.kind !== 'crash' || input.argument <= state.pending.length;
}

/**
 * Advances time to the next tick that has an effect. On a leader this is every tick. On another node, first the time
 * since its leader exceeds the timeout, and later it campaigns. Other ticks change nothing observable.
 */
function wait(cycle: Cycle): void {
  const state = stateOf(cycle.core);
  const hasLeader = (): boolean =>
    state.leader !== null && state.nowTick - state.leaderContactTick < electionTimeoutTicks;
  if (state.isLeader) {
    cycle.core.tick();
    cycle.end();
    return;
  }
  const hadLeader = hasLeader();
  for (let ticks = 0; ticks < 3 * electionTimeoutTicks; ticks++) {
    const isDue = state.nowTick + 1 >= state.campaignAtTick;
    cycle.core.tick();
    cycle.end();
    if (isDue || hasLeader() !== hadLeader) return;
  }
  assert.fail('a node that waits campaigns');
}

/** Applies one event to one node, and carries out its outbox in the order that `consensus/README.md` describes. */
class Cycle {
  readonly node: number;
  core: Raft;
  disk: Disk;
  pending: readonly PendingWrite[];
  readonly sent = new Set<number>();
  readonly votes: number[] = [];
  readonly applied: number[] = [];
  readonly #states: NodeStates;

  constructor(states: NodeStates, from: NodeState) {
    this.#states = states;
    this.node = from.node;
    this.core = copyOf(from.core);
    this.disk = from.disk;
    this.pending = from.pending;
  }

  /** Carries out the outbox. Messages that wait for the disk stay with their write. */
  end(): void {
    const outbox = this.core.takeOutbox();
    this.#send(outbox.sendNow.map((message) => this.#states.numberOf(message)));
    for (const entry of outbox.apply) this.applied.push(this.#states.entries.numberOf(textOfEntry(entry)));
    this.#hold(outbox);
  }

  /** Finishes the oldest write, sends its messages, and informs the core. */
  finishWrite(): void {
    const done = this.writeWithoutAnswer();
    this.#send(done.messages);
    this.core.persisted(done.persist.sequence);
    this.end();
  }

  /** Finishes the oldest write without informing the node. */
  writeWithoutAnswer(): PendingWrite {
    const [done, ...rest] = this.pending;
    assert(done !== undefined, 'a write is under way');
    this.pending = rest;
    this.disk = written(this.disk, done.persist);
    return done;
  }

  /** Whether the node sent a message of a term beyond the bounds. */
  isBeyond(terms: number): boolean {
    for (const number of this.sent) if ((this.#states.messages[number]?.term ?? 0) > terms) return true;
    return this.pending.some(({ messages }) =>
      messages.some((number) => (this.#states.messages[number]?.term ?? 0) > terms),
    );
  }

  #hold({ persist, sendAfterPersist }: Outbox): void {
    const messages = sendAfterPersist.map((message) => this.#states.numberOf(message));
    const newest = this.pending.at(-1);
    if (persist !== null) this.pending = [...this.pending, { persist, messages }];
    else if (newest === undefined) this.#send(messages);
    // These messages wait for all writes under way.
    else if (messages.length > 0)
      this.pending = [...this.pending.slice(0, -1), { ...newest, messages: [...newest.messages, ...messages] }];
  }

  #send(numbers: readonly number[]): void {
    for (const number of numbers) {
      this.sent.add(number);
      const message = this.#states.messages[number];
      if (message?.kind === 'vote-response' && message.granted)
        this.votes.push(message.term * 4 + names.indexOf(message.to) + 1);
    }
  }
}

function written(disk: Disk, persist: Persist): Disk {
  assert(
    persist.reset === null && persist.compactTo === null && persist.lost === undefined,
    'nothing is compacted here',
  );
  const kept = persist.truncateFrom === null ? disk.entries : disk.entries.slice(0, persist.truncateFrom - 1);
  const [first] = persist.entries;
  assert(first === undefined || first.index === kept.length + 1, 'a write left a gap in the log');
  return { hardState: persist.hardState ?? disk.hardState, entries: [...kept, ...persist.entries] };
}

function textOfMessage(message: Message): string {
  return JSON.stringify(message, (key, value: unknown) =>
    key === 'entries' && Array.isArray(value) ? (value as readonly Entry[]).map(textOfEntry) : value,
  );
}
