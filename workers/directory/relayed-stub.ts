// The calls of a gateway to a controller in another process. They use the Kafka connections of the local controller, because
// those of a gateway end with its request.

import { localController } from "../bindings/controller-stub.ts";
import type { ControllerRpc, Env, Relay, RelayedCall } from "../bindings/env.ts";
import { hostFaultsOf } from "../bindings/host-faults.ts";
import { knownQuorum } from "../bindings/known-controllers.ts";
import { withSecret } from "../gateway/auth/bearer.ts";
import { KafkaTransport } from "../transport/kafka-transport.ts";

export function relayedStub(env: Env, controllerId: number): Omit<ControllerRpc, "fetch"> {
  return {
    api: (request) => relay(env, controllerId, { method: "api", request: withSecret(request) }),
    reads: (requests) =>
      relay(env, controllerId, { method: "reads", requests: requests.map(withSecret) }) as Promise<
        unknown[]
      >,
  };
}

/** The requests of `call` have passed `withSecret`. */
export async function relay(env: Env, controllerId: number, call: RelayedCall): Promise<unknown> {
  const ownId = Number(env.CONTROLLER_ID);
  const dialer = hostFaultsOf(ownId).isFailing ? env.DIALER : undefined;
  if (dialer === undefined)
    return (localController(env, ownId) as unknown as Relay).relay(controllerId, call);
  // A connection for each call is slow, but keeps the API available beside a controller with a full or damaged disk.
  const transport = new KafkaTransport({ dialer, ownId, quorum: knownQuorum, log: () => {} });
  try {
    return await transport.relay(controllerId, call);
  } finally {
    transport.close();
  }
}
