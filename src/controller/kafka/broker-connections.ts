/** Recognizes the connections of registered brokers, which a limit on connections evicts last. */

import { Operation } from "../../protocol/acl-vocabulary.ts";
import { onCluster } from "../authorization/authorization.ts";
import type { ConnectionClient } from "../authorization/callers.ts";
import type { DecodedRequest, FrameParts } from "./kafka-requests.ts";

/** The fields in which the requests of brokers name their sender. */
interface Sender {
  readonly brokerId?: number;
  readonly replicaId?: number;
  readonly replicaState?: { readonly replicaId: number };
}

/**
 * True when a client with CLUSTER_ACTION sends a request in the name of a registered broker, or forwards one: an Envelope does
 * not name its broker. Only the active controller has connections that brokers depend on.
 */
export function isFromBroker(
  { leadership, metadata, callers }: FrameParts,
  { api, body }: DecodedRequest,
  client: ConnectionClient,
): boolean {
  if (!leadership.isActive || body === null || api === "unregisterBroker") return false;
  const { brokerId = -1, replicaId = -1, replicaState } = body as Sender;
  const senderId = Math.max(brokerId, replicaId, replicaState?.replicaId ?? -1);
  const isNamed = senderId >= 0 && metadata.view().broker(senderId) !== null;
  if (!isNamed && api !== "envelope") return false;
  const caller = callers.ofConnection(client, { request: "", clientId: "" });
  return caller.authorize(onCluster(Operation.CLUSTER_ACTION), { quiet: true });
}
