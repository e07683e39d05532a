// The state of single controllers, and `quorate format-empty`.

import type { KafkaQuorum } from "../../src/client/generated/types.ts";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import type { ControllerEndpoint } from "../../src/controller/api/controller-facts.ts";

/** The addresses at which brokers connect to the controllers. */
export function endpointsOf({ endpoints }: KafkaQuorum): ControllerEndpoint[] {
  return endpoints.map(({ controller_id: id, host, port }) => ({ id, host, port }));
}

/** The values of a metric in the text of `/metrics`, by controller id. */
export function metricByController(metrics: string, name: string): Map<number, number> {
  const samples = metrics.matchAll(
    new RegExp(`^${name}\\{controller_id="(\\d+)"\\} (\\S+)$`, "gm"),
  );
  return new Map([...samples].map(([, id, value]) => [Number(id), Number(value)]));
}

/** The ids of the voters that respond but are not formatted. */
function emptyVoters({ voters }: KafkaQuorum, metrics: string): number[] {
  const formatted = metricByController(metrics, "quorate_controller_formatted");
  return voters.map(({ replica_id: id }) => id).filter((id) => formatted.get(id) === 0);
}

/** Formats the voters that have lost their storage; they then copy the log. Throws without an active controller. */
export async function formatEmptyControllers(client: QuorateClient): Promise<string[]> {
  const { value: quorum } = await client.quorum.get();
  const controllers = endpointsOf(quorum);
  const empty = emptyVoters(quorum, (await client.gateway.metrics()).value);
  if (empty.length === 0) return ["No controller is empty."];
  await client.cluster.create({ cluster_id: quorum.cluster_id, controllers });
  return empty.map(
    (id) => `Formatted controller ${id}. It copies the log from the active controller.`,
  );
}
