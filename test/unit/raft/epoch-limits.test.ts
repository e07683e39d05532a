/** No request uses up the epochs of a quorum. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC } from "../../../src/base/uuid.ts";
import { Cluster } from "../../harness/controller/cluster.ts";

function send(
  cluster: Cluster,
  api: "vote" | "beginQuorumEpoch" | "endQuorumEpoch",
  epoch: number,
) {
  const partition =
    api === "vote" ? { replicaId: 2, replicaEpoch: epoch } : { leaderId: 2, leaderEpoch: epoch };
  const { topics } = cluster.callAsPeer(1, api, {
    topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
  });
  return topics[0]?.partitions[0]?.errorCode;
}

test.each(["vote", "beginQuorumEpoch", "endQuorumEpoch"] as const)(
  "%s with an implausible epoch is refused",
  (api) => {
    const cluster = new Cluster({ seed: 7 });
    cluster.format();
    const { epoch } = cluster.status(cluster.leader());
    for (const huge of [epoch + 10_001, 2 ** 31 - 1])
      expect(send(cluster, api, huge)).toBe(ErrorCode.INVALID_REQUEST);
    cluster.run(10_000);
    expect(cluster.ids.map((id) => cluster.status(id).epoch)).toEqual([epoch, epoch, epoch]);
  },
);

test("a voter that has missed more than 10,000 epochs joins the quorum again", () => {
  const cluster = new Cluster({ seed: 7 });
  cluster.format();
  cluster.leader();
  cluster.kill(3);
  for (const epoch of [9000, 18_000, 27_000])
    expect(send(cluster, "vote", epoch)).toBe(ErrorCode.NONE);
  cluster.run(60_000);
  cluster.start(3);
  cluster.run(20_000);
  const { epoch, logEndOffset } = cluster.status(cluster.leader());
  expect(epoch).toBeGreaterThan(27_000);
  expect(cluster.status(3)).toMatchObject({ role: "follower", epoch, logEndOffset });
});
