/** Backups and restores through the gateway, with complete controllers. */

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { allowRoles } from "../../../cli/access/acl.ts";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { controllerFileOf } from "../../../host/controller/controller-file.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { testFolder } from "../../support/command.ts";
import { liveClient } from "../../unit/client/live-client.ts";
import { BOOTSTRAP_TOKEN, LiveGateway, WITH_AUTHORIZER } from "../../unit/gateway/live-gateway.ts";
import { changeFile, END, execute, kafkaDirectory, VOTERS } from "./kafka-files.ts";

function clientOf(gateway: LiveGateway, token: string | null) {
  return liveClient(gateway, { token: token ?? undefined, maxTries: 1 }).client;
}

function emptyDeployment(more: Record<string, string> = {}) {
  const properties = { "quorate.http.authentication.required": "true", ...more };
  const gateway = new LiveGateway(5, { properties, bootstrapToken: BOOTSTRAP_TOKEN });
  const { cluster } = gateway;
  const formattedIds = () => cluster.ids.filter((id) => cluster.status(id).document !== null);
  return { gateway, cluster, formattedIds, client: clientOf(gateway, BOOTSTRAP_TOKEN) };
}

/** Its snapshot has three parts. */
function largeDirectory(): string {
  const records = Array.from({ length: 40 }, (_, i) => {
    const data = {
      resourceType: 4,
      resourceName: "",
      name: `plugin.${i}`,
      value: "x".repeat(30_000),
    };
    return { type: "config", version: 0, data } as const;
  });
  return kafkaDirectory(1, { tail: [records] });
}

test("a restored backup has the topics and tokens of its source, and a new administrator token", async () => {
  const source = await LiveGateway.secured();
  await source.join(101);
  await source.ask("POST", "/topics", { topic_name: "orders" });
  const alice = await source.makeToken("User:alice");
  await allowRoles(clientOf(source, source.token), "User:alice", { readOnly: true });
  const file = join(testFolder(), "backup");
  await saveBackup(clientOf(source, source.token), file);
  expect([readdirSync(join(file, "..")), statSync(file).mode & 0o777]).toEqual([["backup"], 0o600]);
  const { gateway, client, formattedIds } = emptyDeployment();
  const { lines } = await execute(file, { client, execute: false });
  expect(lines.join("\n")).toMatch(/only controller properties.*--empty --property/);
  expect(lines.join("\n")).not.toMatch(/becomes the administrator|had an authorizer/);
  await expect(execute(file, { client, accept: ["source-running"] })).rejects.toThrow(
    "--accept unverified",
  );
  await expect(execute(file, { client: clientOf(gateway, alice) })).rejects.toMatchObject({
    status: 401,
  });
  expect(formattedIds()).toEqual([]);
  const { token } = await execute(file, { client });
  expect(token).not.toBe(source.token);
  expect((await clientOf(gateway, token).caller()).value.principal).toBe("User:admin");
  expect((await clientOf(gateway, alice).caller()).value.principal).toBe("User:alice");
  expect(await clientOf(gateway, token).topics.list().all()).toEqual(
    await clientOf(source, source.token).topics.list().all(),
  );
  await expect(execute(file, { client: clientOf(source, BOOTSTRAP_TOKEN) })).rejects.toThrow(
    "A cluster already exists",
  );
  changeFile(file, (bytes) => bytes.subarray(0, -1));
  await expect(execute(file, { client })).rejects.toThrow("is damaged");
});

test("a restore stops if it would drop the authorizer of a source without ACLs", async () => {
  const properties = { ...WITH_AUTHORIZER, "super.users": "User:admin" };
  const source = await LiveGateway.secured(undefined, { properties });
  const file = join(testFolder(), "backup");
  await saveBackup(clientOf(source, source.token), file);
  const plan = (target: Parameters<typeof execute>[1]) =>
    execute(file, { ...target, execute: false });
  await expect(plan({ client: emptyDeployment().client })).rejects.toThrow("--accept unprotected");
  await plan({ client: emptyDeployment(properties).client });
  const written = {
    "process.roles": "controller",
    "node.id": "1",
    listeners: "CONTROLLER://127.0.0.1:9093",
    "controller.listener.names": "CONTROLLER",
    "controller.quorum.bootstrap.servers": "127.0.0.1:9093",
    "log.dirs": testFolder(),
  };
  const selfHosted = controllerFileOf(new Map(Object.entries(written)));
  await expect(plan({ file: selfHosted })).rejects.toThrow("--accept unprotected");
  const planWith = (more: object) =>
    plan({ file: controllerFileOf(new Map(Object.entries({ ...written, ...more }))) });
  await expect(
    planWith({ "authorizer.class.name": properties["authorizer.class.name"] }),
  ).rejects.toThrow("--accept unprotected");
  await planWith(properties);
  const data = join(testFolder(), "data");
  await execute(file, { data });
  const again = execute(data, { client: emptyDeployment().client });
  await expect(again).rejects.toThrow("--accept unprotected");
});

