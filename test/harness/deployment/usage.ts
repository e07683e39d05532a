/** What the Durable Objects of a deployment have used, in the units that Cloudflare bills. */

export interface Usage {
  /** Objects that were loaded into memory. */
  starts: number;
  /** Calls and WebSocket upgrades. */
  calls: number;
  alarms: number;
  /** WebSocket messages that have arrived at an object. */
  messages: number;
  rowsRead: number;
  /** Setting or deleting the alarm counts as one row. */
  rowsWritten: number;
}

export const NO_USAGE: Readonly<Usage> = {
  starts: 0,
  calls: 0,
  alarms: 0,
  messages: 0,
  rowsRead: 0,
  rowsWritten: 0,
};

/** Returns the usage since the previous request to this path, without calling an object. */
export const USAGE_PATH = "/usage";

/** Aborts the object of the controller in the parameter `id`. */
export const ABORT_PATH = "/abort";
