/**
 * Passes the crash reports of supervisors to the failure detector, and responds to each once the
 * detector has decided. A supervisor that restarts the broker after the response thus finds the old
 * session ended. A report exists only in memory, so the gateway repeats it after a failover.
 */

import { ErrorCode } from "../../base/error-code.ts";
import type { BrokerState } from "../../state/model/metadata-view.ts";
import { notControllerMessage } from "../quorum/not-controller.ts";
import type { Responder } from "../quorum/responder.ts";
import type { CommitPipeline } from "./commit-pipeline.ts";
import type { DecisionScope } from "./decision-scope.ts";

interface Report {
  readonly broker: BrokerState;
  readonly reportedMs: number;
  readonly responder: Responder;
}

/**
 * Long enough to hear brokers that send a plain heartbeat every 2 s, and shorter than the gateway's
 * timeout for one attempt. The detector carries on after that.
 */
const MAX_WAIT_MS = 2500;
const POLL_MS = 20;

export class CrashReports {
  readonly #scope: DecisionScope;
  readonly #pipeline: CommitPipeline;
  readonly #waiting: Report[] = [];
  /** Infinity while no report waits, or a look at them is already queued. */
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(scope: DecisionScope, pipeline: CommitPipeline) {
    this.#scope = scope;
    this.#pipeline = pipeline;
  }

  /** `responder` gets `{ outcome }`, a `ReportOutcome`, once the log before it is committed. */
  add(broker: BrokerState, responder: Responder, nowMs: number): void {
    this.#scope.detector.onCrashReport(broker, nowMs);
    if (this.#waiting.length === 0) this.#dueMs = nowMs;
    this.#waiting.push({ broker, reportedMs: nowMs, responder });
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }

  /** Passes the next look at the reports to `queue`, so that it waits for a removal in progress. */
  queueDue(nowMs: number, queue: (step: (nowMs: number) => undefined) => void): void {
    if (nowMs < this.#dueMs) return;
    this.#dueMs = Number.POSITIVE_INFINITY;
    queue((startedMs) => this.#respond(startedMs));
  }

  /** Refers the waiting reports to the next leader. */
  close(): void {
    for (const { responder } of this.#waiting.splice(0))
      responder.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(-1), true);
  }

  #respond(nowMs: number): undefined {
    const { metadata, detector } = this.#scope;
    for (const report of this.#waiting.splice(0)) {
      const { broker, reportedMs, responder } = report;
      const current = metadata.view().broker(broker.brokerId);
      const isReplaced = current?.epoch !== broker.epoch;
      const outcome = isReplaced ? "fenced" : detector.reportOutcome(current, reportedMs, nowMs);
      if (outcome === "waiting" && nowMs < reportedMs + MAX_WAIT_MS) this.#waiting.push(report);
      else {
        // The audit log should name the sender of a report that has fenced a broker.
        const isChanged = outcome === "fenced" && !broker.fenced;
        this.#pipeline.confirm(
          (...refusal) => responder.refuse(...refusal),
          (at) => responder.respond({ outcome }, { ...at, isChanged }),
        );
      }
    }
    if (this.#waiting.length > 0) this.#dueMs = nowMs + POLL_MS;
  }
}
