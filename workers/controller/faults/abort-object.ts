// Ends a controller whose transaction has failed. The platform discards the writes of that
// transaction, and the next request restarts the object from its storage.

import { DamageError } from "../../../src/base/damage-error.ts";
import { errorText } from "../../bindings/log.ts";
import type { ControllerContext } from "../platform/controller-context.ts";
import { needsQuarantine } from "./log-quarantine.ts";

/** Records the error for the next start, and aborts the object. */
export function abortObject(context: ControllerContext, error: unknown): never {
  const { ctx, controllerId, faults, log } = context;
  const reason = errorText(error);
  const stack = error instanceof Error ? (error.stack ?? "") : "";
  if (error instanceof DamageError) recordDamage(context, error);
  else log("controller-aborted", { reason, stack });
  ctx.abort(faults.onFailure(`controller ${controllerId} aborted: ${reason}`, Date.now()));
  throw error;
}

/** Remembers the damage, so that the restarted node can report and repair it. */
function recordDamage(context: ControllerContext, damage: DamageError): void {
  const { env, controllerId, faults, log } = context;
  faults.onDamage(damage);
  if (!needsQuarantine(env, controllerId, damage)) return;
  faults.isAwaitingQuarantine = true;
  log("quarantine-requested", { detail: damage.detail, ...damage.lostOffsets });
}
