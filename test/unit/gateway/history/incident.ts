/** A cluster in which a broker has failed, for the tests of the history. */

import type { ApiResponse } from "../../../../client/quorate-client.ts";
import { present } from "../../../../src/base/assert.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

export type Incident = Awaited<ReturnType<typeof incident>>;

/** The offset of a response. */
export async function offsetOf(call: Promise<ApiResponse<unknown>>): Promise<number> {
  return present((await call).offset, "the response has an offset");
}

/**
 * Creates two topics on the brokers 101 and 102, runs `prepare`, and lets the session of broker 101
 * expire. orders/0 then has a new leader, orders/1 has lost a follower, solo/0 is offline and
 * solo/1 is unchanged.
 */
export async function incident(
  prepare?: (gateway: LiveGateway) => Promise<unknown>,
  more: Readonly<Record<string, string>> = {},
) {
  const properties = {
    ...WITH_AUTHORIZER,
    "delegation.token.secret.key": "a secret",
    "super.users": "User:admin",
    ...more,
  };
  const gateway = await LiveGateway.secured(151, { metadataVersion: 33, properties });
  const { client } = liveClient(gateway);
  const [, broker_epoch = 0] = await gateway.join(101, 102);
  // Otherwise the last registration could land among the changes that the tests expect.
  while ((await client.controllers.list().all()).length < 3) gateway.cluster.run(10);
  const replicas_assignments = { 0: [101, 102], 1: [102, 101] };
  const created = await offsetOf(
    client.topics.create({ topic_name: "orders", replicas_assignments }),
  );
  await client.topics.create({ topic_name: "solo", replicas_assignments: { 0: [101], 1: [102] } });
  await prepare?.(gateway);
  const healthy = await offsetOf(client.log.batch());
  while (!(await client.brokers.get(101)).value.is_fenced) {
    gateway.cluster.run(1000);
    await gateway.ask("POST", "/brokers/102/heartbeats", {
      broker_epoch,
      current_metadata_offset: healthy,
    });
  }
  return { gateway, client, created, healthy, fenced: await offsetOf(client.log.batch()) };
}
