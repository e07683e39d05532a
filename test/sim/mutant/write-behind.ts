/** Planted bugs in the write-behind store and the log tail. */

import type { Mutant } from "./mutant.ts";

const STORE = "src/state/table/write-behind-store.ts";
const BUFFER = "src/state/table/row-buffer.ts";
const APPLYING = "src/controller/quorum/applying-log.ts";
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
    name: "truncation-skips-table",
    knownSeed: 22,
    description: "a truncation removes buffered rows and leaves the rows in the table",
    patches: [
      {
        file: STORE,
        find: "this.#table.lowerEnd(endOffset);",
        replace: "",
      },
    ],
  },
  {
    name: "truncation-drops-all-buffered-rows",
    description: "a truncation removes all buffered rows, also those below the truncation offset",
    patches: [
      {
        file: STORE,
        find: "this.#buffer.truncate(endOffset);",
        replace: "this.#buffer.truncate(0);",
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
    name: "stale-absent-key",
    description: "a key stays cached as absent after its row is written",
    patches: [
      {
        file: STORE,
        find: "    this.#absent.invalidate(write.keys);\n",
        replace: "",
      },
    ],
  },
  {
    name: "stale-recent-row",
    description: "a row stays cached after a newer version of it is written",
    patches: [
      {
        file: STORE,
        find: "for (const key of write.keys) this.#recent.delete(key);",
        replace: "",
      },
    ],
  },
  {
    name: "absent-key-ignores-offset",
    knownSeed: 43,
    description: "a key that is absent at an old offset is cached as absent at every offset",
    patches: [
      {
        file: STORE,
        find: "return atOffset >= this.#table.endOffset - 1;",
        replace: "return atOffset >= 0;",
      },
    ],
  },
  {
    name: "read-ignores-offset",
    description: "a read at an old offset returns the newest buffered version",
    patches: [
      {
        file: BUFFER,
        find: "while (version !== null && version.offset > atOffset) version = version.older;",
        replace: "",
      },
    ],
  },
  {
    name: "unfinished-write-visible",
    description:
      "a read finds the rows of an unfinished write, also when their records are replayed after a crash",
    patches: [
      {
        file: STORE,
        find: "return Math.min(atOffset, this.#table.endOffset - 1);",
        replace: "return atOffset;",
      },
    ],
  },
  {
    name: "unfinished-write-not-deleted",
    description:
      "after a crash during a write, the next write leaves the rows of the previous one in the table",
    patches: [
      {
        file: STORE,
        find: "return this.#write === null && this.#table.hasRowsBeyondEnd;",
        replace: "return false;",
      },
    ],
  },
  {
    name: "log-tail-not-truncated",
    knownSeed: 85,
    description: "a truncation leaves the newest batches in the log tail",
    patches: [
      {
        file: TAIL,
        find: "clear(): void {\n    this.#batches = [];",
        replace: "clear(): void {\n    if (this.#first >= 0) return;\n    this.#batches = [];",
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
