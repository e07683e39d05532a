// Keeps a controller's log within Cloudflare's limit of 256 KB for each invocation, beyond which
// the platform drops all lines. A line counts towards the object's newest invocation, and messages
// on a WebSocket do not begin one. A busy connection or a single large request can therefore reach
// the limit.
//
// An alarm is a new invocation, so we ring it well before the limit. If it does not arrive in time,
// further lines wait for it in memory.

import { logJson } from "../../../src/base/log-json.ts";
import type { LogFields } from "../../../src/controller/engine/reporting/event-lines.ts";
import { isCloudflare } from "../../bindings/host.ts";
import type { Log } from "../../bindings/log.ts";
import type { ControllerContext } from "./controller-context.ts";
import { ControllerTimer } from "./controller-timer.ts";

const RING_BYTES = 64 * 1024;
/** Leaves room for the invocation's own metadata, and for the stack trace of an abort. */
const MAX_INVOCATION_BYTES = 200 * 1024;
/** Enough for a request with 10,000 resources that have the longest names. */
const MAX_WAITING_BYTES = 4 * 1024 * 1024;
/** The time, the controller and the cluster that each line gets, and the platform's own fields. */
const LINE_OVERHEAD_BYTES = 256;

const encoder = new TextEncoder();

interface Line {
  readonly event: string;
  readonly fields: LogFields;
  readonly bytes: number;
}

/** Creates a controller's timer, and a log that uses its alarm if we are on Cloudflare. */
export function createTimerAndLog(
  { ctx, env, log }: ControllerContext,
  now: () => number,
  onDue: () => void,
): { readonly timer: ControllerTimer; readonly log: Log } {
  const isHosted = isCloudflare(env);
  const paced: PacedLog = new PacedLog(log, () => timer.ringAlarm());
  const timer = new ControllerTimer(ctx, now, onDue, isHosted, () => paced.onAlarm());
  return { timer, log: isHosted ? paced.write : log };
}

export class PacedLog {
  readonly #log: Log;
  readonly #ringAlarm: () => void;
  /** Since the last alarm. Other invocations also reset the platform's count, but not ours. */
  #writtenBytes = 0;
  #waiting: Line[] = [];
  #waitingBytes = 0;
  #droppedCount = 0;

  constructor(log: Log, ringAlarm: () => void) {
    this.#log = log;
    this.#ringAlarm = ringAlarm;
  }

  /** Writes a line now, or after an alarm if there is no room for it. Lines keep their order. */
  readonly write: Log = (event, fields = {}) => {
    const line = { event, fields, bytes: bytesOf(fields) };
    if (this.#waiting.length === 0 && this.#hasRoom(line)) this.#writeNow(line);
    else this.#hold(line);
    this.#ringIfNeeded();
  };

  /** To be called at the start of each alarm. Writes as many waiting lines as it has room for. */
  onAlarm(): void {
    this.#writtenBytes = 0;
    if (this.#waiting.length === 0) return;
    if (this.#droppedCount > 0) this.#log("log-lines-dropped", { count: this.#droppedCount });
    this.#droppedCount = 0;
    let count = 0;
    for (const line of this.#waiting) {
      if (count > 0 && !this.#hasRoom(line)) break;
      this.#writeNow(line);
      this.#waitingBytes -= line.bytes;
      count += 1;
    }
    this.#waiting = this.#waiting.slice(count);
    if (this.#waiting.length === 0) this.#log("log-caught-up");
    this.#ringIfNeeded();
  }

  #hasRoom({ bytes }: Line): boolean {
    return this.#writtenBytes + bytes <= MAX_INVOCATION_BYTES;
  }

  #writeNow({ event, fields, bytes }: Line): void {
    this.#writtenBytes += bytes;
    this.#log(event, fields);
  }

  #hold(line: Line): void {
    // A restart would lose the waiting lines. This line then shows that the log has a gap.
    if (this.#waiting.length === 0) this.#log("log-delayed");
    // Any client can cause lines about refusals, so they must not crowd out the others.
    const isRefusal = line.event === "audit" && line.fields.outcome !== "changed";
    if (this.#waitingBytes >= MAX_WAITING_BYTES / (isRefusal ? 8 : 1)) {
      this.#droppedCount += 1;
      return;
    }
    this.#waiting.push(line);
    this.#waitingBytes += line.bytes;
  }

  #ringIfNeeded(): void {
    if (this.#writtenBytes >= RING_BYTES || this.#waiting.length > 0) this.#ringAlarm();
  }
}

/** The platform stores a line as a JSON string, so it escapes our JSON once more. */
function bytesOf(fields: LogFields): number {
  return encoder.encode(JSON.stringify(logJson(fields))).length + LINE_OVERHEAD_BYTES;
}
