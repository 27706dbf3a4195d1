/**
 * Goal: members ask, answer, crash and lose their disks in any order. At most one cluster is founded, and a member that
 * was part of it and was wiped never returns as a voter.
 *
 * Method: the real decision function runs for simulated members, driven by a seed, and two checks run after every step.
 * Then all faults stop, and every member must reach a final state. The checks must also detect two versions that are
 * wrong on purpose.
 */
import { describe, expect, it } from 'vitest';
import { seededRandom } from '#consensus/core/testing/network.ts';
import type { LogIndex, NodeId, Term } from '#consensus/core/types.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { readBootstrapResponse, decideBootstrap } from './bootstrap.ts';
import type { BootstrapResponse, BootstrapDecision, BootstrapRound, BootstrapState, Joining } from './bootstrap.ts';

const empty: BootstrapState = { kind: 'empty' };
const prepared = (clusterId: string): BootstrapState => ({ kind: 'prepared', clusterId });
const founded = (clusterId: string): BootstrapState => ({ kind: 'founded', clusterId });
const idsOf = (...names: string[]): NodeId[] => names as NodeId[];
const three = idsOf('n1', 'n2', 'n3');

function decide(
  self: string,
  state: BootstrapState,
  answers: Readonly<Record<string, BootstrapState>>,
): BootstrapDecision {
  const responses = new Map(
    Object.entries(answers).map(([id, reported]) => [id as NodeId, { state: reported, members: three }]),
  );
  return decideBootstrap({ self: self as NodeId, members: three, state, responses, newClusterId: () => 'new' });
}

describe('an empty member', () => {
  it('waits for answers of all other members before it does anything', () => {
    expect(decide('n1', empty, { n2: empty })).toEqual({ kind: 'wait', for: ['n3'] });
    expect(decide('n2', empty, { n1: prepared('c') })).toEqual({ kind: 'wait', for: ['n3'] });
  });

  it('creates the cluster id if all are empty and its node id is the smallest, and otherwise waits for that node', () => {
    expect(decide('n1', empty, { n2: empty, n3: empty })).toEqual({ kind: 'become', state: prepared('new') });
    expect(decide('n2', empty, { n1: empty, n3: empty })).toEqual({ kind: 'wait', for: ['n1'] });
  });

  it('prepares for the same cluster as another member, also if it had created that cluster id itself and lost it', () => {
    expect(decide('n2', empty, { n1: prepared('c'), n3: empty })).toEqual({ kind: 'become', state: prepared('c') });
    expect(decide('n1', empty, { n2: prepared('c'), n3: prepared('c') })).toEqual({
      kind: 'become',
      state: prepared('c'),
    });
  });

  it('is quarantined as soon as one member is founded, even if others do not answer', () => {
    const decision = decide('n1', empty, { n3: founded('c') });
    expect(decision).toEqual({ kind: 'quarantined', clusterId: 'c', founded: ['n3'] });
  });
});

describe('an empty node next to an existing cluster', () => {
  const joining = (term: number, learners: string[], voters = idsOf('n1', 'n2')): Joining => ({
    clusterId: 'c',
    term: term as Term,
    leader: 'n1' as NodeId,
    configuration: { voters, learners: idsOf(...learners) },
    lastIndex: 7 as LogIndex,
  });
  const decideOn = (answers: Readonly<Record<string, Joining | null>>) => {
    const responses = Object.entries(answers).map(([id, said]): [NodeId, BootstrapResponse] => [
      id as NodeId,
      { state: founded('c'), members: three, ...(said === null ? {} : { joining: said }) },
    ]);
    const round = { self: 'n4' as NodeId, members: idsOf('n1', 'n4'), state: empty, newClusterId: () => 'new' };
    return decideBootstrap({ ...round, responses: new Map(responses) });
  };

  it('waits until any leader admits it as a learner', () => {
    expect(decideOn({ n1: null, n7: null })).toEqual({ kind: 'quarantined', clusterId: 'c', founded: ['n1', 'n7'] });
    expect(decideOn({ n1: null, n7: joining(3, ['n4']) })).toEqual({ kind: 'join', joining: joining(3, ['n4']) });
  });

  it('uses the answer of the leader with the latest term', () => {
    expect(decideOn({ n1: joining(4, ['n4']), n2: joining(3, ['n4', 'n5']) })).toEqual({
      kind: 'join',
      joining: joining(4, ['n4']),
    });
  });

  it('does not take part in the bootstrap of a cluster that does not list it', () => {
    const round = { self: 'n4' as NodeId, members: three, state: empty, newClusterId: () => 'new' };
    for (const state of [empty, prepared('c')]) {
      const responses = new Map(three.map((member) => [member, { state, members: three }]));
      expect(decideBootstrap({ ...round, responses })).toEqual({ kind: 'wait', for: three });
    }
  });

  it('is not admitted by a leader that does not send the end of its log', () => {
    const answer = { state: founded('c'), members: three };
    const joined = joining(4, ['n4']);
    expect(readBootstrapResponse({ ...answer, joining: joined })).toEqual({ ...answer, joining: joined });
    expect(readBootstrapResponse({ ...answer, joining: { ...joined, lastIndex: undefined } })).toEqual(answer);
  });

  it('joins only as a learner', () => {
    expect(decideOn({ n1: joining(4, ['n5']) }).kind).toBe('quarantined');
    expect(decideOn({ n1: joining(4, [], idsOf('n1', 'n4')) }).kind).toBe('quarantined');
  });
});

