// The log of `quorate bridge` and `quorate dev`, which consists of sentences instead of events.

import { printable } from "../../host/output/table.ts";
import { writeEvent } from "../../host/output/write-event.ts";
import { isJson, write } from "../command/output.ts";

/** Prints a line of the log. With `--json` it becomes the event `message`, unless it is empty. */
export function logMessage(message: string): void {
  if (!isJson()) write(printable(message));
  else if (message !== "") writeEvent(write, "message", { message });
}
