export interface Operation<Input, Output> {
  readonly input: Input;
  /** Null if unknown. */
  readonly output: Output | null;
  readonly invoke: number;
  /**
   * Infinity if it is unknown whether the operation took effect. It may do so at any time after its invocation, or
   * never.
   */
  readonly return: number;
}

export interface Model<State, Input, Output> {
  readonly initial: State;
  /**
   * The possible states afterwards. Empty if the operation cannot have given this answer. If the output is null, every
   * answer is possible.
   */
  step(state: State, input: Input, output: Output | null): readonly State[];
  /** Equal for equal states, and different for different ones. */
  stateKey(state: State): string;
  /**
   * Whether an operation with this output leaves every state unchanged. With a null output: whether the operation can
   * never change a state.
   */
  isRead(input: Input, output: Output | null): boolean;
}
