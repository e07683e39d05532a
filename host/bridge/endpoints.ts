// The addresses of the controllers, as the gateway describes them.

import type { KafkaQuorum } from "../../client/generated/types.ts";
import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";

/** The addresses at which brokers connect to the controllers. */
export function endpointsOf({ endpoints }: Pick<KafkaQuorum, "endpoints">): ControllerEndpoint[] {
  return endpoints.map(({ controller_id: id, host, port }) => ({ id, host, port }));
}

/**
 * The addresses for controller.quorum.bootstrap.servers. Without bootstrap endpoints, they are
 * those of the voters.
 */
export function bootstrapEndpointsOf({ bootstrap_endpoints: first, endpoints }: KafkaQuorum) {
  return endpointsOf({ endpoints: first.length > 0 ? first : endpoints });
}
