// The log of the controllers: one JSON object per line, whose fields the platform's log tools can query.

import { logJson } from "../../src/base/log-json.ts";
import type { LogFields } from "../../src/controller/quorum/event-lines.ts";
import { BufferedLog } from "../bindings/buffered-log.ts";

/** Writes one line. Values must not contain secrets or message contents. */
export function logLine(event: string, fields: LogFields): void {
  console.log(logJson({ event, ...fields }));
}

/** The lines that the node of one controller produces. */
export class NodeLog {
  readonly #controllerId: number;
  readonly #isBuffered: boolean;
  readonly #auditLines = new BufferedLog((fields: LogFields) => this.#lineOf("audit", fields));

  /** With `isBuffered`, the audit lines of Kafka requests share writes: one for each would limit the rate of changes. */
  constructor(controllerId: number, isBuffered: boolean) {
    this.#controllerId = controllerId;
    this.#isBuffered = isBuffered;
  }

  /** `fields` must not be empty. */
  write(event: string, fields: LogFields): void {
    if (this.#isBuffered && event === "audit" && fields.clientId !== undefined) {
      this.#auditLines.write(fields);
      return;
    }
    this.#auditLines.flush();
    console.log(this.#lineOf(event, fields));
  }

  #lineOf(event: string, fields: LogFields): string {
    return `{"event":"${event}","controllerId":${this.#controllerId},${logJson(fields).slice(1)}`;
  }
}

/** The message of a thrown value. */
export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
