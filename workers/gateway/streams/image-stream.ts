/** Streams the metadata image at one offset as lines of JSON, read part by part. */

import type { ImageItem } from "../../../src/controller/api/read-result.ts";
import type { ReadResult } from "../../../src/controller/http/read-table.ts";
import {
  AclOperation,
  nameOf,
  PatternType,
  Permission,
  ResourceType,
} from "../../../src/protocol/acl-vocabulary.ts";
import { scramMechanismName } from "../auth/scram.ts";
import type { NextPart } from "../http/transfers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { bareBroker, bareController } from "../routing/presentation.ts";

/** Each part is one call, and the platform limits the calls per request. A million partitions take 250 calls. */
export const ITEMS_PER_PART = 4000;

/** Reads the first part before the response begins, so that errors get an HTTP status. */
export async function imageStream(
  quorumClient: QuorumClient,
  clusterId: string,
): Promise<NextPart> {
  const read = (after: string | null) =>
    ({ what: "image", page: { after, limit: ITEMS_PER_PART } }) as const;
  let items = 0;
  let after: string | null = null;
  const linesOf = (part: Extract<ReadResult, { what: "image" }>): string => {
    items += part.items.length;
    after = part.next;
    const end = after === null ? line({ type: "END" as const, items }) : "";
    return part.items.map((item) => line(itemJson(item))).join("") + end;
  };
  const first = linesOf(await quorumClient.read(read(null)));
  const { offset = 0, epoch = 0 } = quorumClient.request.asOf ?? {};
  const encoder = new TextEncoder();
  const ready = [line({ type: "IMAGE" as const, cluster_id: clusterId, offset, epoch }) + first];
  return async () => {
    if (ready.length > 0) return encoder.encode(ready.pop());
    if (after === null) return null;
    // If a read fails here, the stream ends without END, which tells the client that it is incomplete.
    const part = await quorumClient.read(read(after), {
      kind: "at-offset",
      offset,
      anywhere: false,
    });
    return encoder.encode(linesOf(part));
  };
}

function line(value: object): string {
  return `${JSON.stringify(value)}\n`;
}

/** An item as a line of the image. */
export function itemJson(item: ImageItem) {
  switch (item.kind) {
    case "feature":
      return { type: "FEATURE" as const, feature_name: item.name, level: item.level };
    case "controller":
      return { type: "CONTROLLER" as const, ...bareController(item.controller) };
    case "broker":
      return { type: "BROKER" as const, ...bareBroker(item.broker) };
    case "topic": {
      const { name, topicId, partitionCount } = item.topic;
      return {
        type: "TOPIC" as const,
        topic_name: name,
        topic_id: topicId,
        partitions_count: partitionCount,
      };
    }
    case "partition":
      return partitionJson(item);
    case "config":
      return {
        type: "CONFIG" as const,
        resource_type: item.type,
        resource_name: item.setting.resourceName,
        name: item.setting.name,
        value: item.setting.value,
      };
    default:
      return clientJson(item);
  }
}

function partitionJson(item: Extract<ImageItem, { kind: "partition" }>) {
  const { partition } = item;
  const emptied = partition.history?.flatMap((one) => (one.isEmptied ? one.brokerId : [])) ?? [];
  return {
    type: "PARTITION" as const,
    topic_name: item.topic,
    topic_id: item.topicId,
    partition_id: item.index,
    replica_ids: partition.replicas,
    directory_ids: partition.directories,
    isr: partition.isr,
    elr: partition.elr,
    last_known_elr: partition.lastKnownElr,
    ...(emptied.length > 0 && { emptied_replicas: emptied }),
    adding_replicas: partition.addingReplicas,
    removing_replicas: partition.removingReplicas,
    leader_id: partition.leader,
    leader_recovery_state: partition.leaderRecoveryState,
    leader_epoch: partition.leaderEpoch,
    partition_epoch: partition.partitionEpoch,
  };
}

type ClientItem = Extract<
  ImageItem,
  { kind: "quota" | "scram-credential" | "delegation-token" | "acl" | "producer-ids" }
>;

function clientJson(item: ClientItem) {
  switch (item.kind) {
    case "quota":
      return {
        type: "CLIENT_QUOTA" as const,
        entity: Object.fromEntries(
          item.quota.entity.map((part) => [part.entityType, part.entityName]),
        ),
        quota_name: item.quota.key,
        value: item.quota.value,
      };
    case "scram-credential":
      return {
        type: "SCRAM_CREDENTIAL" as const,
        user_name: item.credential.name,
        mechanism: scramMechanismName(item.credential.mechanism),
        iterations: item.credential.iterations,
      };
    case "delegation-token":
      return {
        type: "DELEGATION_TOKEN" as const,
        token_id: item.token.tokenId,
        owner: item.token.owner,
        requester: item.token.requester,
        renewers: item.token.renewers,
        issue_timestamp_ms: item.token.issueTimestampMs,
        max_timestamp_ms: item.token.maxTimestampMs,
        expiration_timestamp_ms: item.token.expirationTimestampMs,
      };
    case "acl":
      return {
        type: "ACL" as const,
        resource_type: nameOf(ResourceType, item.acl.resourceType),
        resource_name: item.acl.resourceName,
        pattern_type: nameOf(PatternType, item.acl.patternType),
        principal: item.acl.principal,
        host: item.acl.host,
        operation: nameOf(AclOperation, item.acl.operation),
        permission: nameOf(Permission, item.acl.permissionType),
      };
    case "producer-ids":
      return { type: "PRODUCER_IDS" as const, next_producer_id: item.nextProducerId };
  }
}
