/** Which responses a leader may send before it has stored the appended batches (`SendOrder`). */

import { expect, test } from "vitest";
import { MemoryLog } from "../../support/memory-log.ts";
import { beginEpoch, fetchRequest, LoneReplica, voteRequest } from "./lone-replica.ts";

const BROKER = 100;

/** Stores the appended batches at `flush`. */
class LateLog extends MemoryLog {
  #stored = 0;

  override get storedEndOffset(): number {
    return this.#stored;
  }

  override flush(): void {
    this.#stored = this.endOffset;
  }
}

/** Replica 1 leads epoch 1; its LeaderChange is not stored yet. */
function leading(voters: number): LoneReplica {
  const lone = new LoneReplica(1, voters, undefined, new LateLog());
  lone.lead();
  return lone;
}

function fetch(lone: LoneReplica, id: number, offset: number): string {
  const lastEpoch = offset === 0 ? 0 : 1;
  lone.request("fetch", 18, fetchRequest({ id, offset, epoch: lone.replica.epoch, lastEpoch }));
  return lone.lastToken;
}

test("a leader sends new batches to voters before it writes them (SendOrder before-write)", () => {
  const lone = leading(3);
  lone.log.flush();
  const waiting = fetch(lone, 2, 3);
  lone.append();
  expect(lone.responseTo(waiting)).not.toBeNull();
  expect([lone.log.storedEndOffset, lone.log.endOffset]).toEqual([3, 4]);
  expect(lone.sentBeforeWrite).toContain(waiting);
});

test("the responses of a leader wait for the write until the start of its epoch is stored", () => {
  const lone = leading(3);
  const early = fetch(lone, 2, 0);
  expect(lone.responseTo(early)).not.toBeNull();
  lone.log.flush();
  const late = fetch(lone, 2, 0);
  expect([lone.sentBeforeWrite.has(early), lone.sentBeforeWrite.has(late)]).toEqual([false, true]);
});

test("a leader sends records to brokers only after the write (SendOrder after-write)", () => {
  const lone = leading(3);
  lone.log.flush();
  fetch(lone, 2, 3);
  const introduction = fetch(lone, BROKER, 0);
  const records = fetch(lone, BROKER, 0);
  lone.append();
  expect([lone.responseTo(introduction), lone.responseTo(records)]).not.toContain(null);
  expect([...lone.sentBeforeWrite]).not.toContain(introduction);
  expect([...lone.sentBeforeWrite]).not.toContain(records);
});

test("a response that reports a record as committed waits until the record is stored", () => {
  const lone = leading(3);
  lone.log.flush();
  fetch(lone, 2, 3);
  lone.append();
  // Both fetches are in one transaction, as if follower 2 had stored the batch before the leader.
  const ahead = fetch(lone, 2, 4);
  const reporting = fetch(lone, 3, 3);
  lone.advance(10);
  expect(lone.replica.highWatermark).toBe(4);
  expect(lone.responseTo(reporting)).not.toBeNull();
  expect([lone.sentBeforeWrite.has(ahead), lone.sentBeforeWrite.has(reporting)]).toEqual([
    false,
    false,
  ]);
});

test("votes and responses of a follower wait for the write (SendOrder after-write)", () => {
  const lone = new LoneReplica(1, 3, undefined, new LateLog());
  lone.request("vote", 2, voteRequest({ replicaEpoch: 1, replicaId: 2 }));
  lone.request("beginQuorumEpoch", 1, beginEpoch(2, 1));
  fetch(lone, 3, 0);
  expect(lone.sentBeforeWrite.size).toBe(0);
});
