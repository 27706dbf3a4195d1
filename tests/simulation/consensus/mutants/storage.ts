import { mutant, type Mutant } from '#tests/simulation/mutant.ts';

const file = 'consensus/storage/file-log.ts';
const checker = 'a restart remembers';

/** Bugs in what a node writes to disk, and in what it assumes to be there. */
export const storageMutants: readonly Mutant[] = [
  mutant({
    name: 'fsync skipped',
    checker,
    source: 'https://github.com/etcd-io/etcd/issues/14143',
    file,
    find: 'disk.sync(name, (syncError) => {',
    replace: '((_name, then) => then(null))(name, (syncError) => {',
  }),
  mutant({
    name: 'fsync tried again after an error',
    checker,
    source: 'fsyncgate, 2018; https://github.com/rostamlabs/rostam/issues/94',
    file,
    find: 'if (syncError !== null) return this.#onWriteFailed(syncError, batch, next);',
    replace:
      'if (syncError !== null) return disk.sync(name, () => { this.#durable = position; for (const record of records) this.#note(record); next(); });',
  }),
  mutant({
    name: 'write that found no space left out of the new segment',
    checker: 'assertion',
    source: 'none outside this project',
    file,
    find: 'this.#roll(records, next);',
    replace: 'this.#roll([], next);',
  }),
  mutant({
    name: 'segment given up before its truncation is durable',
    checker: 'assertion',
    source: 'https://github.com/redpanda-data/redpanda/pull/29849',
    file,
    find: 'offset = writeRecord(content, offset, record, location);',
    replace: 'offset = writeRecord(content, offset, record, location); this.#note(record);',
  }),
  mutant({
    name: 'new segment without the newest vote',
    checker,
    source: 'https://github.com/etcd-io/etcd/issues/14098',
    file,
    find: "    if (record.kind === 'hard-state') this.#hardState = record.hardState;\n",
    replace: '',
  }),
  mutant({
    name: 'new segment without the newest mark',
    checker,
    source: 'https://github.com/etcd-io/etcd/issues/22442',
    file,
    find: "if (record.kind === 'reset' || record.kind === 'compact') this.#mark = record.mark;",
    replace: "if (record.kind === 'compact') this.#mark = record.mark;",
  }),
  mutant({
    name: 'segment removed while an entry in it is needed',
    checker,
    source: 'https://github.com/redpanda-data/redpanda/issues/3377',
    file: 'consensus/storage/segment-ledger.ts',
    find: 'oldest.lastIndex > markIndex',
    replace: 'oldest.lastIndex > markIndex + 1',
  }),
  mutant({
    name: 'truncated entries come back at a restart',
    checker,
    source: 'https://github.com/etcd-io/etcd/issues/22442',
    file: 'consensus/storage/log-replay.ts',
    find: 'this.entries = kept(this.entries, (entry) => entry.index < from);',
    replace: 'this.#entries = kept(this.#entries, (entry) => entry.index <= from);',
  }),
  mutant({
    name: 'record with a wrong checksum believed',
    checker,
    source: "Alagappan et al., 'Protocol-Aware Recovery', FAST 2018; https://github.com/etcd-io/etcd/issues/5230",
    file: 'consensus/storage/log-format.ts',
    find: 'if (end > source.length || source.readUInt32BE(offset + 8) !== checksum(source, offset, end)) return null;',
    replace: 'if (end > source.length) return null;',
  }),
  mutant({
    name: 'damage in the middle taken for a torn tail',
    checker,
    source: "Alagappan et al., 'Protocol-Aware Recovery', FAST 2018",
    file: 'consensus/storage/log-replay.ts',
    find: 'if (this.#after !== null) this.#lose(end',
    replace: 'if (this.#hardState.term < 0) this.#lose(end',
  }),
  mutant({
    name: 'tail believed that was never synced',
    checker,
    source: 'fsyncgate, 2018; https://github.com/etcd-io/etcd/issues/14098',
    file: 'consensus/storage/recovery.ts',
    find: 'tail: kept };',
    replace: 'tail: [] };',
  }),
  mutant({
    name: 'replies do not wait for earlier writes',
    checker: 'durable before acknowledged',
    source: 'Raft paper, figure 2',
    file: 'consensus/driver/raft-driver.ts',
    find: 'if (this.#durableSequence === this.#handedSequence)',
    replace: 'if (this.#handedSequence % 2 === 0 || this.#durableSequence === this.#handedSequence)',
  }),
  mutant({
    name: 'held replies leave one write too early',
    checker: 'durable before acknowledged',
    source: 'https://github.com/cockroachdb/cockroach/pull/94165',
    file: 'consensus/driver/raft-driver.ts',
    find: 'this.#held[0].sequence <= sequence) {',
    replace: 'this.#held[0].sequence <= sequence + 1) {',
  }),
];
