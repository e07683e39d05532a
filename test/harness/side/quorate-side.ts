/** A quorum of three `quorate controller`. */

import { freePorts } from "../../../host/ports.ts";
import { Quorate, type QuorateOptions } from "../quorate.ts";
import type { KafkaSide, Member } from "./kafka-side.ts";

/**
 * The release of the Apache controllers, so that the same features are finalized, including
 * eligible leader replicas (KIP-966).
 */
export const RELEASE = "4.3";

export type QuorateSideOptions = Pick<
  QuorateOptions,
  "release" | "properties" | "inspectorPorts" | "onLine" | "votersLogIn"
>;

export type QuorateSide = KafkaSide & Pick<Quorate, "client" | "removeProperty">;

export async function startQuorate(options: QuorateSideOptions = {}): Promise<QuorateSide> {
  return quorateSide(await Quorate.start({ release: RELEASE, isLikeApache: true, ...options }));
}

/** Closing the side closes the quorum. */
export function quorateSide(quorate: Quorate): QuorateSide {
  const members = quorate.controllers.map(
    (controller): Member => ({
      id: controller.id,
      port: controller.kafkaPort,
      get pid() {
        return controller.pid;
      },
      kill: () => controller.kill(),
      start: () => controller.restart(),
    }),
  );
  return {
    name: "quorate",
    clusterId: quorate.clusterId,
    members,
    // Not from the start: with an inspector the engine creates a stack trace for every log line.
    restartInspected: async ({ id }) => {
      const [port = 0] = await freePorts(1);
      await quorate.controller(id).restart(port);
      return port;
    },
    client: (id) => quorate.client(id),
    removeProperty: (name) => quorate.removeProperty(name),
    close: () => quorate.close(),
  };
}
