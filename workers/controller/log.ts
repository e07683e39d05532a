// The log of the Worker: one JSON object per line, whose fields the platform's log tools can query.

import { logJson } from "../../src/base/log-json.ts";
import type { LogFields } from "../../src/controller/quorum/event-lines.ts";

/** Writes one line. Values must not contain secrets or message contents. */
export function logLine(event: string, fields: LogFields): void {
  writeLine(logJson({ event, ...fields }));
}

/** Writes a JSON object with the current time as its last field. The line has left the process when the call returns. */
export function writeLine(json: string): void {
  console.log(`${json.slice(0, -1)},"time":"${new Date().toISOString()}"}`);
}

/** The message of a thrown value. */
export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
