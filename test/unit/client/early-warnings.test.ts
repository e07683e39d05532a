/** Stopped backups and expiring tokens of brokers, in the metrics and the commands. */

import { expect, onTestFinished, test, vi } from "vitest";
import { CHECK_NAMES } from "../../../cli/doctor/report.ts";
import { readStatus } from "../../../cli/inspection/status.ts";
import { clusterEnv } from "../../../workers/bindings/cluster-env.ts";
import { DEV_GLOBAL } from "../../../workers/bindings/host.ts";
import { BackupGauge } from "../../../workers/gateway/backup/backup-gauge.ts";
import { backupKey } from "../../../workers/gateway/backup/stored-backups.ts";
import { controllerHostOf } from "../../../workers/gateway/transport/controller-host.ts";
import { MemoryBucket } from "../../support/memory-bucket.ts";
import { VirtualTimers } from "../gateway/http/virtual-timers.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { readExposition } from "../gateway/routes/exposition.ts";
import { registered } from "../workers/clusters/records.ts";
import { liveClient } from "./live-client.ts";
import { RestartCluster } from "./restart-cluster.ts";

const HOUR_MS = 3_600_000;
const BACKUP = "quorate_last_backup_timestamp_seconds";
const TOKEN = "quorate_broker_token_expiry_timestamp_seconds";

async function samplesOf(gateway: LiveGateway, name: string) {
  return readExposition(await (await gateway.raw("/metrics")).text()).get(name)?.samples ?? [];
}

test.each([
  { name: "no bucket", createdHours: null, ageHours: {}, overdue: null },
  { name: "a new cluster without a backup", createdHours: 1, ageHours: {}, overdue: null },
  { name: "backups that never worked", createdHours: 30, ageHours: {}, overdue: "30 h" },
  { name: "a recent backup", createdHours: 99, ageHours: { backup: 25 }, overdue: null },
  { name: "an old backup", createdHours: 99, ageHours: { backup: 27 }, overdue: "27 h" },
  { name: "a skipped run", createdHours: 99, ageHours: { backup: 90, marker: 1 }, overdue: null },
  { name: "only a marker", createdHours: 99, ageHours: { marker: 1 }, overdue: "4 days" },
])("status judges the backups with $name", async ({ createdHours, ageHours, overdue }) => {
  const bucket = new MemoryBucket();
  for (const [kind, hours] of Object.entries(ageHours)) {
    const timeMs = Date.now() - hours * HOUR_MS;
    bucket.uploadedMs.set(kind === "backup" ? backupKey("f", timeMs) : "f/unchanged", timeMs);
  }
  const host =
    createdHours === null ? undefined : bucket.hostSince(Date.now() - createdHours * HOUR_MS);
  const { client } = liveClient(LiveGateway.formatted(7, { controllers: [1], host }));
  const { health, problems } = await readStatus(client);
  expect([health, ...problems.map((text) => text.split(".")[0])]).toEqual(
    overdue ? ["degraded", `No scheduled backup has succeeded for ${overdue}`] : ["healthy"],
  );
});

test.each([
  ["on Cloudflare", false, 1000],
  ["under `quorate dev`, which has no Cron Trigger", true, null],
])("whether backups are due from the creation of the cluster %s", async (_, isDev, dueMs) => {
  if (isDev) vi.stubGlobal(Symbol.for(DEV_GLOBAL), true);
  onTestFinished(() => void vi.unstubAllGlobals());
  const env = clusterEnv({ BACKUPS: new MemoryBucket().binding }, registered("a"));
  expect(await new BackupGauge(new VirtualTimers()).read(controllerHostOf(env))).toBe(dueMs);
});

