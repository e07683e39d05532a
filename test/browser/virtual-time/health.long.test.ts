/**
 * `quorate status`, `quorate doctor` and the console on one cluster. Its controllers run in virtual
 * time, so a broker is stuck without a wait of 30 s.
 */

import type { Route } from "playwright-core";
import { expect, test } from "vitest";
import { CHECK_NAMES, type Report } from "../../../cli/doctor/report.ts";
import { readStatus } from "../../../cli/inspection/status.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { MemoryBucket } from "../../support/memory-bucket.ts";
import { RestartCluster } from "../../unit/client/restart-cluster.ts";
import { CONSOLE_URL, pageOf } from "./console-page.ts";

const SETUP_CHECKS = CHECK_NAMES.filter((name) => name !== "quorum" && name !== "partitions");

/** The exit status and the words for each verdict. */
const VERDICTS = {
  healthy: { exit: 0, doctor: "ok", console: "verdict good" },
  degraded: { exit: 2, doctor: "warning", console: "verdict warning" },
  critical: { exit: 3, doctor: "critical", console: "verdict critical" },
  unavailable: { exit: 3, doctor: "critical", console: "verdict critical" },
};

interface Case {
  readonly name: string;
  readonly verdict: keyof typeof VERDICTS;
  /** The checks of the doctor that fail. */
  readonly checks: readonly string[];
  readonly statement: string;
  cause(cluster: RestartCluster): Promise<unknown>;
}

const CASES: readonly Case[] = [
  {
    name: "no problem",
    verdict: "healthy",
    checks: [],
    statement: "The cluster is healthy.",
    cause: (cluster) => cluster.runSeconds(12),
  },
  {
    name: "offline partitions",
    verdict: "critical",
    checks: ["partitions"],
    statement: "No broker is active. 2 partitions are offline.",
    cause: (cluster) => cluster.stop(11, 12, 13),
  },
  {
    name: "a hidden partition under min ISR",
    verdict: "critical",
    checks: ["partitions"],
    statement:
      "1 partition is under min ISR, so acks=all fails, and consumers cannot read new acks=1 messages. Consumer groups stop too if __consumer_offsets is affected.",
    cause: async (cluster) => cluster.setIsr("orders", 0, [11]),
  },
  {
    name: "a lagging voter",
    verdict: "degraded",
    checks: ["quorum"],
    statement: "Controller 3 is behind.",
    cause: lagBehind,
  },
  {
    name: "a stuck broker",
    verdict: "critical",
    checks: ["partitions"],
    statement: "The cluster has a critical fault.",
    cause(cluster) {
      cluster.offsets.set(12, 1);
      return cluster.runSeconds(34);
    },
  },
  {
    name: "a broker that is ahead",
    verdict: "critical",
    checks: ["partitions"],
    statement: "The cluster has a critical fault.",
    cause: ({ client }) =>
      expect(client.log.watch({ brokerId: 12, after: 9999 }).next()).rejects.toThrow(),
  },
  {
    name: "a leader that commits no changes",
    verdict: "unavailable",
    checks: ["quorum"],
    statement: "Changes cannot be committed: a reason.",
    async cause({ gateway }) {
      gateway.intercept = (call, request) =>
        "requiresProgress" in request ? { kind: "stalled", reason: "a reason" } : call();
    },
  },
];

/** Controller 3 repeats one fetch, as if its responses were lost, while the log grows. */
async function lagBehind(cluster: RestartCluster): Promise<void> {
  const quorum = cluster.gateway.cluster;
  const { voters, leader_epoch: epoch } = (await cluster.client.quorum.get()).value;
  const voter = voters.find(({ replica_id: id }) => id === 3)!;
  const partition = {
    currentLeaderEpoch: epoch,
    lastFetchedEpoch: epoch,
    fetchOffset: BigInt(voter.log_end_offset),
    replicaDirectoryId: voter.directory_id,
  };
  quorum.route = (from, to) => (from === 3 || to === 3 ? "fail" : "pass");
  await cluster.client.topics.create({ topic_name: "large", partitions_count: 1001 });
  await cluster.runSeconds(12);
  quorum.callAsPeer(1, "fetch", {
    replicaState: { replicaId: 3 },
    topics: [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }],
  });
}

/** A token with the permission of the role `--monitor`, which can see no topic. */
async function createMonitorToken({ gateway }: RestartCluster): Promise<string> {
  await gateway.ask("POST", "/acls", {
    resource_type: "CLUSTER",
    resource_name: "kafka-cluster",
    pattern_type: "LITERAL",
    principal: "User:monitor",
    host: "*",
    operation: "DESCRIBE",
    permission: "ALLOW",
  });
  return gateway.makeToken("User:monitor");
}

test.each(CASES)("status, doctor and the console say $verdict for $name", async (row) => {
  const cluster = await RestartCluster.start();
  await cluster.client.quorum.transferLeadership(1);
  await cluster.runSeconds(2);
  const token = await createMonitorToken(cluster);
  await row.cause(cluster);
  cluster.gateway.token = token;
  const expected = VERDICTS[row.verdict];

  const [statusExit, statusJson] = await cluster.command("status --json");
  const status = JSON.parse(String(statusJson));
  expect([statusExit, status.health]).toEqual([expected.exit, row.verdict]);

  const [doctorExit, doctorJson] = await cluster.command(`doctor --json --skip ${SETUP_CHECKS}`);
  const report: Report = JSON.parse(String(doctorJson));
  expect([doctorExit, report.status]).toEqual([expected.exit, expected.doctor]);
  const failed = report.checks.filter((check) => ["warning", "critical"].includes(check.status));
  expect(failed.map(({ name }) => name)).toEqual(row.checks);
  const messages = failed.flatMap(({ findings }) => findings.map(({ message }) => message));
  expect(messages).toEqual(status.problems);

  const page = await pageOf(cluster);
  await page.goto(CONSOLE_URL);
  await expect.poll(() => page.locator(".statement").allInnerTexts()).toEqual([row.statement]);
  expect(await page.locator(".verdict").getAttribute("class")).toBe(expected.console);

  const isReady = (await cluster.gateway.raw("/readyz")).ok;
  expect(isReady).toBe(row.verdict !== "unavailable");
});

