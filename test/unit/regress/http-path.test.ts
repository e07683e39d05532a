/** Rules of the HTTP path for situations that its simulation rarely or never reaches. */

import { expect, test } from "vitest";
import { Replicas } from "../../../client/broker/replicas.ts";
import type { ItemOf } from "../../../client/cache/metadata-cache.ts";
import { Watch } from "../../../client/calls/watch.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";

const listeners = [{ name: "HTTP", host: "127.0.0.1", port: 9101 }];

test("a leader must also wait for the eligible leader replicas, because they can be elected", async () => {
  const gateway = LiveGateway.formatted(11, { metadataVersion: 25 });
  const data = [{ feature_name: "eligible.leader.replicas.version", level: 1 }];
  await gateway.ask("PUT", "/broker-configs/min.insync.replicas", { value: "2" });
  await gateway.ask("POST", "/features:update", { data });
  const [, broker_epoch] = await gateway.join(11, 12);
  await gateway.ask("POST", "/topics", {
    topic_name: "t",
    replicas_assignments: { 0: [11, 12] },
    configs: [{ name: "min.insync.replicas", value: "2" }],
  });
  const fence = { broker_epoch, current_metadata_offset: broker_epoch, want_fence: true };
  await gateway.ask("POST", "/brokers/12/heartbeats", fence);

  const { events } = (await gateway.get("/updates?broker=11")).body;
  const partition: ItemOf<"PARTITION"> = events.find(
    ({ type }: { type: string }) => type === "PARTITION",
  );
  const replicas = new Replicas(11, partition.directory_ids[0]!, {
    onReplica() {},
    onRemoved() {},
  });
  replicas.start([partition], []);
  expect(replicas.list()).toMatchObject([{ isLeader: true, isr: [11], requiredIds: [11, 12] }]);
});

test("an update that spans two responses is complete, even if a read fails between them", async () => {
  const topic = (topic_name: string) => ({ type: "TOPIC", topic_name });
  const commit = { type: "COMMIT", offset: 7, position: "end" };
  const responses = [
    { events: [{ type: "IMAGE" }, topic("a")], position: "middle", has_more: true },
    new Error("The connection was lost."),
    { events: [topic("b"), commit], position: "end", has_more: false },
  ];
  const positions: unknown[] = [];
  const watch = new Watch(async ({ position }) => {
    positions.push(position);
    const value = responses.shift();
    if (value instanceof Error) throw value;
    return { value } as never;
  });
  expect(await watch.next(undefined)).toEqual([]);
  await expect(watch.next(undefined)).rejects.toThrow("The connection was lost.");
  expect(await watch.next(undefined)).toEqual([
    { offset: 7, id: "end", isImage: true, events: [topic("a"), topic("b")] },
  ]);
  expect(positions).toEqual([undefined, "middle", "middle"]);
});

test("a change that a quota has refused succeeds later with the same Idempotency-Key", async () => {
  // Quotas do not apply to a gateway without authentication.
  const gateway = await LiveGateway.secured();
  await gateway.join(11);
  const quotas = [{ name: "controller_mutation_rate", value: 1 }];
  await gateway.ask("POST", "/client-quotas:alter", { entity: { user: null }, quotas });
  // The quota allows a burst of 11 partitions, so this topic exhausts it for 3 s.
  await gateway.ask("POST", "/topics", { topic_name: "large", partitions_count: 14 });
  const create = async () =>
    (await gateway.ask("POST", "/topics", { topic_name: "t" }, { "Idempotency-Key": "k" })).status;
  expect(await create()).toBe(429);
  gateway.cluster.run(4000);
  expect(await create()).toBe(201);
});

test("a registration replaces the one at its observed_offset, but not a newer one", async () => {
  const gateway = LiveGateway.formatted();
  const register = (more = {}) =>
    gateway.ask("POST", "/brokers", { broker_id: 11, listeners, ...more });
  // The epoch of a first registration is the offset of its record.
  const offset = (await register()).body.broker_epoch;
  expect((await register({ observed_offset: offset - 1 })).body.error_code).toBe(40904);
  expect((await register({ observed_offset: offset })).status).toBe(201);
});