describe('a prepared member', () => {
  it('is founded when all the others are prepared or founded for the same cluster', () => {
    expect(decide('n2', prepared('c'), { n1: prepared('c'), n3: prepared('c') })).toEqual({
      kind: 'become',
      state: founded('c'),
    });
    expect(decide('n2', prepared('c'), { n1: prepared('c'), n3: empty })).toEqual({ kind: 'wait', for: ['n3'] });
    expect(decide('n2', prepared('c'), { n1: prepared('c') })).toEqual({ kind: 'wait', for: ['n3'] });
  });

  it('is founded as soon as another member is, even if others do not answer or were wiped', () => {
    expect(decide('n2', prepared('c'), { n1: founded('c'), n3: empty })).toEqual({
      kind: 'become',
      state: founded('c'),
    });
  });

  it('never changes to another cluster id', () => {
    expect(decide('n2', prepared('c'), { n1: founded('d'), n3: prepared('c') })).toMatchObject({ kind: 'conflict' });
    expect(decide('n2', prepared('c'), { n1: prepared('d'), n3: prepared('c') })).toMatchObject({
      kind: 'conflict',
      with: ['n1'],
    });
  });
});

describe('members', () => {
  it('that were started with different lists of members do not found a cluster', () => {
    const responses = new Map([[three[1] ?? ('' as NodeId), { state: empty, members: idsOf('n2', 'n3') }]]);
    const decision = decideBootstrap({
      self: 'n1' as NodeId,
      members: three,
      state: empty,
      responses,
      newClusterId: () => 'new',
    });
    expect(decision).toMatchObject({ kind: 'conflict', with: ['n2'] });
  });

  it('that are founded have nothing more to do', () => {
    expect(decide('n1', founded('c'), {})).toEqual({ kind: 'done' });
  });

  it('that are the only one found a cluster by themselves', () => {
    const alone = { self: 'n1' as NodeId, members: idsOf('n1'), responses: new Map(), newClusterId: () => 'new' };
    expect(decideBootstrap({ ...alone, state: empty })).toEqual({ kind: 'become', state: prepared('new') });
    expect(decideBootstrap({ ...alone, state: prepared('new') })).toEqual({ kind: 'become', state: founded('new') });
  });
});

interface Member {
  readonly id: NodeId;
  /** The state on its disk, which is also what it answers. */
  state: BootstrapState;
  responses: Map<NodeId, BootstrapResponse>;
  /** It was wiped after it could have voted for another founded member, or acknowledged entries to one. */
  forgotVotes: boolean;
}

type Decide = (round: BootstrapRound) => BootstrapDecision;

class Simulation {
  readonly members: readonly Member[];
  readonly #random: () => number;
  readonly #decide: Decide;
  #clusters = 0;
  wipes = 0;
  crashes = 0;

  constructor(count: number, seed: number, decideOne: Decide) {
    this.#random = seededRandom(seed);
    this.#decide = decideOne;
    this.members = Array.from({ length: count }, (_, position) => ({
      id: `n${position + 1}` as NodeId,
      state: empty,
      responses: new Map(),
      forgotVotes: false,
    }));
  }

  step(): void {
    const member = this.#anyone();
    const drawn = this.#random();
    if (drawn < 0.62) this.ask(member, this.#anyone());
    else if (drawn < 0.94) this.decide(member, this.#random() < 0.1);
    else if (drawn < 0.985 || this.wipes > 0) this.#restart(member);
    else this.#wipe(member);
    this.#check();
  }

  /** Runs rounds in which all members are up and every answer arrives. */
  calmDown(): BootstrapDecision[] {
    let decisions: BootstrapDecision[] = [];
    for (let round = 0; round < 8; round += 1) {
      decisions = this.members.map((member) => {
        member.responses.clear();
        for (const other of this.members) this.ask(member, other);
        return this.decide(member, false);
      });
      this.#check();
    }
    return decisions;
  }

  ask(member: Member, other: Member): void {
    if (member === other) return;
    // Worst case: the answer is as old as possible when it is used.
    member.responses.set(other.id, { state: other.state, members: this.members.map(({ id }) => id) });
  }

  decide(member: Member, crashBeforeDisk: boolean): BootstrapDecision {
    const decision = this.#decide({
      self: member.id,
      members: this.members.map(({ id }) => id),
      state: member.state,
      responses: member.responses,
      newClusterId: () => `c${(this.#clusters += 1)}`,
    });
    if (crashBeforeDisk) this.#restart(member);
    else if (decision.kind === 'become') member.state = decision.state;
    member.responses = new Map();
    return decision;
  }

