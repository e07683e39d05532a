/** Large requests, and many at the same time. */

import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import type { RequestInit } from "../../../src/protocol/apis.ts";
import { PartitionImage } from "../../harness/side/partition-image.ts";
import { accept, type LargeQuorum, type QuorumState } from "./large-quorum.ts";
import {
  ACL_DELETION,
  ALL_ACLS,
  aclCreations,
  CLIENTS,
  clusterAcl,
  clusterAclCreations,
  DELETED_TOGETHER,
  DESCRIBED_ACLS,
  MOST_PRINCIPALS,
  MOST_TOPICS,
  SEARCHED_ACLS,
  SMALL_CHANGES,
  TOPICS_OF_EACH_CLIENT,
  topicCreations,
  WITH_AUTHORIZER,
} from "./large-requests.ts";

async function createTopics(quorum: LargeQuorum, clients: number, limit: number): Promise<void> {
  const requests = topicCreations(clients, Math.min(quorum.topics, limit));
  // One search for all clients: on a slow machine, their own searches time out and repeat until
  // they occupy all controllers.
  const { port } = await quorum.cluster.active();
  const responses = await Promise.all(
    requests.map(async (body) => {
      const client = await KafkaClient.open(port);
      return await client.call("createTopics", body).finally(() => client.close());
    }),
  );
  accept(responses.flatMap(({ topics }) => topics));
}

async function createAcls(
  quorum: LargeQuorum,
  requests: Iterable<RequestInit<"createAcls">>,
): Promise<void> {
  for (const body of requests) accept((await quorum.call("createAcls", body)).results);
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
    ...WITH_AUTHORIZER,
    prepare: (quorum) => createAcls(quorum, aclCreations(quorum.topics, DESCRIBED_ACLS)),
    async happens({ cluster }) {
      const client = await cluster.connect();
      const responses = Array.from({ length: 20 }, () => client.call("describeAcls", ALL_ACLS));
      accept(await Promise.all(responses).finally(() => client.close()));
    },
  },
  "DeleteAcls with 1,000 filters, with up to 100,000 ACLs": {
    isEmpty: true,
    ...WITH_AUTHORIZER,
    prepare: (quorum) => createAcls(quorum, aclCreations(quorum.topics, SEARCHED_ACLS)),
    happens: async (quorum) =>
      accept((await quorum.call("deleteAcls", ACL_DELETION)).filterResults),
  },
  "topics and ACLs are created while the cluster has ACLs of up to 50,000 principals": {
    isEmpty: true,
    ...WITH_AUTHORIZER,
    prepare: (quorum) => createAcls(quorum, clusterAclCreations(quorum.topics)),
    async happens(quorum) {
      for (const [i, body] of topicCreations(SMALL_CHANGES, 1).entries()) {
        accept((await quorum.call("createTopics", body)).topics);
        await createAcls(quorum, [{ creations: [clusterAcl(MOST_PRINCIPALS + i)] }]);
      }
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
