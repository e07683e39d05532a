// The paths of `workers/machine/host-entrypoint.ts` that its host needs too.

/** The request with which a controller hands over its leadership. */
export const RESIGN_PATH = "/resign";
/** Responds with the `ControllerStatus` as JSON, without the format document. */
export const STATUS_PATH = "/status";
