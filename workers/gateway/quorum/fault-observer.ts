/** Asks all controllers at once, and finds the faults of each: those that it reports, or the reason why it does not reply. */

import { logJson } from "../../../src/base/log-json.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/api/api.ts";
import {
  type Fault,
  type FaultCounts,
  type FaultReport,
  faultOfError,
} from "../../../src/controller/api/faults.ts";
import { type Timers, withDeadline } from "../http/timers.ts";
import { askVoters, type ControllerDirectory } from "./controller-directory.ts";

export interface Observation {
  readonly controllerId: number;
  /** Null when the call has failed or timed out. */
  readonly reply: ApiReply | null;
  readonly faults: readonly Fault[];
  /** Null without a reply. */
  readonly faultCounts: FaultCounts | null;
}

type ReportingRequest = Extract<ApiRequest, { kind: "member" | "metrics" }>;

export class FaultObserver {
  readonly #timers: Timers;
  readonly #writeLine: (line: string) => void;
  /** By the id of each controller whose last call has failed. */
  readonly #failures = new Map<number, Fault>();
  readonly #downCounts = new Map<number, number>();

  constructor(timers: Timers, writeLine: (line: string) => void) {
    this.#timers = timers;
    this.#writeLine = writeLine;
  }

  /** Never rejects. The result is in the order of the controller ids. */
  async askEach(
    directory: ControllerDirectory,
    request: ReportingRequest,
    timeoutMs: number,
  ): Promise<Observation[]> {
    const ask = (id: number): Promise<Observation> =>
      withDeadline(this.#timers, timeoutMs, directory.call(id, request)).then(
        (reply) => this.#onReply(id, reply),
        (error: unknown) => this.#onError(id, error),
      );
    return [...(await askVoters(directory, ask)).values()];
  }

  #onReply(controllerId: number, reply: ApiReply): Observation {
    this.#setFailure(controllerId, null);
    const { faults = [], faultCounts } = reply as Partial<FaultReport>;
    const down = { "controller-down": this.#downCounts.get(controllerId) ?? 0 };
    return { controllerId, reply, faults, faultCounts: { ...faultCounts, ...down } };
  }

  #onError(controllerId: number, error: unknown): Observation {
    const message = error instanceof Error ? error.message : String(error);
    const name = faultOfError(message) ?? "controller-down";
    const known = this.#failures.get(controllerId);
    const sinceMs = known?.name === name ? known.sinceMs : this.#timers.nowMs();
    const fault = { name, detail: message.replace(`${name}: `, ""), sinceMs };
    this.#setFailure(controllerId, fault);
    return { controllerId, reply: null, faults: [fault], faultCounts: null };
  }

  /** Logs the start and the end of "controller-down". The host of the controller logs the other faults. */
  #setFailure(controllerId: number, fault: Fault | null): void {
    const known = this.#failures.get(controllerId);
    if (fault === null) this.#failures.delete(controllerId);
    else this.#failures.set(controllerId, fault);
    if (known?.name === fault?.name) return;
    const nowMs = this.#timers.nowMs();
    const log = (event: string, fields: object): void =>
      this.#writeLine(logJson({ event, controllerId, ...fields }));
    if (known?.name === "controller-down") {
      log("fault-cleared", { fault: known.name, durationMs: nowMs - known.sinceMs });
    } else if (fault?.name === "controller-down") {
      this.#downCounts.set(controllerId, (this.#downCounts.get(controllerId) ?? 0) + 1);
      log(fault.name, { detail: fault.detail });
    }
  }
}
