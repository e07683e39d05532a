/** Large requests, and many at the same time. */

import { PartitionImage } from "../../harness/side/partition-image.ts";
import {
  ALL_ACLS,
  AUTHORIZER_PROPERTIES,
  aclCreations,
  CLIENTS,
  DELETED_TOGETHER,
  MOST_TOPICS,
  TOPICS_OF_EACH_CLIENT,
  topicCreations,
} from "../turns/large-requests.ts";
import { accept } from "../turns/state.ts";
import type { LargeQuorum, QuorumState } from "./large-quorum.ts";

async function createTopics(quorum: LargeQuorum, clients: number, limit: number): Promise<void> {
  const requests = topicCreations(clients, Math.min(quorum.topics, limit));
  const responses = await Promise.all(requests.map((body) => quorum.call("createTopics", body)));
  accept(responses.flatMap(({ topics }) => topics));
}

export const REQUEST_STATES: Readonly<Record<string, QuorumState>> = {
  "CreateTopics of up to 4,990 topics": {
    happens: (quorum) => createTopics(quorum, 1, MOST_TOPICS),
  },
  "128 clients create up to 1,000 topics each at the same time": {
    isEmpty: true,
    happens: (quorum) => createTopics(quorum, CLIENTS, TOPICS_OF_EACH_CLIENT),
  },
  "20 DescribeAcls in one segment, with up to 20,000 ACLs": {
    isEmpty: true,
    properties: AUTHORIZER_PROPERTIES,
    async prepare(quorum) {
      for (const body of aclCreations(quorum.topics)) {
        accept((await quorum.call("createAcls", body)).results);
      }
    },
    async happens({ cluster }) {
      const client = await cluster.connect();
      const responses = Array.from({ length: 20 }, () => client.call("describeAcls", ALL_ACLS));
      accept(await Promise.all(responses).finally(() => client.close()));
    },
  },
  "16 new brokers fetch the whole log at once": {
    // With a snapshot they would not read the log.
    properties: { "metadata.log.max.record.bytes.between.snapshots": "1000000000" },
    happens: ({ side }) =>
      Promise.all(Array.from({ length: 16 }, () => new PartitionImage(side).catchUp())),
  },
  "DeleteTopics of up to 10,000 topics": {
    async happens(quorum) {
      const topics = quorum.names(DELETED_TOGETHER).map((name) => ({ name }));
      accept((await quorum.call("deleteTopics", { topics, timeoutMs: 60_000 })).responses);
    },
  },
  "list of topics after all were deleted": {
    prepare: (quorum) => quorum.cluster.deleteTopics(quorum.names(quorum.topics)),
    happens: ({ side }) => side.client().topics.list().all(),
  },
};
