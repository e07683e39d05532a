import { expect, test } from "vitest";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { checksumOf } from "../../../src/base/verified-table.ts";
import { SqlElectionStore } from "../../../src/raft/storage/election-store.ts";
import { MemoryElectionStore } from "../../support/memory-election-store.ts";

const FIRST = {
  leaderId: -1,
  leaderEpoch: 7,
  votedId: 2,
  votedDirectoryId: "QfIa8X9gSpGiXTT1TYQFNg",
  floor: null,
};
const SECOND = { ...FIRST, leaderId: 2, floor: { epoch: 6, endOffset: 2 ** 40 } };

test.each([
  ["memory", () => new MemoryElectionStore()],
  ["sql", () => new SqlElectionStore(new NodeSql())],
])(
  "the %s election store is empty at first and then returns the last saved election",
  (_, open) => {
    const store = open();
    expect(store.load()).toBeNull();
    expect(store.leaderEpoch()).toBe(0);
    store.save(FIRST);
    store.save(SECOND);
    expect(store.load()).toEqual(SECOND);
    expect(store.leaderEpoch()).toBe(7);
  },
);

test("a stored election in an unknown format prevents the start (KAFKA-15412)", () => {
  const sql = new NodeSql();
  new SqlElectionStore(sql).save(FIRST);
  const checksum = checksumOf([3, -1, 7, 2, FIRST.votedDirectoryId, null, null]);
  sql.exec("UPDATE raft_election SET format_version = 3, checksum = ?", checksum);
  expect(() => new SqlElectionStore(sql).load()).toThrow(
    "Cannot start: the election row has format 3, not 2",
  );
});