test("status and the metrics show that the bucket cannot be listed, however recent its backup is", async () => {
  const bucket = new MemoryBucket();
  bucket.uploadedMs.set(backupKey("f", Date.now()), Date.now());
  bucket.isDown = true;
  const gateway = LiveGateway.formatted(7, {
    controllers: [1],
    host: bucket.hostSince(Date.now()),
  });
  const { health, problems } = await readStatus(liveClient(gateway).client);
  expect([health, ...problems.map((text) => text.split(".")[0])]).toEqual([
    "degraded",
    "The bucket of the backups cannot be listed",
  ]);
  expect(await samplesOf(gateway, BACKUP)).toMatchObject([{ value: 0 }]);
});

test("the bucket is listed once in 5 minutes, and a failure of R2 gives the time 0 for a minute", async () => {
  const bucket = new MemoryBucket();
  const gauge = new BackupGauge({ nowMs: () => bucket.nowMs, after: () => () => {} });
  const results = [];
  for (const minute of [1, 5, 6, 11, 11.5, 12, 16]) {
    bucket.nowMs = minute * 60_000;
    bucket.isDown = minute === 11;
    await bucket.put(backupKey("f", bucket.nowMs));
    results.push((await gauge.read(bucket.hostSince(0)))! / 60_000);
  }
  expect([results, bucket.listCount]).toEqual([[1, 1, 6, 0, 0, 12, 12], 4]);
});

test("scrapes share one listing, and show the backup time of a parked cluster, but not of a stopped one", async () => {
  const bucket = new MemoryBucket();
  const gateway = await LiveGateway.secured(7, { host: bucket.hostSince(7000) });
  for (let scrape = 0; scrape < 3; scrape++)
    expect(await samplesOf(gateway, BACKUP)).toMatchObject([{ value: 7 }]);
  expect(bucket.listCount).toBe(1);
  const reply = { kind: "behind", endOffset: 1, epoch: 1 } as const;
  const parked = { voterIds: gateway.ids(), reply };
  gateway.intercept = () => ({ kind: "not-controller", leaderId: -1, epoch: 1, parked });
  expect(await samplesOf(gateway, BACKUP)).toMatchObject([{ value: 7 }]);
  gateway.intercept = null;
  for (const id of gateway.ids()) gateway.kill(id);
  expect(await samplesOf(gateway, BACKUP)).toEqual([]);
});

test("the metrics and the doctor name a broker's expiring token until it is replaced", async () => {
  const cluster = await RestartCluster.start();
  const { accessTokens } = cluster.client;
  const skipped = CHECK_NAMES.filter((name) => name !== "broker-tokens");
  const doctor = () => cluster.command(`doctor --skip ${skipped}`);
  await accessTokens.create({ principal: "User:guest", expires_in_seconds: 3600 });
  const principal = "Broker:bridge";
  const { value: old } = await accessTokens.create({ principal, expires_in_seconds: 3600 });
  expect(await samplesOf(cluster.gateway, TOKEN)).toMatchObject([
    { labels: { token_id: old.token_id, principal }, value: old.expiration_timestamp_ms! / 1000 },
  ]);
  expect((await doctor()).join()).toContain(`- The token ${old.token_id} of Broker:bridge `);

  await accessTokens.create({ principal });
  await cluster.command(`token revoke --yes -- ${old.token_id}`);
  expect(await samplesOf(cluster.gateway, TOKEN)).toEqual([]);
  expect((await doctor())[0]).toBe(0);
});

test("among many tokens, the next scrape has the 20 that expire first, also after a change", async () => {
  const gateway = LiveGateway.formatted(7, { controllers: [1] });
  const create = (hours: number) => {
    const token = { principal: `Broker:${hours}`, expires_in_seconds: hours * 3600 };
    return gateway.ask("POST", "/access-tokens", token);
  };
  const expectReportedFrom = async (firstHours: number) => {
    await samplesOf(gateway, TOKEN);
    gateway.cluster.run(100);
    expect((await samplesOf(gateway, TOKEN)).map(({ labels }) => labels.principal)).toEqual(
      Array.from({ length: 20 }, (_, index) => `Broker:${firstHours + index}`),
    );
  };
  for (let hours = 110; hours > 1; hours--) await create(hours);
  await expectReportedFrom(2);
  await create(1);
  await expectReportedFrom(1);
});
