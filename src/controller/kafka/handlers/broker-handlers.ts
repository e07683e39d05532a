/** Handlers for the requests of brokers: registration, heartbeats, ISR changes, producer ids, log directories. */

import { decideBrokerHeartbeat } from "../../../state/brokers/decide-broker-heartbeat.ts";
import { decideBrokerRegistration } from "../../../state/brokers/decide-broker-registration.ts";
import { decideAllocateProducerIds } from "../../../state/brokers/decide-producer-ids.ts";
import { decideUnregisterBroker } from "../../../state/brokers/decide-unregister-broker.ts";
import { decideAlterPartition } from "../../../state/partitions/decide-alter-partition.ts";
import { decideAssignReplicasToDirs } from "../../../state/partitions/decide-assign-replicas-to-dirs.ts";
import { departureContext } from "../../quorum/broker-monitor.ts";
import { divisibleMutation } from "./divisible-mutation.ts";
import { type Handlers, inParts, mutation } from "./handler.ts";

export const BROKER_HANDLERS = {
  alterPartition: divisibleMutation<"alterPartition">("topics", (quorum, request, { version }) =>
    decideAlterPartition(request, quorum.view(), { version }),
  ),
  brokerRegistration: mutation((quorum, request, { nowMs }) => {
    const { clusterId } = quorum.document;
    const context = { clusterId, ...departureContext(quorum, nowMs) };
    return quorum.sessions.apply(decideBrokerRegistration(request, quorum.view(), context));
  }),
  // The session is renewed from the time at which the heartbeat arrived, however long it has waited.
  brokerHeartbeat: mutation((quorum, request, { nowMs, receivedMs = nowMs }) =>
    quorum.sessions.apply(
      decideBrokerHeartbeat(request, quorum.view(), departureContext(quorum, receivedMs)),
    ),
  ),
  unregisterBroker: mutation((quorum, request) =>
    inParts(
      quorum,
      quorum.sessions.applyParts(decideUnregisterBroker(request, () => quorum.view(), quorum)),
    ),
  ),
  allocateProducerIds: mutation((quorum, request) =>
    decideAllocateProducerIds(request, quorum.view()),
  ),
  assignReplicasToDirs: divisibleMutation<"assignReplicasToDirs">(
    "directories",
    (quorum, request) => decideAssignReplicasToDirs(request, quorum.view()),
  ),
} satisfies Handlers;
