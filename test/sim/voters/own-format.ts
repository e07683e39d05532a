/** What the host of a controller that was formatted alone passes to it. */

import { type OwnFormat, ownFormat } from "../../harness/controller/cluster-options.ts";
import type { ControllerHost } from "../world/controller-host.ts";
import type { World } from "../world/world.ts";

/** Nothing responds at this host. */
export const WRONG_HOST = "wrong.invalid";

/** Undefined in a world whose controllers share one format document. */
export function ownFormatOf(
  { plan, document: shared, isRestored }: World,
  { id, directoryId, hasLostDisk }: ControllerHost,
): OwnFormat | undefined {
  if (isRestored) return undefined;
  if (plan.isStatic) {
    const own = ownFormat(shared, id, "static");
    if (!plan.misadvertisedIds?.includes(id)) return own;
    const advertised = `QUORUM://${WRONG_HOST}:9093`;
    return { ...own, properties: { ...own.properties, "advertised.listeners": advertised } };
  }
  if (plan.voterChanges === undefined) return undefined;
  const { initialVoters, autoJoins, startsStatic } = plan.voterChanges;
  const isInitial = id <= initialVoters && !hasLostDisk;
  const initial = shared.controllers.slice(0, initialVoters);
  const { document, properties } =
    isInitial && startsStatic
      ? ownFormat(shared, id, "static", initial)
      : ownFormat(shared, id, "leader");
  const controllers = isInitial && !startsStatic ? initial : [];
  // Without a log, only these lead from a formerly static voter to those that were added.
  const servers = ownFormat(shared, id, "leader").properties;
  return {
    document: { ...document, node: { id, directoryId }, controllers },
    properties: {
      ...servers,
      ...properties,
      "controller.quorum.auto.join.enable": String(autoJoins),
    },
  };
}