test("the console names the brokers that a partition under min ISR waits for", async () => {
  const cluster = await RestartCluster.start({
    properties: { "broker.session.timeout.ms": "600000" },
  });
  cluster.setIsr("orders", 0, [11]);
  const page = await pageOf(cluster);
  await page.goto(CONSOLE_URL);
  await expect
    .poll(() => page.locator(".statement").allInnerTexts())
    .toEqual([
      "1 partition is under min ISR, so acks=all fails, and consumers cannot read new acks=1 messages. It waits for brokers 12, 13, which are running but not in sync.",
    ]);
});

test("the console warns when scheduled backups have stopped", async () => {
  const host = new MemoryBucket().hostSince(Date.now() - 27 * 3_600_000);
  const cluster = await RestartCluster.start({ host });
  cluster.gateway.token = await createMonitorToken(cluster);
  const page = await pageOf(cluster);
  await page.goto(CONSOLE_URL);
  await expect
    .poll(() => page.locator(".statement").allInnerTexts())
    .toEqual(["No scheduled backup has succeeded for 27 h."]);
  expect(await page.locator(".verdict").getAttribute("class")).toBe("verdict warning");
});

test("the console says what it cannot check, and names a limit of the account", async () => {
  // The requests of the console advance the virtual time, in which no broker sends heartbeats.
  const properties = { "broker.session.timeout.ms": "2000000000" };
  const cluster = await RestartCluster.start({ controllers: [1], properties });
  const page = await pageOf(cluster);
  let failure: [RegExp, Parameters<Route["fulfill"]>[0]] = [/readyz|metrics/, { status: 403 }];
  await page.route("**", (route) =>
    failure[0].test(route.request().url()) ? route.fulfill(failure[1]) : route.fallback(),
  );
  await page.goto(CONSOLE_URL);
  const statements = () => page.locator(".statement").allInnerTexts();
  await expect.poll(statements).toEqual(["Cannot check whether changes can be committed."]);
  expect(await page.locator(".verdict").getAttribute("class")).toBe("verdict warning");

  failure = [/members/, { status: 429, json: { error_code: 42902, message: "Too many." } }];
  await expect.poll(statements).toEqual(["Cannot check for faults and overdue backups."]);

  failure = [/\/kafka\/|\/v1\//, { status: 429, body: "error code: 1027" }];
  const notice = () => page.locator(".outage").allInnerTexts();
  await expect.poll(notice).toEqual([expect.stringContaining("Free plan's daily requests")]);
  await page.reload();
  await expect.poll(notice).toEqual([expect.stringContaining("Free plan's daily requests")]);
  failure = [/^$/, {}];
  await expect.poll(statements).toEqual(["The cluster is healthy."]);
});

test("status and the console mark silent brokers during the hold, until they return", async () => {
  const properties = {
    "quorate.broker.silence.hold.ms": "900000",
    "broker.session.timeout.ms": "300000",
  };
  const cluster = await RestartCluster.start({ properties });
  await cluster.stop(11);
  cluster.gateway.cluster.run(340_000);
  const status = (await readStatus(cluster.client)).lines.join("\n");
  expect(status).toContain("(brokers 12, 13; the hold lasts at most 15 min)\nNo broker is active.");
  expect(status).toMatch(/^11 +fenced.*\n12 +silent.*\n13 +silent/m);

  const page = await pageOf(cluster);
  // Each wait for new records would advance the virtual time by 20 s, and soon end the sessions.
  await page.route(/wait_ms=/, (route) => route.abort());
  await page.goto(CONSOLE_URL);
  const headline = () => page.locator(".statement").textContent();
  await expect.poll(headline).toBe("No broker is active. Broker 11 is fenced.");
  expect(await page.getByRole("row", { name: /^broker 1[23].*silent/ }).count()).toBe(2);
  await page.getByText("0 of 3 active").waitFor();
  // The controller clears the fault at its next check of the sessions, which is up to 37.5 s away.
  await cluster.runSeconds(40);
  await expect.poll(headline).toBe("Broker 11 is fenced. 2 partitions are at min ISR.");
});

test("the console stays critical while it counts the partitions of a large cluster again", async () => {
  // The requests of the console advance the virtual time, in which no broker sends heartbeats.
  const properties = { "broker.session.timeout.ms": "3600000" };
  const cluster = await RestartCluster.start({ properties });
  const { client } = cluster;
  const configs = [{ name: "min.insync.replicas", value: "3" }];
  for (const topic_name of ["a", "b"])
    await client.topics.create({
      topic_name,
      partitions_count: 6000,
      replication_factor: 3,
      configs,
    });
  await cluster.stop(13);
  const page = await pageOf(cluster);
  await page.goto(CONSOLE_URL);
  const verdictClass = () => page.locator(".verdict").getAttribute("class");
  await expect.poll(verdictClass).toBe("verdict critical");

  // The console asks for the full counts after it has shown the quick ones.
  const fullCount = Promise.withResolvers<void>();
  await page.route("**/counts", () => fullCount.resolve());
  await client.topics.create({ topic_name: "next", replication_factor: 1 });
  await fullCount.promise;
  expect(await verdictClass()).toBe("verdict critical");
});
