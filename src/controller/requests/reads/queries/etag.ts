/**
 * ETags: hashes of what the API shows of a resource. All controllers calculate the same ETag for
 * the same state.
 */

import { sha256 } from "@noble/hashes/sha2.js";
import { encodeUtf8 } from "../../../../base/byte-writer.ts";
import { uuidFromBytes } from "../../../../base/uuid.ts";
import type { TopicState } from "../../../../state/model/metadata-view.ts";

/** Changes with the id of the topic, its partition count and its replication factor. */
export function topicEtag(topic: TopicState, replicationFactor: number): string {
  const cached = topicEtags.get(topic);
  if (cached?.replicationFactor === replicationFactor) return cached.etag;
  const etag = etagOf([topic.topicId, topic.name, topic.partitionCount, replicationFactor]);
  topicEtags.set(topic, { replicationFactor, etag });
  return etag;
}

/**
 * A view returns the same immutable `TopicState` on each read, so we can cache the ETag by
 * identity.
 */
const topicEtags = new WeakMap<TopicState, { replicationFactor: number; etag: string }>();

export function etagOf(content: unknown): string {
  const hash = sha256(encodeUtf8(JSON.stringify(content)));
  return uuidFromBytes(hash.subarray(0, 16));
}
