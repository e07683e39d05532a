// Connects the controller of a machine to the others: with Kafka's protocol, through the dialer of
// its host.

import { machineOf } from "../bindings/host.ts";
import { withLastEndpoints } from "../bindings/known-controllers.ts";
import type { ConnectPeers } from "../controller/peers/peer-transport.ts";
import { KafkaTransport } from "./kafka-transport.ts";
import { RelayedCalls } from "./relayed-calls.ts";

/** Creates the connections. Besides Raft's messages, they carry the calls that gateways relay. */
export const dialPeers: ConnectPeers = (env, { quorum, onEvent, log, controller, write }) => {
  const host = machineOf(env);
  const transport = new KafkaTransport({
    dialer: host.dialer,
    ownId: host.controllerId,
    quorum: () => withLastEndpoints(quorum()),
    onOrigin: (origin) => onEvent({ kind: "peer-origin", origin }),
    onProblem: (id, problem) => onEvent({ kind: "peer-problem", id, problem }),
    onSoftware: (id, software) => onEvent({ kind: "peer-software", id, software }),
    log,
  });
  const calls = new RelayedCalls({ controller, write });
  return {
    transport,
    start: () => transport.start(),
    relay: (controllerId, call) => transport.relay(controllerId, call),
    serve: (effect) => void calls.serve(effect),
  };
};
