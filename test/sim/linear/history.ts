/**
 * The history of one object and its sequential specification. All clients share one clock. An
 * operation precedes another only if it returned strictly before the other was called; equal times
 * are concurrent.
 */

/** One call by one client, from its invocation to its return. */
export interface Operation<Input, Output> {
  readonly client: number;
  readonly input: Input;
  /**
   * Null when the outcome is unknown: it may have taken effect at any time after the call, or
   * never.
   */
  readonly output: Output | null;
  readonly invokedAt: number;
  /** Infinity when the outcome is unknown. */
  readonly returnedAt: number;
}

/** The sequential specification of an object. States are immutable. */
export interface Model<State, Input, Output> {
  readonly initial: State;
  /**
   * The possible states after the operation has returned this output in `state`; empty when that is
   * impossible. Null is an unknown output.
   */
  step(state: State, input: Input, output: Output | null): readonly State[];
  /** Equal states have equal keys. */
  key(state: State): string;
  /**
   * True for an operation that reads the state and never changes it. The checker places it at the
   * first state that allows it, and tries no other position.
   */
  isObservation?(input: Input, output: Output): boolean;
}
