// The log of the Worker: one JSON object per line, whose fields the platform's log tools can query.

import { logJson } from "../../src/base/log-json.ts";
import type { LogFields } from "../../src/controller/engine/reporting/event-lines.ts";
import { clusterField, type Env } from "./env.ts";

export type Log = (event: string, fields?: LogFields) => void;

/**
 * Writes one line, which has left the process when the call returns. Values must not contain
 * secrets or message contents.
 */
export function logLine(event: string, fields: LogFields): void {
  console.log(withTime(logJson({ event, ...fields })));
}

/** A log whose lines name the controller, and its cluster if that has a name. */
export function controllerLog(controllerId: number, env: Env): Log {
  return (event, fields) => logLine(event, { controllerId, ...fields, ...clusterField(env) });
}

/** Adds the current time to a JSON object, as its last field. */
export function withTime(json: string): string {
  return `${json.slice(0, -1)},"time":"${new Date().toISOString()}"}`;
}

/** The message of a thrown value. */
export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
