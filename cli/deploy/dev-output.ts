// Turns the output of `wrangler dev` into the log of `quorate dev`.

import { stripVTControlCharacters } from "node:util";
import { isEventLine } from "../../host/output/log-event.ts";
import { printable } from "../../host/output/table.ts";
import { DISCONNECT_WARNING } from "../../host/workerd/repeated-warnings.ts";
import { EXPECTED_RESTART } from "../../workers/bindings/lifecycle.ts";
import { isJson } from "../command/output.ts";
import { formatLine, type LogFormat } from "../server/event-lines.ts";

/** The gateway logs each request itself. */
const REQUEST_LINE = /^\[wrangler:info\] [A-Z]+ \//;
/**
 * Printed for each call and socket that a deliberate restart ends. Their callers retry, and the
 * Worker logs the cause.
 */
const RESTART_LINE = new RegExp(
  `^\\S+ \\[ERROR\\] Uncaught .*Error: (?:Cannot handle call: )?${EXPECTED_RESTART}: `,
);

/**
 * Filters one of Wrangler's two streams. The returned function gives the text to print for a line,
 * or null.
 */
export function wranglerFilter(format: LogFormat): (line: string) => string | null {
  let isOmitted = false;
  return (colored) => {
    const line = stripVTControlCharacters(colored);
    const isHarmless = RESTART_LINE.test(line) || line.startsWith(DISCONNECT_WARNING);
    // A message continues with empty lines and an indented stack.
    isOmitted = isHarmless || (isOmitted && /^(?:\s|$)/.test(line));
    if (isOmitted || REQUEST_LINE.test(line)) return null;
    if (isEventLine(line)) return formatLine(line, format, new Date());
    if (!isJson()) return printable(line);
    return line === "" ? null : formatLine(line, "json", new Date());
  };
}
