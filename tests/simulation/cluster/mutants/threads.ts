import { type Mutant, mutant } from '#tests/simulation/mutant.ts';

const feed = 'server/cluster/read-view/read-view-feed.ts';

/** Bugs in read views that follow their member from another thread. */
export const threadMutants: readonly Mutant[] = [
  mutant({
    name: 'thread does not see what another thread of its node has answered with',
    checker: 'reads are of one moment',
    source: 'the first version of the gateway threads (77 of 2,400 reads lacked the own write of their client)',
    file: 'server/cluster/read-view/read-session.ts',
    find: 'latest = Math.max(latest, all[slot] ?? 0);',
    replace: 'latest = Math.max(latest, all[this.#answeredBy.slot] ?? 0);',
  }),
  mutant({
    name: 'thread that comes back after its log was compacted keeps its old values',
    checker: 'assertion',
    source: 'Chandra et al., Paxos made live, PODC 2007, 5.5 (a log that no longer reaches back)',
    file: feed,
    find: 'readView.onRestart({ index: this.#sent, term, configuration });',
    replace: '',
  }),
];
