/** Waits until all voters have caught up with the leader. */

import { waitUntil } from "../harness/kafka/deadline.ts";
import { connectActive, type KafkaSide } from "../harness/side/kafka-side.ts";
import { withTimeout } from "../harness/wait.ts";

/** Apache's controllers need minutes to load two million partitions. */
const GIVE_UP_MS = 900_000;
const ASK_TIMEOUT_MS = 5000;
/** Maximum lag of a voter while other writes continue, in records. */
const MAX_LAG = 50n;

export async function untilLevel(side: KafkaSide): Promise<void> {
  await waitUntil(`the controllers of ${side.name} have caught up`, GIVE_UP_MS, () =>
    withTimeout(ASK_TIMEOUT_MS, isLevel(side), false),
  );
}

async function isLevel(side: KafkaSide): Promise<boolean> {
  const client = await connectActive(side, ASK_TIMEOUT_MS);
  try {
    const { topics } = await client.call(
      "describeQuorum",
      { topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }] },
      1,
    );
    const partition = topics[0]?.partitions[0];
    if (partition?.errorCode !== 0) return false;
    const ends = partition.currentVoters.map(({ logEndOffset }) => logEndOffset);
    const end = BigInt(Math.max(...ends.map(Number)));
    return ends.length === side.members.length && ends.every((own) => end - own <= MAX_LAG);
  } finally {
    client.close();
  }
}
