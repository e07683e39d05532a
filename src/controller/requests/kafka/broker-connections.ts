/**
 * Recognizes which connections belong to registered brokers. The failure detector watches those
 * connections, and at the connection limit, other clients are evicted first.
 */

import { AclOperation } from "../../../protocol/acl-vocabulary.ts";
import type { RequestOf } from "../../../protocol/apis.ts";
import { CONTROLLER_REPLICA_EPOCH } from "../../../raft/progress/observer-guard.ts";
import type { ContactConnection } from "../../../state/brokers/broker-contacts.ts";
import { clipped } from "../../engine/reporting/event-lines.ts";
import { onCluster } from "../authorization/authorization.ts";
import type { ConnectionClient } from "../authorization/callers.ts";
import type { DecodedRequest, FrameParts } from "./kafka-requests.ts";

/** The fields in which the requests of brokers name their sender. */
interface Sender {
  readonly brokerId?: number;
  readonly brokerEpoch?: bigint;
  readonly replicaId?: number;
  readonly replicaState?: { readonly replicaId: number };
}

/**
 * Whether a client with CLUSTER_ACTION has sent this request in a registered broker's name. Any
 * Envelope counts too, since it does not name its broker. Always false unless we are the active
 * controller, the only one whose connections brokers depend on.
 */
export function isFromBroker(
  { leadership, metadata, callers }: FrameParts,
  { api, body }: DecodedRequest,
  client: ConnectionClient,
): boolean {
  if (!leadership.isActive || body === null || api === "unregisterBroker") return false;
  const senderId = senderIdOf(body);
  const isNamed = senderId >= 0 && metadata.view().broker(senderId) !== null;
  if (!isNamed && api !== "envelope") return false;
  return mayActAsBroker(callers, client);
}

export function mayActAsBroker(callers: FrameParts["callers"], client: ConnectionClient): boolean {
  const caller = callers.ofConnection(client, { request: "", clientId: "" });
  return caller.authorize(onCluster(AclOperation.CLUSTER_ACTION), { quiet: true });
}

/**
 * Tells the failure detector about a broker's fetch or heartbeat. The client needs CLUSTER_ACTION.
 */
export function observeContact(
  parts: FrameParts,
  request: DecodedRequest,
  client: ConnectionClient,
  connection: ContactConnection,
): void {
  const { api, body } = request;
  const contacts = parts.leadership.active?.scope.detector.contacts;
  if (contacts === undefined || body === null) return;
  const isFetch = api === "fetch" || api === "fetchSnapshot";
  if ((!isFetch && api !== "brokerHeartbeat") || !isFromBroker(parts, request, client)) return;
  const brokerId = senderIdOf(body);
  const epoch = Number((body as Sender).brokerEpoch);
  if (isFetch) contacts.onFetch(connection, brokerId, parts.scheduler.nowMs);
  else if (parts.metadata.view().broker(brokerId)?.epoch === epoch)
    contacts.onHeartbeat(connection, brokerId);
}

/**
 * Notices a broker that was given a voter's node ID, and fails before it can register. It exits as
 * soon as it learns that its own ID is the leader, or when we refuse its fetch. If such a broker
 * does register, `BrokerMonitor` finds it.
 */
export function observeIdConflict(
  { replica, peerMessages, callers, brokerFaults, scheduler }: FrameParts,
  { api, body }: DecodedRequest,
  client: ConnectionClient,
  isRefused: boolean,
): void {
  if (api !== "fetch" || body === null) return;
  const senderId = senderIdOf(body);
  if (senderId !== replica.leaderId && !isRefused) return;
  if ((body as RequestOf<typeof api>).replicaState.replicaEpoch === CONTROLLER_REPLICA_EPOCH)
    return;
  const isVoterId = peerMessages.apachePeers.quorateVoters.some(({ id }) => id === senderId);
  if (isVoterId && mayActAsBroker(callers, client))
    brokerFaults.onIdConflict(senderId, scheduler.nowMs);
}

/**
 * Logs a node that was formatted for another cluster. It never registers, so the controllers would
 * otherwise show no trace of it. It retries constantly, but equal lines appear only once a minute.
 */
export function observeClusterId(
  { settings, events, scheduler }: FrameParts,
  { api, body }: DecodedRequest,
  { host }: ConnectionClient,
): void {
  if ((api !== "fetch" && api !== "brokerRegistration") || body === null) return;
  const { clusterId } = body as RequestOf<typeof api>;
  if (clusterId === null || clusterId === settings.document.clusterId) return;
  const fields = {
    host,
    nodeId: senderIdOf(body),
    nodeClusterId: clipped(clusterId),
    clusterId: settings.document.clusterId,
  };
  events.addRefusal("cluster-id-mismatch", fields, scheduler.nowMs);
}

/** -1 for a request that names no sender. */
function senderIdOf({ brokerId = -1, replicaId = -1, replicaState }: Sender): number {
  return Math.max(brokerId, replicaId, replicaState?.replicaId ?? -1);
}
