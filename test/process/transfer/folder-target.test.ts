/** Imports into data folders that workerd then runs, and exports. */

import { existsSync, globSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { type StartOptions, start } from "../../../host/local/start.ts";
import { readKafkaDirectory } from "../../../host/restore/sources/kafka-directory.ts";
import { controllerIdsOf } from "../../../host/storage/data/controller-ids.ts";
import { lockDataFolder } from "../../../host/storage/data/data-lock.ts";
import { keepInFolder, keptInFolder } from "../../../host/storage/data/start-properties.ts";
import { findDatabase } from "../../../host/storage/databases/controller-databases.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { AUTHORIZER, keptRecord } from "../../../src/controller/config/kept-properties.ts";
import { votersIn } from "../../../src/raft/membership/voter-set.ts";
import { quorate, testFolder } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { CLUSTER_ID, END, execute, kafkaDirectory } from "./kafka-files.ts";

const PROTECTED = { "quorate.http.authentication.required": "true", "authorizer.class.name": "" };

async function run(
  data: string,
  token: string | null,
  properties: Record<string, string>,
  options: Partial<StartOptions> = {},
) {
  const quorum = await start(
    { data, httpPort: await freeTriple(), processes: false, properties, ...options },
    () => {},
  );
  onTestFinished(quorum.close);
  return {
    ...quorum,
    client: new QuorateClient({ url: quorum.baseUrl, token: token ?? undefined }),
  };
}

test("a quorum starts from an import, and recovers from its last intact controller", async () => {
  const data = join(testFolder(), "data");
  const acl = {
    id: CLUSTER_ID,
    resourceType: 2,
    resourceName: "a",
    patternType: 3,
    principal: "User:a",
    host: "*",
    operation: 3,
    permissionType: 3,
  };
  const source = kafkaDirectory(1, {
    tail: [[{ type: "accessControlEntry", version: 0, data: acl }]],
  });
  await execute(source, { data, execute: false });
  expect(existsSync(data)).toBe(false);
  const { token } = await execute(source, { data, kafkaPort: await freeTriple() });
  await expect(run(data, token, {})).rejects.toThrow("--property authorizer.class.name=");
  const first = await run(data, token, PROTECTED);
  const { value } = await first.client.accessTokens.create({ principal: "User:bob" });
  await expect(execute(source, { data, replace: true })).rejects.toThrow("Stop the quorum first.");
  const { leader_id: survivor } = (await first.client.quorum.get()).value;
  await first.close();
  const [lost = "", damaged = ""] = [1, 2, 3]
    .filter((id) => id !== survivor)
    .map((id) => findDatabase(data, id) ?? "");
  for (const path of [lost, `${damaged}-wal`]) rmSync(path, { force: true });
  writeFileSync(damaged, "not a database");
  await expect(execute(data, { data })).rejects.toThrow("Use --replace");
  await execute(data, { data, replace: true });
  expect(globSync("replaced/*/single", { cwd: data })).toHaveLength(1);
  const second = await run(data, value.access_token, PROTECTED);
  expect([second.clusterId, (await second.client.caller()).value.principal]).toEqual([
    CLUSTER_ID,
    "User:bob",
  ]);
});

test("quorate migrate export writes private directories whose last voter record names their directory ids", () => {
  const output = join(testFolder(), "export");
  const options = `--output ${output} --controllers 8@b:2,7@a:1 --accept source-running --execute`;
  expect(
    quorate(["migrate", "export", kafkaDirectory(1), kafkaDirectory(2), ...options.split(" ")]),
  ).toMatchObject({ status: 0, stdout: "" });
  expect([readdirSync(output), statSync(output).mode & 0o777]).toEqual([
    ["controller-7", "controller-8"],
    0o700,
  ]);
  const copies = readdirSync(output).flatMap(
    (name) => readKafkaDirectory(join(output, name)) ?? [],
  );
  expect(copies.map(({ snapshot }) => snapshot?.id)).toEqual([END, END]);
  const [, control] = copies[0]?.batches() ?? [];
  expect(control && votersIn(control)).toMatchObject(copies.map(({ node }) => node));
});

test("a folder in use is neither a source nor a target, and an output must be new", async () => {
  const data = testFolder();
  await execute(kafkaDirectory(1), { data });
  await expect(execute(kafkaDirectory(1), { output: data })).rejects.toThrow(`${data} exists.`);
  onTestFinished((await lockDataFolder(data)).release);
  await expect(execute(data, { data: testFolder() })).rejects.toThrow("Stop the quorum first.");
  const dryRun = { data, replace: true, execute: false };
  await expect(execute(kafkaDirectory(1), dryRun)).rejects.toThrow("Stop the quorum first.");
});

test("a replacement names the records that it loses, and starts above the epoch that it replaces", async () => {
  const data = testFolder();
  const files = { "__cluster_metadata-0/quorum-state": '{"leaderEpoch":1000000000}' };
  await execute([kafkaDirectory(1, { files }), kafkaDirectory(2)], { data });
  const { lines } = await execute([kafkaDirectory(1), kafkaDirectory(2)], { data, replace: true });
  expect(lines.join()).toContain(`Its records from offset ${END.endOffset} on will be lost`);
  expect(lines.at(-1)).toMatch(/^Wrote all controllers with epoch 1000002000\./);
});

test("a replaced folder that ran without an authorizer does not turn off the source's", async () => {
  const data = testFolder();
  keepInFolder(data, { [AUTHORIZER]: "" });
  const values = { [AUTHORIZER]: STANDARD_AUTHORIZER, "super.users": "User:admin" };
  await execute(kafkaDirectory(1, { tail: [[keptRecord({ values, removalMs: 0 })]] }), { data });
  expect(keptInFolder(data)).toEqual(values);
});

const BROKER_2 = [[{ type: "registerBroker", version: 3, data: { brokerId: 2 } } as const]];

test("a controller cannot be given the node id of a broker", async () => {
  const options = { data: testFolder(), controllerIds: [1, 2, 3] };
  await expect(execute(kafkaDirectory(1, { tail: BROKER_2 }), options)).rejects.toThrow(
    "Brokers 2 have the node ids of new controllers. Nothing was changed. Use other ids, such as 3000,3001,3002.",
  );
});

test.each([
  ["my:cluster/ü", "my\\:cluster/\\u00fc"],
  ["[a, b]", "[a, b]"],
  ["", ""],
])(
  "an import and an export keep the cluster id '%s', and choose node ids that no broker has",
  async (clusterId, stored) => {
    const files = { "meta.properties": `cluster.id=${stored}\nnode.id=1\n` };
    const source = kafkaDirectory(1, { tail: BROKER_2, files });
    const [data, output] = [testFolder(), join(testFolder(), "export")];
    await execute(source, { data });
    expect(controllerIdsOf(data)).toEqual([3000, 3001, 3002]);
    await execute(data, { output });
    expect(readKafkaDirectory(join(output, "controller-3002"))).toMatchObject({
      clusterId,
      node: { id: 3002 },
    });
  },
);

test("a cluster with chosen ids keeps them in its data folder, and in a restore of its backup", async () => {
  const [data, restored, backup] = [testFolder(), testFolder(), join(testFolder(), "backup")];
  const ids = { clusterId: "", controllerIds: [0, 100, 2_147_483_647] };
  const first = await run(data, null, {}, { ...ids, kafkaPort: await freeTriple() });
  await saveBackup(first.client, backup);
  await first.close();
  await expect(run(data, null, {}, { controllerIds: [1, 2, 3] })).rejects.toThrow(
    "have the ids 0,100,2147483647. Omit --controller-ids",
  );
  await execute(backup, { data: restored });
  const { value } = await (await run(restored, null, {})).client.quorum.get();
  expect({
    clusterId: value.cluster_id,
    controllerIds: value.voters.map(({ replica_id }) => replica_id),
  }).toEqual(ids);
});
