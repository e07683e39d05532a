/**
 * Recognizes the connections of registered brokers, which the failure detector monitors and a limit
 * on connections evicts last.
 */

import { AclOperation } from "../../../protocol/acl-vocabulary.ts";
import type { RequestOf } from "../../../protocol/apis.ts";
import { CONTROLLER_REPLICA_EPOCH } from "../../../raft/progress/observer-guard.ts";
import type { ContactConnection } from "../../../state/brokers/broker-contacts.ts";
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
 * True when a client with CLUSTER_ACTION sends a request in the name of a registered broker, or
 * forwards one: an Envelope does not name its broker. Only the active controller has connections
 * that brokers depend on.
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
 * Shows a request to the failure detector. A client without CLUSTER_ACTION never counts as a
 * broker.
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
 * Notices a broker that has the node ID of a voter and will therefore never register: it exits as
 * soon as it learns that this ID leads, or when its fetch in the name of the voter is refused. The
 * active controller finds the other brokers with such an ID among the registered ones.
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

/** -1 for a request that names no sender. */
function senderIdOf({ brokerId = -1, replicaId = -1, replicaState }: Sender): number {
  return Math.max(brokerId, replicaId, replicaState?.replicaId ?? -1);
}
