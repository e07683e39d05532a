/** Tells the operator about requests that exceed a limit. */

import { APIS, type ApiName } from "../../../../protocol/apis.ts";
import { clipped } from "../../../engine/reporting/event-lines.ts";
import type { EventLog } from "../../../engine/reporting/event-log.ts";

export interface LoggingParts {
  readonly events: EventLog;
  readonly scheduler: { readonly nowMs: number };
}

/**
 * Logs which limit a client's request has exceeded. Usually the client itself cannot be told: its
 * connection is closed, or its broker reports UNKNOWN_SERVER_ERROR.
 */
export function logTooLarge(
  { events, scheduler }: LoggingParts,
  api: ApiName,
  { principal, host }: { readonly principal: string; readonly host: string },
  reason: string,
): void {
  const fields = { request: APIS[api].name, principal: clipped(principal), host, reason };
  events.addRefusal("request-too-large", fields, scheduler.nowMs);
}
