/**
 * Finds each controller's faults, for `/metrics` and the list of members. A controller reports most
 * faults itself. But only a caller can see that it is down or that its timers have stopped, so the
 * gateway detects, logs and counts those two here. This class also remembers the last failed call,
 * so that `app.ts` can explain a 503.
 */

import { logJson } from "../../../src/base/log-json.ts";
import {
  type Fault,
  type FaultCounts,
  type FaultName,
  faultOfError,
} from "../../../src/controller/call-data/faults.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { GatewayReply } from "../../bindings/controller-rpc.ts";
import { errorText } from "../../bindings/log.ts";
import { type Timers, withDeadline } from "../../bindings/timers.ts";
import { askVoters, type ControllerTransport } from "./controller-transport.ts";
import { callCheckingTimers } from "./stopped-timers.ts";

export interface Observation {
  readonly controllerId: number;
  /** Null when the call has failed or timed out. */
  readonly reply: GatewayReply | null;
  readonly faults: readonly Fault[];
  /** Null without a reply. */
  readonly faultCounts: FaultCounts | null;
}

type ReportingRequest = Extract<ApiRequest, { kind: "member" | "metrics" }>;

/** The faults that only a caller can see. The host of the controller logs and counts the others. */
const SEEN_BY_GATEWAY: readonly FaultName[] = ["controller-down", "timers-stopped"];

export class FaultObserver {
  readonly #timers: Timers;
  readonly #writeLine: (line: string) => void;
  /** The fault that we saw in the last call to each controller, if there was one. */
  readonly #failures = new Map<number, Fault>();
  readonly #counts = new Map<number, FaultCounts>();
  #lastRejection: { readonly cause: unknown } | null = null;

  constructor(timers: Timers, writeLine: (line: string) => void) {
    this.#timers = timers;
    this.#writeLine = writeLine;
  }

  /**
   * The error of the last failed call to a controller. Each failure gets a new object, so a request
   * can tell whether one happened while it ran. Requests share their calls and the search for a
   * leader, so the error is relevant to all of them.
   */
  get lastRejection(): { readonly cause: unknown } | null {
    return this.#lastRejection;
  }

  /** The same transport, whose calls set `lastRejection`. */
  around(transport: ControllerTransport): ControllerTransport {
    const onError = (cause: unknown): never => {
      this.#lastRejection = { cause };
      throw cause;
    };
    return {
      ...transport,
      get nearestId() {
        return transport.nearestId ?? null;
      },
      ids: () => transport.ids(),
      call: (...args) => transport.call(...args).catch(onError),
    };
  }

  /** Calls all controllers at once, and returns the results in ID order. Never rejects. */
  async askEach(
    transport: ControllerTransport,
    request: ReportingRequest,
    timeoutMs: number,
  ): Promise<Observation[]> {
    const call = (id: number) =>
      callCheckingTimers(() => transport.call(id, request), this.#timers);
    const ask = (id: number): Promise<Observation> =>
      withDeadline(this.#timers, timeoutMs, call(id)).then(
        ({ reply, stoppedMs }) => this.#onReply(id, reply, stoppedMs),
        (error: unknown) => this.#onError(id, error),
      );
    return [...(await askVoters(transport, ask)).values()];
  }

  #onReply(controllerId: number, reply: GatewayReply, stoppedMs: number | null): Observation {
    const stopped = stoppedMs === null ? null : stoppedTimersFault(stoppedMs);
    this.#setFailure(controllerId, stopped);
    const { faults = [], faultCounts } = reply;
    return {
      controllerId,
      reply,
      faults: stopped === null ? faults : [...faults, stopped],
      faultCounts: { ...faultCounts, "controller-down": 0, ...this.#counts.get(controllerId) },
    };
  }

  #onError(controllerId: number, error: unknown): Observation {
    const message = errorText(error);
    const name = faultOfError(message) ?? "controller-down";
    const known = this.#failures.get(controllerId);
    const sinceMs = known?.name === name ? known.sinceMs : this.#timers.nowMs();
    const fault = { name, detail: message.replace(`${name}: `, ""), sinceMs };
    this.#setFailure(controllerId, fault);
    return { controllerId, reply: null, faults: [fault], faultCounts: null };
  }

  /** Logs the start and the end of a fault in `SEEN_BY_GATEWAY`. */
  #setFailure(controllerId: number, fault: Fault | null): void {
    const known = this.#failures.get(controllerId);
    if (fault === null) this.#failures.delete(controllerId);
    else this.#failures.set(controllerId, fault);
    if (known?.name === fault?.name) return;
    const nowMs = this.#timers.nowMs();
    const log = (event: string, fields: object): void =>
      this.#writeLine(logJson({ event, controllerId, ...fields }));
    if (known !== undefined && SEEN_BY_GATEWAY.includes(known.name))
      log("fault-cleared", { fault: known.name, durationMs: nowMs - known.sinceMs });
    if (fault === null || !SEEN_BY_GATEWAY.includes(fault.name)) return;
    const counts = this.#counts.get(controllerId) ?? {};
    this.#counts.set(controllerId, { ...counts, [fault.name]: (counts[fault.name] ?? 0) + 1 });
    log(fault.name, { detail: fault.detail });
  }
}

function stoppedTimersFault(sinceMs: number): Fault {
  const detail = `no timer has fired since ${new Date(sinceMs).toISOString()}`;
  return { name: "timers-stopped", detail, sinceMs };
}