test("a verified import starts at the end of the source, 1,000 epochs above it, with new directory ids", async () => {
  const { cluster, client } = emptyDeployment();
  const files = { "__cluster_metadata-0/quorum-state": '{"leaderEpoch":1000000000}' };
  await execute([kafkaDirectory(1, { files }), kafkaDirectory(2)], { client });
  const parts = cluster.parts(cluster.leader());
  expect(parts.log.startOffset).toBe(END.endOffset);
  expect(parts.log.batchAt(END.endOffset)).toMatchObject({
    leaderEpoch: 1_000_001_000,
    recordCount: 1000,
  });
  const voters = parts.replica.voters();
  expect(voters.map(({ endpoints }) => endpoints)).toEqual(
    VOTERS.map(({ endpoints }) => endpoints),
  );
  expect(new Set([...voters, ...VOTERS].map(({ directoryId }) => directoryId)).size).toBe(6);
});

test.each([{ ids: [1] }, { ids: [1, 2] }])(
  "a broker that is ahead of the voters $ids gets no snapshot, also after the restored log was cleaned",
  async ({ ids }) => {
    const { gateway, cluster, client } = emptyDeployment({ "metadata.max.retention.bytes": "1" });
    const { token } = await execute(
      ids.map((id) => kafkaDirectory(id)),
      { client },
    );
    const { value: snapshot } = await clientOf(gateway, token).snapshots.create();
    const leaderId = cluster.leader();
    const { log, replica } = cluster.parts(leaderId);
    cluster.run(30_000);
    cluster.runUntil(() => log.startOffset === snapshot.end_offset, "the log is cleaned");
    const offered = [END.endOffset, END.endOffset + 1].map((offset) => {
      const partitions = [
        {
          currentLeaderEpoch: replica.epoch,
          fetchOffset: BigInt(offset),
          lastFetchedEpoch: END.epoch,
        },
      ];
      const request = {
        replicaState: { replicaId: 11 },
        topics: [{ topicId: METADATA_TOPIC_ID, partitions }],
      };
      return cluster.callAsPeer(leaderId, "fetch", request).responses[0]?.partitions[0]?.snapshotId
        .endOffset;
    });
    expect(offered).toEqual([BigInt(snapshot.end_offset), -1n]);
  },
);

test("a broker may truncate a short tail beyond a source that all brokers have confirmed", async () => {
  const { gateway, cluster, client } = emptyDeployment();
  const finishRestore = client.backups.finishRestore.bind(client.backups);
  client.backups.finishRestore = (id, body) => finishRestore(id, { ...body, is_complete: true });
  const { token } = await execute([kafkaDirectory(1), kafkaDirectory(2)], { client });
  await clientOf(gateway, token).quorum.get();
  const leaderId = cluster.leader();
  const tails = [
    { records: 3, highWatermark: -1n },
    { records: 101, highWatermark: -1n },
    { records: 3, highWatermark: BigInt(END.endOffset + 1) },
  ];
  const truncations = tails.map(({ records, highWatermark }, index) => {
    const position = { fetchOffset: BigInt(END.endOffset + records), lastFetchedEpoch: END.epoch };
    const currentLeaderEpoch = cluster.parts(leaderId).replica.epoch;
    const partitions = [{ ...position, currentLeaderEpoch, highWatermark }];
    const request = {
      replicaState: { replicaId: 11 + index },
      topics: [{ topicId: METADATA_TOPIC_ID, partitions }],
    };
    const { responses } = cluster.callAsPeer(leaderId, "fetch", request);
    return responses[0]?.partitions[0]?.divergingEpoch.endOffset;
  });
  expect(truncations).toEqual([BigInt(END.endOffset), -1n, -1n]);
});

test.each([
  { kind: "upload-snapshot", failing: [3], formatted: [] },
  { kind: "format", failing: [2, 3], formatted: [1] },
  { kind: "format", failing: [3], formatted: [1, 2] },
])(
  "the same command finishes a restore after controllers $failing restarted at $kind",
  async ({ kind, failing, formatted }) => {
    const { gateway, cluster, client, formattedIds } = emptyDeployment();
    const path = largeDirectory();
    gateway.intercept = (call, request, id) => {
      const isLast = !("part" in request) || request.part.bytes.length === 0;
      if (request.kind === kind && isLast && failing.includes(id)) cluster.start(id);
      return call();
    };
    await expect(execute(path, { client })).rejects.toThrow("Parts of the snapshot are missing");
    expect(formattedIds()).toEqual(formatted);
    gateway.intercept = null;
    cluster.run(5000);
    const { token } = await execute(path, { client });
    await clientOf(gateway, token).caller();
    cluster.run(5000);
    const states = cluster.ids.map((id) => [
      cluster.status(id).document,
      cluster.storedEndOffset(id),
    ]);
    expect(states).toEqual([states[0], states[0], states[0]]);
    const again = await execute(path, { client });
    expect([again.token, again.lines.at(-1)]).toEqual([
      token,
      expect.stringContaining("Nothing was changed"),
    ]);
  },
);

