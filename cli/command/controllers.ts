// The state of single controllers, and `quorate format-empty`.

import type { QuorateClient } from "../../src/client/quorate-client.ts";

/** The values of a metric in the text of `/metrics`, by controller id. */
export function metricByController(metrics: string, name: string): Map<number, number> {
  const samples = metrics.matchAll(
    new RegExp(`^${name}\\{controller_id="(\\d+)"\\} (\\S+)$`, "gm"),
  );
  return new Map([...samples].map(([, id, value]) => [Number(id), Number(value)]));
}

/** Formats the voters that have lost their storage; they then copy the log. Throws without an active controller. */
export async function formatEmptyControllers(client: QuorateClient): Promise<string[]> {
  const { value: quorum } = await client.quorum.get();
  const formatted = metricByController(
    (await client.gateway.metrics()).value,
    "quorate_controller_formatted",
  );
  const controllers = quorum.endpoints.map(({ controller_id: id, host, port }) => ({
    id,
    host,
    port,
  }));
  const empty = controllers.filter(({ id }) => formatted.get(id) === 0);
  if (empty.length === 0) return ["No controller is empty."];
  await client.cluster.create({ cluster_id: quorum.cluster_id, controllers });
  return empty.map(
    ({ id }) => `Formatted controller ${id}. It copies the log from the active controller.`,
  );
}
