/** What the host of a controller that was formatted alone passes to it. */

import { type OwnFormat, ownFormat } from "../../../harness/controller/cluster-options.ts";
import type { ControllerHost } from "../world/controller-host.ts";
import type { World } from "../world/world.ts";

/** Undefined in a world whose controllers share one format document. */
export function ownFormatOf(
  { plan, document: shared }: World,
  { id, directoryId, hasLostDisk }: ControllerHost,
): OwnFormat | undefined {
  if (plan.isStatic) return ownFormat(shared, id, "static");
  if (plan.voterChanges === undefined) return undefined;
  const { initialVoters, autoJoins } = plan.voterChanges;
  const { document, properties } = ownFormat(shared, id, "leader");
  const isInitial = id <= initialVoters && !hasLostDisk;
  const controllers = isInitial ? shared.controllers.slice(0, initialVoters) : [];
  return {
    document: { ...document, node: { id, directoryId }, controllers },
    properties: { ...properties, "controller.quorum.auto.join.enable": String(autoJoins) },
  };
}
