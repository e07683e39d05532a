// The log of the controllers: one JSON object per line, whose fields the platform's log tools can query.

import { logJson } from "../../src/base/log-json.ts";
import type { LogFields } from "../../src/controller/quorum/event-lines.ts";

/** Writes one line. Values must not contain secrets or message contents. */
export function logLine(event: string, fields: LogFields): void {
  console.log(logJson({ event, ...fields }));
}

/** The message of a thrown value. */
export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