  #restart(member: Member): void {
    this.crashes += 1;
    member.responses = new Map();
  }

  #wipe(member: Member): void {
    this.wipes += 1;
    const couldHaveVoted = member.state.kind === 'founded' && this.#founded().length > 1;
    member.forgotVotes ||= couldHaveVoted;
    member.state = empty;
    this.#restart(member);
  }

  #check(): void {
    const clusters = new Set(this.#founded().map(({ state }) => (state.kind === 'empty' ? '' : state.clusterId)));
    if (clusters.size > 1) throw new Error(`two clusters were founded: ${[...clusters].join(', ')}`);
    const zombie = this.members.find(({ forgotVotes, state }) => forgotVotes && state.kind === 'founded');
    if (zombie !== undefined) throw new Error(`${zombie.id} lost its votes and is a voter again`);
  }

  #founded(): readonly Member[] {
    return this.members.filter(({ state }) => state.kind === 'founded');
  }

  #anyone(): Member {
    const member = this.members[Math.floor(this.#random() * this.members.length)];
    if (member === undefined) throw new Error('there are no members');
    return member;
  }
}

const seeds = Array.from({ length: 3_000 }, (_, seed) => seed);

function simulate(
  seed: number,
  decideOne: Decide,
): { readonly simulation: Simulation; readonly ends: BootstrapDecision[] } {
  const simulation = new Simulation(2 + (seed % 4), seed, decideOne);
  try {
    for (let step = 0; step < 150; step += 1) simulation.step();
    return { simulation, ends: simulation.calmDown() };
  } catch (error) {
    throw new Error(`seed ${seed}`, { cause: error });
  }
}

describe('a bootstrap, with crashes at every step and a wiped member', () => {
  it('creates at most one cluster, and every member that kept its disk is part of it', () => {
    const seen = { crashes: 0, wipes: 0, quarantined: 0, cameBack: 0, conflicts: 0, founded: 0 };
    for (let seed = 0; seed < scaled(seeds.length); seed++) {
      const { simulation, ends } = simulate(seed, decideBootstrap);
      const kinds = new Set(ends.map(({ kind }) => kind));
      // Only a wiped member may stay outside, and it must report why.
      expect(kinds.has('wait') || kinds.has('become'), `seed ${seed}: ${JSON.stringify(ends)}`).toBe(false);
      if (simulation.wipes === 0) expect([...kinds], `seed ${seed}`).toEqual(['done']);
      seen.crashes += simulation.crashes;
      seen.wipes += simulation.wipes;
      seen.founded += kinds.has('done') ? 1 : 0;
      seen.conflicts += kinds.has('conflict') ? 1 : 0;
      seen.quarantined += kinds.has('quarantined') ? 1 : 0;
      seen.cameBack += simulation.wipes > 0 && kinds.size === 1 && kinds.has('done') ? 1 : 0;
    }
    if (!isFullLength) return;
    // Every kind of event must have occurred, or the test would prove nothing.
    for (const [what, count] of Object.entries(seen)) expect(count, what).toBeGreaterThan(0);
    expect(seen.conflicts).toBeLessThan(seen.wipes / 10);
  });

  const letsWipedMembersBack: Decide = (round) => {
    const responses = new Map(
      [...round.responses].map(([id, answer]) => [id, { ...answer, state: asPrepared(answer.state) }]),
    );
    return decideBootstrap(round.state.kind === 'empty' ? { ...round, responses } : round);
  };
  const asPrepared = (state: BootstrapState): BootstrapState =>
    state.kind === 'empty' ? state : prepared(state.clusterId);

  const everyoneBootstrapsAlone: Decide = (round) => decideBootstrap({ ...round, members: [round.self] });

  it.each([
    ['lets a wiped member back in', letsWipedMembersBack],
    ['lets every node found a cluster alone', everyoneBootstrapsAlone],
  ])('detects a version that %s', (_what, wrong) => {
    const caught = seeds.some((seed) => {
      try {
        simulate(seed, wrong);
        return false;
      } catch {
        return true;
      }
    });
    expect(caught).toBe(true);
  });
});
