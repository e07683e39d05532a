/** Planted bugs in the write-behind store and the log tail. */

import type { Mutant } from "./mutant.ts";

const STORE = "src/state/table/write-behind-store.ts";
const APPLYING = "src/controller/engine/metadata/applying-log.ts";
const TAIL = "src/raft/storage/log-tail.ts";

export const WRITE_BEHIND_MUTANTS: readonly Mutant[] = [
  {
    name: "replay-skips-first-batch",
    description: "a restart skips the first batch that the table does not have",
    patches: [
      {
        file: APPLYING,
        find: "({ lastOffset }) => lastOffset >= this.#appliedEndOffset",
        replace: "({ baseOffset }) => baseOffset > this.#appliedEndOffset",
      },
    ],
  },
  {
    name: "table-end-offset-too-high",
    description: "the end offset of the table is one beyond the applied records",
    patches: [
      {
        file: STORE,
        find: "isComplete ? write.endOffset : this.#table.endOffset",
        replace: "isComplete ? write.endOffset + 1 : this.#table.endOffset",
      },
    ],
  },
  {
    name: "scan-skips-buffered-rows",
    description: "a range scan does not find buffered rows",
    patches: [
      {
        file: STORE,
        find: "return mergedRows(buffered, scanTable, range, limit);",
        replace: "return scanTable(range, limit);",
      },
    ],
  },
  {
    name: "unfinished-write-visible",
    description:
      "a read finds the rows of an unfinished write, also when their records are replayed after a crash",
    patches: [
      {
        file: "src/state/table/cached-table.ts",
        find: "return Math.min(atOffset, this.#table.endOffset - 1);",
        replace: "return atOffset;",
      },
    ],
  },
  {
    name: "log-tail-ignores-end-offset",
    description: "a read from the log tail goes beyond the requested end offset",
    patches: [
      {
        file: TAIL,
        find: "if (batch === undefined || batch.lastOffset >= endOffset) break;",
        replace: "if (batch === undefined) break;",
      },
    ],
  },
];
