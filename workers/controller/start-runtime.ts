// Starts the runtime of a controller, and reports a failed start as a fault.

import { UnsupportedStorageError } from "../../src/controller/format-store.ts";
import { controllerIdOfName } from "../bindings/controller-stub.ts";
import { clusterKeyOf, type Env } from "../bindings/env.ts";
import { localStorageOf } from "../bindings/host.ts";
import { hostFaultsOf } from "../bindings/host-faults.ts";
import { writeProbe } from "./platform/durable-sql.ts";
import { errorText, logLine } from "./log.ts";
import { quarantinedDamage } from "./faults/log-quarantine.ts";
import { ProbedRuntime } from "./runtime/probed-runtime.ts";
import type { Runtime, RuntimeOptions } from "./runtime/runtime.ts";

/**
 * A restart begins with a write. If the disk accepts none, every call to the controller fails with the error of the disk.
 * Otherwise the controller would reply to each call, and fail only at its next record.
 */
export function startRuntime(ctx: DurableObjectState, env: Env, options: RuntimeOptions): Runtime {
  const controllerId = controllerIdOfName(ctx.id.name);
  const faults = hostFaultsOf(controllerId, clusterKeyOf(env));
  try {
    if (faults.isAwaitingQuarantine)
      throw new Error("The host is copying the log into quarantine.");
    const isRestart = faults.onStart(Date.now());
    if (isRestart) {
      void writeProbe(ctx.storage, controllerId).then(() => faults.onWritten(Date.now()));
    } else {
      const damage = quarantinedDamage(env, controllerId);
      if (damage !== undefined) faults.onDamage(damage);
    }
    const isStorageComplete = !isRestart && localStorageOf(env)?.isComplete === true;
    return new ProbedRuntime(ctx, env, { ...options, isStorageComplete });
  } catch (error) {
    if (error instanceof UnsupportedStorageError)
      logLine("storage-unsupported", { controllerId, reason: error.message });
    const message = faults.onFailure(errorText(error), Date.now());
    // Without an abort, the platform keeps the open database, which stays read-only.
    ctx.abort(message);
    throw error;
  }
}
