/** The leader epochs in the log of a replica must not fall. */

import { expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { BrokerDisks } from "../../messages/broker-disks.ts";
import { broken } from "../histories.ts";
import { LeaderEpochs } from "./leader-epochs.ts";

test("leader epochs may repeat and jump, and one that falls is reported", () => {
  const invariant = new LeaderEpochs();
  const disks = new BrokerDisks(Prng.fromNumber(1));
  invariant.onMessageStorage({ disks: new Map([[101, disks]]), count: () => {} });
  const log = disks.open("orders-0", "");
  for (const epoch of [0, 0, 12]) log.append(epoch);
  invariant.onMessagesAcknowledged("orders-0");
  log.append(3);
  expect(broken(() => invariant.onMessagesAcknowledged("orders-0"))).toEqual([
    "leader-epochs",
    "partition orders-0 goes from leader epoch 12 to 3 on broker 101",
  ]);
});
