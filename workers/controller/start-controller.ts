// Starts a controller, and reports a failed start as a fault.

import { UnsupportedStorageError } from "../../src/controller/storage/format-store.ts";
import { controllerIdOfName } from "../bindings/controller-stub.ts";
import { clusterKeyOf, type Env } from "../bindings/env.ts";
import { localStorageOf } from "../bindings/host.ts";
import { hostFaultsOf } from "../bindings/host-faults.ts";
import { controllerLog, errorText, logLine } from "../bindings/log.ts";
import { type RunningController, type StartOptions, wireController } from "./controller-wiring.ts";
import { quarantinedDamage } from "./faults/log-quarantine.ts";
import { writeProbe } from "./platform/durable-sql.ts";

/**
 * Starts the controller in this object, or aborts the object if that fails.
 *
 * A restart begins with a test write. If the disk is still broken, every call to the controller
 * then fails with the disk's error. Without that write, the controller would look healthy until it
 * had to store its next record.
 */
export function startController(
  ctx: DurableObjectState,
  env: Env,
  options: StartOptions,
): RunningController {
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
    if (Number.isNaN(controllerId)) throw new Error("Cannot start controller: unknown name");
    const context = { ctx, env, controllerId, faults, log: controllerLog(controllerId, env) };
    const controller = wireController(context, options, isStorageComplete);
    controller.peerConnections.start();
    controller.voters.update();
    // Sends the node's first effects, such as a fetch to the last known leader.
    controller.runtime.enqueue({ kind: "tick" });
    return controller;
  } catch (error) {
    if (error instanceof UnsupportedStorageError)
      logLine("storage-unsupported", { controllerId, reason: error.message });
    const message = faults.onFailure(errorText(error), Date.now());
    // Without an abort, the platform keeps the open database, which stays read-only.
    ctx.abort(message);
    throw error;
  }
}
