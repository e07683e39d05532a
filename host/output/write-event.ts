// Writes events of the host in the form of the Worker's log.

import { logJson } from "../../src/base/log-json.ts";

/** Receives one line of the log: a JSON event, as `formatLine` expects it. */
export type WriteLine = (line: string) => void;

export function writeEvent(writeLine: WriteLine, event: string, fields: object): void {
  writeLine(logJson({ event, ...fields, time: new Date().toISOString() }));
}
