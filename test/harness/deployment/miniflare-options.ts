/**
 * The options of Miniflare that correspond to wrangler.toml, without the script and its variables.
 */

import { COMPATIBILITY } from "../../../host/workerd/process-config.ts";

export const WORKER_OPTIONS = {
  modules: true as const,
  // Requests come from Amsterdam. Miniflare would otherwise download the place of this machine.
  cf: { colo: "AMS", continent: "EU", latitude: "52.37", longitude: "4.89" },
  ...COMPATIBILITY,
  durableObjects: {
    CONTROLLER: { className: "ControllerObject", useSQLite: true },
    REGISTRY: { className: "RegistryObject", useSQLite: true },
  },
  r2Buckets: ["BACKUPS"],
  unsafeTriggerHandlers: true,
};

/** A value of CONTROLLER_IDS with the IDs from 1 on, which are easier to read than the defaults. */
export function smallIds(count: number): string {
  return Array.from({ length: count }, (_, index) => index + 1).join();
}