test("a repeated restore returns the administrator's token only until it is revoked", async () => {
  const { gateway, client } = emptyDeployment();
  const path = kafkaDirectory(1);
  const { token } = await execute(path, { client });
  const { accessTokens } = clientOf(gateway, token);
  const { value: spare } = await accessTokens.create({ principal: "User:admin" });
  expect((await execute(path, { client })).token).toBe(token);
  await clientOf(gateway, spare.access_token).accessTokens.revoke(String(token).slice(3, 15));
  expect((await execute(path, { client })).token).toBeNull();
});

test("an interrupted restore cannot be finished with another cluster ID, address or size", async () => {
  // Without authentication, because the administrator's token would also differ with the ID.
  const open = { "quorate.http.authentication.required": "false" };
  const { gateway, cluster, formattedIds } = emptyDeployment(open);
  const client = clientOf(gateway, null);
  const finishRestore = vi.spyOn(client.backups, "finishRestore");
  gateway.intercept = (call, request, id) => {
    if (request.kind === "format" && id !== 1) throw new Error("Network connection lost.");
    return call();
  };
  await expect(execute(kafkaDirectory(1), { client })).rejects.toThrow();
  gateway.intercept = null;
  const [id, body] = finishRestore.mock.calls[0]!;
  const controllers = body.controllers.map((one) => ({ ...one, host: "other" }));
  for (const change of [{ cluster_id: cluster.document.clusterId }, { controllers }])
    await expect(client.backups.finishRestore(id, { ...body, ...change })).rejects.toThrow(
      "This restore was started with a different",
    );
  await expect(client.backups.finishRestore(id, { ...body, size_bytes: 1 })).rejects.toThrow(
    "The uploaded snapshot has more than 1 bytes.",
  );
  await expect(client.backups.getRestore("another")).rejects.toThrow("A cluster already exists");
  expect(formattedIds()).toEqual([1]);
});

test("a restore does not take a controller that does not respond for an empty one", async () => {
  const { gateway, client } = emptyDeployment();
  gateway.kill(3);
  await expect(client.backups.getRestore("a")).rejects.toThrow("Controller 3 does not respond.");
});

test("a repeated restore does not refill a majority that has lost its storage", async () => {
  const { gateway, cluster, client } = emptyDeployment();
  const path = kafkaDirectory(1);
  await execute(path, { client });
  const leaderId = cluster.leader();
  const empty = emptyDeployment().cluster;
  gateway.intercept = (call, request, id) => (id === leaderId ? call() : empty.api(id, request));
  await expect(execute(path, { client })).rejects.toThrow("no majority is left");
});

test("invalid uploads and a restore of a single voter format nothing, and a new cluster can be created afterwards", async () => {
  const { client, cluster, formattedIds } = emptyDeployment();
  const id = { end_offset: 50, epoch: 1 };
  const upload = (position: number, data: string) =>
    client.backups.uploadPart("a", position, { ...id, data });
  const controllers = cluster.ids.map((one) => ({ id: one, host: "h", port: one }));
  const body = { ...id, cluster_id: cluster.document.clusterId, size_bytes: 3, controllers };
  await expect(upload(0, "!")).rejects.toThrow("must be base64");
  await expect(upload(0, "A".repeat(200))).rejects.toThrow("Invalid snapshot");
  await upload(0, "AAAA");
  await expect(upload(4, "AAAA")).rejects.toThrow("missing");
  const single = { ...body, controllers: controllers.slice(0, 1) };
  await expect(client.backups.finishRestore("a", single)).rejects.toThrow("needs all controllers");
  await expect(client.backups.finishRestore("a", body)).rejects.toThrow("Invalid snapshot");
  expect(formattedIds()).toEqual([]);
  await client.cluster.create({ controllers });
  expect(cluster.parts(cluster.leader()).log.startOffset).toBe(0);
});

test("a restore into a deployment without an authorizer needs consent if a Kafka log has ACLs", async () => {
  const data = {
    id: METADATA_TOPIC_ID,
    resourceType: 2,
    resourceName: "a",
    patternType: 3,
    principal: "User:a",
    host: "*",
    operation: 3,
    permissionType: 3,
  };
  const source = kafkaDirectory(1, { tail: [[{ type: "accessControlEntry", version: 0, data }]] });
  const open = emptyDeployment();
  await expect(execute(source, { client: open.client })).rejects.toThrow("--accept unprotected");
  expect(open.formattedIds()).toEqual([]);
  const accept = ["unverified", "source-running", "unprotected"] as const;
  const { lines } = await execute(source, { client: open.client, accept, execute: false });
  expect(lines.join(" ")).toContain("will still restrict access tokens, but not Kafka clients");
  const guarded = emptyDeployment({ ...WITH_AUTHORIZER, "super.users": "User:admin" });
  await execute(source, { client: guarded.client });
  expect(guarded.formattedIds()).toEqual([1, 2, 3]);
});
