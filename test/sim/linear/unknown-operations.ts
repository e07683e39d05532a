/**
 * The operations with unknown outcome. They have no deadline, so of several with the same input the
 * earliest can stand for any other: it is enough to count the placed ones for each input.
 */

import { isDeepStrictEqual } from "node:util";
import type { Operation } from "./history.ts";

/** Number of placed operations in each group. */
export type Used = readonly number[];

interface Group<Input, Output> {
  readonly input: Input;
  /** In order of invocation. */
  readonly operations: Operation<Input, Output>[];
}

/** An operation that may be placed next, and the counts after that. */
export interface Use<Input, Output> {
  readonly operation: Operation<Input, Output>;
  readonly used: Used;
}

export class UnknownOperations<Input, Output> {
  readonly #groups: Group<Input, Output>[] = [];

  constructor(operations: readonly Operation<Input, Output>[]) {
    for (const operation of operations.toSorted((a, b) => a.invokedAt - b.invokedAt)) {
      const group = this.#groups.find(({ input }) => isDeepStrictEqual(input, operation.input));
      if (group === undefined) {
        this.#groups.push({ input: operation.input, operations: [operation] });
      } else {
        group.operations.push(operation);
      }
    }
  }

  get noneUsed(): Used {
    return this.#groups.map(() => 0);
  }

  /** One operation for each input, of those called no later than `time`. */
  usable(used: Used, time: number): Use<Input, Output>[] {
    return this.#groups.flatMap(({ operations }, index) => {
      const operation = operations[used[index]!];
      if (operation === undefined || operation.invokedAt > time) return [];
      return [{ operation, used: used.with(index, used[index]! + 1) }];
    });
  }
}
