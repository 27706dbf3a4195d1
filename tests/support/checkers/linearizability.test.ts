// Goal: the checker is correct. Method: compare it with a naive checker that tries every order and every subset of
// operations with unknown outcome, on small random histories, and test hand-written histories with one mistake each.
import { describe, expect, test } from 'vitest';
import { Random } from '#tests/simulation/random.ts';
import { checkByKey, checkHistory } from './linearizability.ts';
import type { Model, Operation } from './operation.ts';
import { countModel, edgeModel, registerModel, uniqueModel, versionedModel } from './linearizability-models.ts';
import type {
  CountInput,
  CountOutput,
  EdgeOutput,
  RegisterInput,
  RegisterOutput,
  VersionedInput,
} from './linearizability-models.ts';

type RegisterOperation = Operation<RegisterInput, RegisterOutput>;

const register = registerModel('0');
const write = (value: string, invoke: number, end: number): RegisterOperation => ({
  input: { kind: 'write', value },
  output: end === Infinity ? null : { kind: 'written' },
  invoke,
  return: end,
});
const read = (value: string, invoke: number, end: number): RegisterOperation => ({
  input: { kind: 'read' },
  output: { kind: 'value', value },
  invoke,
  return: end,
});
const change = (expected: string, value: string, done: boolean, invoke: number, end: number): RegisterOperation => ({
  input: { kind: 'change', expected, value },
  output: { kind: done ? 'written' : 'conflict' },
  invoke,
  return: end,
});

const right: Readonly<Record<string, readonly RegisterOperation[]>> = {
  'nothing at all': [],
  'a read during a write may return the old or the new value': [
    write('a', 1, 9),
    read('0', 2, 3),
    read('a', 4, 5),
    read('a', 6, 7),
  ],
  'an unanswered write may take effect late': [
    write('a', 1, Infinity),
    read('0', 2, 3),
    read('0', 4, 5),
    read('a', 6, 7),
  ],
  'an unanswered write may never happen': [write('a', 1, Infinity), write('b', 2, 3), read('b', 4, 5)],
  'one of two conditional changes of the same value is refused': [
    change('0', 'a', true, 1, 8),
    change('0', 'b', false, 2, 9),
  ],
  'operations that touch in time are concurrent': [write('a', 1, 2), write('b', 2, 3), read('a', 4, 5)],
  'two unanswered writes in either order': [
    write('a', 1, Infinity),
    write('b', 1, Infinity),
    read('b', 2, 3),
    read('a', 4, 5),
  ],
};

const wrong: Readonly<Record<string, readonly RegisterOperation[]>> = {
  'a stale read': [write('a', 1, 2), write('b', 3, 4), read('a', 5, 6)],
  'a lost write': [write('a', 1, 2), read('0', 3, 4)],
  'a doubled write': [write('a', 1, 2), write('b', 3, 4), read('b', 5, 6), read('a', 7, 8)],
  'an unanswered write that takes effect twice': [
    write('a', 1, Infinity),
    read('a', 2, 3),
    write('b', 4, 5),
    read('b', 6, 7),
    read('a', 8, 9),
  ],
  'a read from the future': [read('a', 1, 2), write('a', 3, 4)],
  'a read that goes back': [write('a', 1, 9), read('a', 2, 3), read('0', 4, 5)],
  'two changes of the same value': [change('0', 'a', true, 1, 8), change('0', 'b', true, 2, 9)],
  'a refusal although the condition holds': [write('a', 1, 2), change('a', 'b', false, 3, 4)],
  'a value that was never written': [write('a', 1, 2), read('z', 1, 4)],
};

describe('hand-written histories', () => {
  test.each(Object.entries(right))('linearizable: %s', (_name, history) => {
    expect(checkHistory(register, history).kind).toBe('linearizable');
  });

  test.each(Object.entries(wrong))('not linearizable: %s', (_name, history) => {
    expect(checkHistory(register, history).kind).toBe('not-linearizable');
  });
});

test('an explanation contains only the operations that contradict each other', () => {
  const noise = Array.from({ length: 50 }, (_, nth) => [
    write(`n${nth}`, nth * 10, nth * 10 + 3),
    read(`n${nth}`, nth * 10 + 4, nth * 10 + 6),
  ]).flat();
  const checked = checkHistory(register, [
    ...noise,
    write('last', 600, 601),
    read('n49', 602, 603),
    read('last', 604, 605),
  ]);
  if (checked.kind !== 'not-linearizable') throw new Error(checked.kind);
  expect(checked.explanation).toContain(
    '602–603 {"kind":"read"} → {"kind":"value","value":"n49"} cannot have happened',
  );
  expect(checked.explanation).toContain('600–601 {"kind":"write","value":"last"}');
  expect(checked.explanation).not.toContain('604');
  expect(checked.explanation).not.toContain('"n10"} → {"kind":"written"}');
});

