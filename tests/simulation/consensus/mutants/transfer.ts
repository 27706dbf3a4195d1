import { mutant } from '#tests/simulation/mutant.ts';
import type { Mutant } from '#tests/simulation/mutant.ts';

/** Bugs in leadership transfers. */
export const transferMutants: readonly Mutant[] = [
  mutant({
    name: 'transfer without stopping proposals',
    checker: 'a hand-over takes nothing',
    source: 'thesis 3.10, step 1',
    file: 'consensus/core/raft.ts',
    find: "if (raft.isTransferring) return 'transferring';",
    replace: '',
  }),
];
