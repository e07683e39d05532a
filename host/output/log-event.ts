// Recognizes the lines of the Worker in the output of a workerd process.

/** A line of the log. docs/reference/logs.md lists the fields of each event. */
export type LogEvent = { readonly event: string } & Readonly<Record<string, unknown>>;

/** Whether a line comes from the Worker. Others are messages of workerd or of `quorate start`. */
export function isEventLine(line: string): boolean {
  return line.startsWith('{"event":"') && line.endsWith("}");
}

/** Returns null if the line is not a complete event. */
export function parseEvent(line: string): LogEvent | null {
  try {
    return isEventLine(line) ? JSON.parse(line) : null;
  } catch {
    return null;
  }
}