test('each key is checked separately, and the wrong one is named', () => {
  const keyed = (
    key: string,
    operations: readonly RegisterOperation[],
  ): readonly (RegisterOperation & { key: string })[] => operations.map((operation) => ({ ...operation, key }));
  const one = keyed('one', right['a read during a write may return the old or the new value'] ?? []);
  const other = keyed('other', wrong['a lost write'] ?? []);
  const keyOf = ({ key }: { readonly key: string }): string => key;
  expect(checkByKey(register, one, { keyOf }).kind).toBe('linearizable');
  expect(checkByKey(register, [...one, ...other], { keyOf })).toMatchObject({ kind: 'not-linearizable', key: 'other' });
});

test('the result is undecided if there are more configurations than allowed', () => {
  const writes = Array.from({ length: 12 }, (_, nth) => write(`v${nth}`, 1, 100));
  const history = [...writes, read('v3', 2, 50), read('v7', 51, 99), read('v11', 101, 102)];
  expect(checkHistory(register, history, { configurationsMax: 10 }).kind).toBe('undecided');
  expect(checkHistory(register, history).kind).toBe('linearizable');
});

describe('equals the naive checker', () => {
  const seeds = [1, 2, 3, 4, 5, 6, 7, 8];
  test.each(seeds)('a register, seed %i', (seed) => {
    const draw = (random: Random): RegisterInput => {
      const kind = random.pick(['write', 'read', 'read', 'change'] as const);
      if (kind === 'read') return { kind };
      const value = random.pick(['a', 'b', 'c']);
      return kind === 'write' ? { kind, value } : { kind, value, expected: random.pick(['0', 'a', 'b']) };
    };
    const answers = (random: Random): RegisterOutput =>
      random.pick([
        { kind: 'written' },
        { kind: 'conflict' },
        { kind: 'value', value: random.pick(['0', 'a', 'b', 'c']) },
      ]);
    compare(register, { seed, draw, answers });
  });

  test.each(seeds)('a register with versions, seed %i', (seed) => {
    compare(versionedModel({ value: '0', version: 1 }), {
      seed,
      draw: (random): VersionedInput =>
        random.chance(0.5)
          ? { kind: 'read' }
          : { kind: 'write', value: random.pick(['a', 'b']), ifVersion: random.pick([null, 1, 2, 3]) },
      answers: (random) =>
        random.pick([
          { kind: 'written', version: random.between(1, 4) },
          { kind: 'conflict' },
          { kind: 'value', value: random.pick(['0', 'a', 'b']), version: random.between(1, 4) },
        ]),
    });
  });

  test.each(seeds)('an edge, seed %i', (seed) => {
    compare(edgeModel(null), {
      seed,
      draw: (random) => {
        const kind = random.pick(['read', 'remove', 'add', 'add'] as const);
        if (kind !== 'add') return { kind };
        return { kind, properties: random.pick(['p', 'q']), ifPresent: random.pick(['replace', 'keep'] as const) };
      },
      answers: (random): EdgeOutput =>
        random.chance(0.5)
          ? { kind: 'done', changed: random.chance(0.5) }
          : { kind: 'edge', properties: random.pick([null, 'p', 'q']) },
    });
  });

  test.each(seeds)('a count, seed %i', (seed) => {
    compare(countModel(0), {
      seed,
      draw: (random): CountInput =>
        random.chance(0.5) ? { kind: 'read' } : { kind: 'add', by: random.pick([1, 1, -1]) },
      answers: (random): CountOutput =>
        random.chance(0.5) ? { kind: 'done' } : { kind: 'count', count: random.between(-1, 2) },
    });
  });

  test.each(seeds)('a unique key, seed %i', (seed) => {
    compare(uniqueModel(null), {
      seed,
      draw: (random) => {
        const kind = random.pick(['read', 'claim', 'claim', 'release'] as const);
        return kind === 'read' ? { kind } : { kind, id: random.pick(['x', 'y']) };
      },
      answers: (random) =>
        random.pick([{ kind: 'done' }, { kind: 'refused' }, { kind: 'owner', id: random.pick([null, 'x', 'y']) }]),
    });
  });
});

