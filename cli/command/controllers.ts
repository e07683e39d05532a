// The state of single controllers.

import type { KafkaQuorum } from "../../src/client/generated/types.ts";
import type { ControllerEndpoint } from "../../src/controller/api/controller-facts.ts";

/** The addresses at which brokers connect to the controllers. */
export function endpointsOf({ endpoints }: Pick<KafkaQuorum, "endpoints">): ControllerEndpoint[] {
  return endpoints.map(({ controller_id: id, host, port }) => ({ id, host, port }));
}

/** The values of a metric in the text of `/metrics`, by controller id. */
export function metricByController(metrics: string, name: string): Map<number, number> {
  const samples = metrics.matchAll(
    new RegExp(`^${name}\\{controller_id="(\\d+)"\\} (\\S+)$`, "gm"),
  );
  return new Map([...samples].map(([, id, value]) => [Number(id), Number(value)]));
}

/** The addresses for controller.quorum.bootstrap.servers. The gateway of an earlier build has only the voters. */
export function bootstrapEndpointsOf({ bootstrap_endpoints: first = [], endpoints }: KafkaQuorum) {
  return endpointsOf({ endpoints: first.length > 0 ? first : endpoints });
}
