/** Creates the objects that a node has in every state. They last as long as the node. */

import { Prng } from "../../base/prng.ts";
import { WorkBudget } from "../../base/work-budget.ts";
import { MemoryBudget } from "../../limits/memory-budget.ts";
import type { Endpoint } from "../../raft/membership/voter-set.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import { controllerConfig } from "../config/controller-config.ts";
import { ControllerMetrics } from "../engine/reporting/controller-metrics.ts";
import { EventLog } from "../engine/reporting/event-log.ts";
import { Faults } from "../engine/reporting/faults.ts";
import { QuorumOrigin } from "../migration/restore/generation.ts";
import { receiverId } from "../quorum/hosted-quorum.ts";
import { CloneMonitor } from "../quorum/peers/clone-monitor.ts";
import {
  type PeerCall,
  PeerMessages,
  type UnaddressedCall,
} from "../quorum/peers/peer-messages.ts";
import { PeerMonitor } from "../quorum/peers/peer-monitor.ts";
import type { PartOutbox } from "./node-outbox.ts";
import type { NodeOptions } from "./part-event.ts";

/** What the current state of the node knows about the addresses of the other controllers. */
interface Addresses {
  readonly document: FormatDocument | null;
  endpointOf(id: number): Endpoint | null;
}

export type NodeContext = ReturnType<typeof createContext>;

export function createContext(
  options: NodeOptions,
  outbox: PartOutbox,
  currentState: () => Addresses,
) {
  const { nowMs } = options;
  const config = controllerConfig(options.properties);
  const events = new EventLog();
  const faults = new Faults(events, options.faultCounts);
  const peerMessages = new PeerMessages(
    (call) => outbox.push(addressed(call, currentState())),
    config.timing.requestTimeoutMs,
  );
  return {
    controllerId: options.controllerId,
    observerChunkBytes: options.observerChunkBytes,
    checksListeners: options.checksListeners === true,
    regionRanks: options.regionRanks,
    config,
    kept: options.kept,
    outbox,
    events,
    faults,
    peerMessages,
    prng: new Prng(options.seed),
    budget: new WorkBudget(options.workBudget),
    memory: new MemoryBudget(config.clientBufferBytes, options.isolateMemory),
    metrics: new ControllerMetrics(nowMs),
    origin: new QuorumOrigin(),
    clones: new CloneMonitor(peerMessages, options.document, config.properties, nowMs),
    peerMonitor: new PeerMonitor(faults),
  };
}

/** Adds what the host needs to find the receiver of a call. */
export function addressed(call: UnaddressedCall, state: Addresses): PeerCall {
  const endpoint = call.endpoint ?? state.endpointOf(call.voterId);
  return { ...call, voterId: receiverId(call.voterId, state.document), endpoint };
}