test('100,000 operations on 1,000 keys take seconds', () => {
  const random = new Random(7);
  const operations = Array.from({ length: 1_000 }, (_, key) =>
    played(register, {
      random: random.fork(),
      operations: 100,
      draw: (own, nth): RegisterInput =>
        own.chance(0.5)
          ? { kind: 'read' }
          : own.chance(0.5)
            ? { kind: 'write', value: `${nth}` }
            : { kind: 'change', value: `${nth}`, expected: `${Math.max(0, nth - own.between(1, 4))}` },
      answers: (own, state): RegisterOutput =>
        own.pick([{ kind: 'written' }, { kind: 'conflict' }, { kind: 'value', value: state }]),
      spoilt: 0,
    }).map((operation) => ({ ...operation, key: String(key) })),
  ).flat();
  const started = process.cpuUsage();
  expect(checkByKey(register, operations, { keyOf: ({ key }) => key }).kind).toBe('linearizable');
  const used = process.cpuUsage(started);
  expect(operations).toHaveLength(100_000);
  expect((used.user + used.system) / 1_000).toBeLessThan(10_000);
});

const historiesPerSeed = 400;
const answerTriesMax = 40;

interface Drawing<Input, Output> {
  readonly seed: number;
  readonly draw: (random: Random) => Input;
  readonly answers: (random: Random) => Output;
}

/**
 * Half of the histories are played on a real state, and some of them then get a wrong answer. The others have random
 * answers.
 */
function compare<State, Input, Output>(model: Model<State, Input, Output>, drawing: Drawing<Input, Output>): void {
  const random = new Random(drawing.seed);
  const results = { linearizable: 0, 'not-linearizable': 0, undecided: 0 };
  for (let nth = 0; nth < historiesPerSeed; nth++) {
    const operations = random.between(2, 6);
    const history = random.chance(0.5)
      ? played(model, { random, operations, draw: drawing.draw, answers: drawing.answers, spoilt: 0.05 })
      : Array.from({ length: operations }, () => drawn(random, drawing));
    const { kind } = checkHistory(model, history);
    results[kind] += 1;
    expect(kind, JSON.stringify(history)).toBe(isExplained(model, history) ? 'linearizable' : 'not-linearizable');
  }
  // Otherwise the comparison would be meaningless.
  expect(results.linearizable).toBeGreaterThan(historiesPerSeed / 20);
  expect(results['not-linearizable']).toBeGreaterThan(historiesPerSeed / 20);
}

function drawn<Input, Output>(random: Random, { draw, answers }: Drawing<Input, Output>): Operation<Input, Output> {
  const invoke = random.below(12);
  const isEndless = random.chance(0.2);
  return {
    input: draw(random),
    output: isEndless || random.chance(0.1) ? null : answers(random),
    invoke,
    return: isEndless ? Infinity : invoke + 1 + random.below(6),
  };
}

/**
 * Carries out operations one after the other on a real state. Each gets an earlier invocation time and a later return
 * time.
 */
function played<State, Input, Output>(
  model: Model<State, Input, Output>,
  play: {
    readonly random: Random;
    readonly operations: number;
    readonly draw: (random: Random, nth: number) => Input;
    /** Draws possible answers until one fits. */
    readonly answers: (random: Random, state: State) => Output;
    /** The probability that an answer is replaced by a wrong one. */
    readonly spoilt: number;
  },
): readonly Operation<Input, Output>[] {
  const { random, answers } = play;
  let { initial: state } = model;
  return Array.from({ length: play.operations }, (_, nth): Operation<Input, Output> => {
    const input = play.draw(random, nth);
    let output: Output | null = null;
    for (let tries = random.chance(0.9) ? answerTriesMax : 0; tries > 0 && output === null; tries--) {
      const answer = answers(random, state);
      const [next] = model.step(state, input, answer);
      if (next === undefined) continue;
      state = next;
      output = answer;
    }
    if (output !== null && random.chance(play.spoilt)) output = answers(random, state);
    const at = nth * 4;
    const end = output === null ? Infinity : at + 1 + random.below(10);
    return { input, output, invoke: at - random.below(10), return: end };
  });
}

/** Tries every order. The next operation may be any that was invoked before all remaining ones had returned. */
function isExplained<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  state: State = model.initial,
): boolean {
  if (operations.every((each) => each.return === Infinity)) return true;
  const earliest = Math.min(...operations.map((each) => each.return));
  return operations.some(
    (each) =>
      each.invoke <= earliest &&
      model.step(state, each.input, each.output).some((next) =>
        isExplained(
          model,
          operations.filter((other) => other !== each),
          next,
        ),
      ),
  );
}
