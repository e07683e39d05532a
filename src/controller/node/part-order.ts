/**
 * The order in which the parts of an open node act. Each step of a batch (`BatchSteps`) passes over
 * this one list, and the node's next deadline is the earliest of its entries.
 */

import type { ControllerParts } from "./controller-parts.ts";
import type { BatchSteps } from "./node-state.ts";

/** A part has only the steps that it needs. */
export type OrderedPart = Partial<BatchSteps>;

/** `sendRaftMessages` moves the messages of Raft to the effects of the node. */
export function orderParts(
  parts: ControllerParts,
  sendRaftMessages: () => void,
): readonly OrderedPart[] {
  const { replica, log, clock, leadership, apachePeers, metrics } = parts;
  return [
    // The clock and the messages of Raft depend on which voters are Apache's.
    { settle: (nowMs) => apachePeers.update(parts, nowMs) },

    // These two can make a leader resign, so they precede `leadership`: a controller with damaged
    // storage or a wrong clock does not become active first.
    parts.storageMonitor,
    {
      beginBatch: (nowMs) => clock.observe(nowMs),
      settle: (nowMs) => clock.settle(replica, log.endOffset, nowMs),
      nextDeadlineMs: () => clock.nextDeadlineMs(),
    },

    // Creates or drops the active controller, which the parts below use.
    leadership,

    // The first part with work at a deadline. Its slices are small, and the parts below can spend
    // the whole budget.
    parts.storageTasks,

    // Before the active controller, whose responses read the committed state.
    {
      settle: () => log.onCommit(replica.highWatermark),
      onDeadline: (nowMs) => log.onDeadline(nowMs),
      nextDeadlineMs: () => log.nextDeadlineMs(),
    },

    // `settle` sends the responses that have waited for a commit. `onDeadline` queues the periodic
    // tasks, so it precedes `scheduler`, which runs them.
    {
      settle: (nowMs) => leadership.active?.settle(nowMs),
      onDeadline: (nowMs) => leadership.active?.onDeadline(nowMs),
      nextDeadlineMs: () => leadership.active?.nextDeadlineMs() ?? Number.POSITIVE_INFINITY,
    },

    // The last part with work at a deadline, because it spends all that is left of the budget.
    parts.scheduler,

    // After the parts that append, and before Raft sends: a record that this controller cannot
    // apply must not reach a follower.
    parts.recordMonitor,

    // Reports a change of the voters to the host, and sends this controller's own requests to the
    // leader. No other part reads its results, so it can be anywhere.
    parts.ownMembership ?? {},

    // After the parts that append or resign, so that one response has all new batches. Sending
    // causes no further messages, so one call takes all of them.
    { settle: sendRaftMessages, nextDeadlineMs: () => replica.nextDeadlineMs() },

    // After Raft, because commits wait for its messages. The source comes first: under `quorate
    // follow` it updates the age of the copy, which the replies to reads report.
    parts.readSource,
    parts.reads,

    // These only report what the parts above have done.
    { settle: (nowMs) => metrics.observe(replica, log.endOffset, nowMs) },
    parts.brokerFaults,
    parts.configMonitor,
  ];
}
