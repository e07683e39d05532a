/** Controllers that lack many records, and the background work of all controllers. */

import { type LargeQuorum, type QuorumState, until } from "./large-quorum.ts";
import { MOST_TOPICS, topicCreations } from "./large-requests.ts";

/** Snapshots are only written on request, and everything before one is deleted soon. */
const CLEANING_PROPERTIES = {
  "metadata.log.max.record.bytes.between.snapshots": "1000000000",
  "metadata.max.retention.bytes": "0",
  "quorate.history.records": "0",
  "quorate.cleaning.interval.ms": "2000",
};

const FETCH_TIMEOUT = "controller.quorum.fetch.timeout.ms";

async function killFollower(quorum: LargeQuorum): Promise<void> {
  const [follower] = await quorum.followers();
  await follower?.kill();
}

async function startKilled({ side }: LargeQuorum): Promise<void> {
  await Promise.all(side.members.filter(({ pid }) => pid === null).map((member) => member.start()));
}

async function createWithoutFollower(quorum: LargeQuorum): Promise<void> {
  await killFollower(quorum);
  await quorum.createTopics();
}

/** Leaves a leader with uncommitted records killed, and the others running. */
async function replaceLeader(quorum: LargeQuorum): Promise<void> {
  const leader = await quorum.cluster.active();
  const followers = await quorum.followers();
  const client = await quorum.cluster.connect();
  const endOffset = await quorum.endOffset();
  await Promise.all(followers.map((follower) => follower.kill()));
  const requests = topicCreations(2, MOST_TOPICS);
  const failed = Promise.allSettled(requests.map((body) => client.call("createTopics", body)));
  const appended = 2 * requests.length * MOST_TOPICS;
  await until("the records are appended", async () => {
    return (await quorum.endOffset()) >= endOffset + appended;
  });
  await leader.kill();
  await failed;
  quorum.side.removeProperty(FETCH_TIMEOUT);
  await Promise.all(followers.map((follower) => follower.start()));
}

async function createSnapshot({ side, cluster }: LargeQuorum): Promise<void> {
  await side.client((await cluster.active()).id).snapshots.create();
}

async function cleanLog(quorum: LargeQuorum): Promise<void> {
  await createSnapshot(quorum);
  await quorum.untilLogged("log-cleaned");
}

export const CONTROLLER_STATES: Readonly<Record<string, QuorumState>> = {
  "a follower lacks the creation of all topics": {
    isEmpty: true,
    prepare: createWithoutFollower,
    happens: startKilled,
  },
  "a follower lacks the deletion of up to 60,000 topics": {
    async prepare(quorum) {
      await killFollower(quorum);
      await quorum.cluster.deleteTopics(quorum.names(60_000));
    },
    happens: startKilled,
  },
  "a replaced leader removes 20,000 records that were not committed": {
    // By default, a leader without followers resigns after 3 s, and a slow machine needs longer to
    // append the records. All controllers restart with the default before the measurement.
    properties: { [FETCH_TIMEOUT]: "120000" },
    prepare: replaceLeader,
    happens: startKilled,
  },
  "a snapshot is written": { properties: CLEANING_PROPERTIES, happens: createSnapshot },
  "the log and the history before a snapshot are deleted": {
    properties: CLEANING_PROPERTIES,
    happens: cleanLog,
  },
  "the state is rebuilt from a snapshot": {
    isEmpty: true,
    properties: CLEANING_PROPERTIES,
    async prepare(quorum) {
      await createWithoutFollower(quorum);
      await cleanLog(quorum);
    },
    async happens(quorum) {
      await startKilled(quorum);
      await quorum.untilLogged("rebuild-finished");
    },
  },
};
