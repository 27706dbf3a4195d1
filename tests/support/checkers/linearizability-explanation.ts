// Reduces a history that is not linearizable to its smallest contradictory part, and describes that as text.
import type { Model, Operation } from './operation.ts';

/**
 * Each attempt checks a whole part. For a long history the description may therefore contain more operations than
 * necessary.
 */
const triesMax = 300;
const linesMax = 40;
const othersMax = 10;

export interface Wrong<State, Input, Output> {
  /** The first operation that cannot have returned its answer. */
  readonly operation: Operation<Input, Output>;
  /** The possible states before it. */
  readonly states: readonly State[];
  readonly isWrong: (operations: readonly Operation<Input, Output>[]) => boolean;
}

export function explainedBy<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  wrong: Wrong<State, Input, Output>,
): string {
  const { operation, states } = wrong;
  const core = smallest(model, upTo(operations, operation), wrong);
  const certain = core.filter((each) => each.return !== Infinity || each.output !== null);
  const unknown = core.filter((each) => !certain.includes(each));
  const lines = certain.sort((a, b) => a.invoke - b.invoke).map((each) => `  ${lineOf(each)}`);
  return [
    `${lineOf(operation)} cannot have happened: the state could only be ${states.map((state) => model.stateKey(state)).join(' or ')}`,
    'no order of these operations explains their answers:',
    ...lines.slice(-linesMax),
    ...(unknown.length === 0 ? [] : [`whatever of ${unknown.length} others took effect, and when, such as:`]),
    ...unknown.slice(-othersMax).map((each) => `  from ${each.invoke} on ${JSON.stringify(each.input)}`),
  ].join('\n');
}

function lineOf<Input, Output>({ input, output, invoke, return: end }: Operation<Input, Output>): string {
  return `${invoke}–${end} ${JSON.stringify(input)} → ${JSON.stringify(output)}`;
}

/** Operations after the contradiction do not matter. */
function upTo<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  last: Operation<Input, Output>,
): readonly Operation<Input, Output>[] {
  return operations
    .filter(({ invoke }) => invoke <= last.return)
    .map((each) => (each.return > last.return ? { ...each, return: Infinity, output: null } : each));
}

/**
 * Removing the answer and return time of an operation only allows more orders. So a history that is still contradictory
 * was contradictory before. A read without an answer has no influence.
 */
function smallest<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  { isWrong, operation: last }: Wrong<State, Input, Output>,
): Operation<Input, Output>[] {
  let core = [...operations];
  let tries = 0;
  for (let length = Math.ceil(core.length / 2); length >= 1 && tries < triesMax; length = Math.floor(length / 2)) {
    for (let from = 0; from < core.length && tries < triesMax;) {
      const part = new Set(core.slice(from, from + length).filter((each) => each !== last && each.return !== Infinity));
      const without = core
        .filter((each) => !(part.has(each) && model.isRead(each.input, null)))
        .map((each) => (part.has(each) ? { ...each, return: Infinity, output: null } : each));
      tries += part.size > 0 ? 1 : 0;
      if (part.size > 0 && isWrong(without)) core = without;
      else from += length;
    }
  }
  return core.filter((each) => each.return !== Infinity || !model.isRead(each.input, null));
}
