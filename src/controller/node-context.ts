/** Creates the objects that a node has in every state. They last as long as the node. */

import { Prng } from "../base/prng.ts";
import { WorkBudget } from "../base/work-budget.ts";
import { MemoryBudget } from "../limits/memory-budget.ts";
import type { Endpoint } from "../raft/membership/voter-set.ts";
import type { FormatDocument } from "./api/format-document.ts";
import { controllerConfig } from "./config/controller-config.ts";
import { CloneWatch } from "./health/clone-watch.ts";
import { Faults } from "./health/faults.ts";
import { type PeerCall, PeerMessages, type UnaddressedCall } from "./health/peer-messages.ts";
import { PeerWatch } from "./health/peer-watch.ts";
import type { NodeOptions } from "./node-event.ts";
import { NodeOutbox } from "./node-outbox.ts";
import { receiverId } from "./quorum/hosted-quorum.ts";
import { ControllerMetrics } from "./reporting/controller-metrics.ts";
import { EventLog } from "./reporting/event-log.ts";
import { QuorumOrigin } from "./restore/generation.ts";

/** What the current state of the node knows about the addresses of the other controllers. */
interface Addresses {
  readonly document: FormatDocument | null;
  endpointOf(id: number): Endpoint | null;
}

export type NodeContext = ReturnType<typeof createContext>;

export function createContext(options: NodeOptions, currentState: () => Addresses) {
  const { nowMs } = options;
  const config = controllerConfig(options.properties);
  const outbox = new NodeOutbox();
  const events = new EventLog();
  const faults = new Faults(events, options.faultCounts);
  const peerMessages = new PeerMessages(
    (call) => outbox.push(addressed(call, currentState())),
    config.timing.requestTimeoutMs,
  );
  return {
    controllerId: options.controllerId,
    observerPartBytes: options.observerPartBytes,
    checksListeners: options.checksListeners === true,
    config,
    outbox,
    events,
    faults,
    peerMessages,
    prng: new Prng(options.seed),
    budget: new WorkBudget(options.workBudget),
    memory: new MemoryBudget(config.clientBufferBytes, options.isolateMemory),
    metrics: new ControllerMetrics(nowMs),
    origin: new QuorumOrigin(),
    clones: new CloneWatch(peerMessages, options.document, config.properties, nowMs),
    peerWatch: new PeerWatch(faults),
  };
}

/** Adds what the host needs to find the receiver of a call. */
export function addressed(call: UnaddressedCall, state: Addresses): PeerCall {
  const endpoint = call.endpoint ?? state.endpointOf(call.voterId);
  return { ...call, voterId: receiverId(call.voterId, state.document), endpoint };
}
