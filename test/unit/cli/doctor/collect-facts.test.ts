/**
 * What `quorate doctor` collects from a gateway with complete controllers, which have no host that
 * measures.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { collectFacts, readBackupFiles } from "../../../../cli/doctor/collect-facts.ts";
import { Missing } from "../../../../cli/doctor/facts.ts";
import { reportLines, reportOf } from "../../../../cli/doctor/report.ts";
import { encodeBackupHeader } from "../../../../workers/gateway/backup/backup-header.ts";
import { testFolder } from "../../../support/command.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway } from "../../gateway/live-gateway.ts";

function collect(gateway: LiveGateway, options: Parameters<typeof liveClient>[1] = {}) {
  const { client } = liveClient(gateway, { maxTries: 1, ...options });
  const sources = { others: [], backupPath: undefined, maxBackupAgeMs: 0 };
  return collectFacts({ url: "http://127.0.0.1:8080", client }, sources);
}

test("each voter without measurements has its reason, also without a leader", async () => {
  const gateway = LiveGateway.formatted();
  gateway.cluster.leader();
  gateway.kill(2);
  gateway.kill(3);
  gateway.cluster.run(10_000);
  const report = reportOf(await collect(gateway));
  expect(report.status).toBe("critical");
  expect(report.diagnostics?.voters.map(({ error }) => error)).toEqual([
    "it has sent no measurements",
    "it does not respond",
    "it does not respond",
  ]);
  expect(report.checks.filter(({ status }) => status === "ok")).toEqual([]);
});

test("the quorum is checked even if the request for the measurements fails", async () => {
  const gateway = LiveGateway.formatted();
  const fetch = (url: string, init: RequestInit) =>
    gateway.raw(url.replace("diagnostics", "x"), init);
  const facts = await collect(gateway, { fetch });
  expect(facts.diagnostics).toBeInstanceOf(Missing);
  expect(facts.quorum).toMatchObject({ leaderId: gateway.cluster.leader(), stall: null });
});

test("a clock that is ahead of the gateway's has a positive offset", async () => {
  const gateway = LiveGateway.formatted();
  gateway.intercept = (call, request) => {
    if (request.kind !== "member" || request.probe === undefined) return call();
    const atMs = gateway.cluster.nowMs + 60_000;
    return { ...call(), probe: { roundTrips: [], receivedMs: atMs, repliedMs: atMs } };
  };
  const { body } = await gateway.get("/quorum/diagnostics");
  const { min_ms, max_ms } = body.voters[0].probe.clock_offset;
  expect([min_ms, max_ms].map((ms) => Math.round(ms / 10_000))).toEqual([6, 6]);
});

/** Adds to each probe what the host of a controller would. */
function addMeasurements(gateway: LiveGateway, propertyProblem: string | null = null): void {
  const probe = {
    isolateId: "",
    location: null,
    roundTrips: [],
    flushMs: 0,
    networkWarnings: null,
    receivedMs: 0,
    repliedMs: 0,
  };
  gateway.intercept = (call, request) =>
    "probe" in request ? { ...call(), probe, propertyProblem } : call();
}

test("a controller's warning about its properties reaches the report", async () => {
  const gateway = LiveGateway.formatted();
  const problem = "Invalid super.users=User:other";
  addMeasurements(gateway, problem);
  const { diagnostics } = reportOf(await collect(gateway));
  expect(diagnostics?.voters.map((voter) => voter.probe?.configuration_warnings)).toEqual(
    Array(3).fill([problem]),
  );
});

/** The lines of `quorate doctor` about the history and the properties. */
async function propertyLines(gateway: LiveGateway, options: { token?: string } = {}) {
  addMeasurements(gateway);
  const lines = reportLines(reportOf(await collect(gateway, options)));
  return lines.filter((line) => /^\w+ +(history|properties) /.test(line));
}

test("the properties that differ from their defaults are listed without their secrets", async () => {
  const properties = {
    "delete.topic.enable": "false",
    "num.partitions": "1",
    "log.retention.hours": "24",
    "metadata.max.retention.ms": "7776000000",
    "quorate.history.records": "-1",
    "delegation.token.secret.key": "hunter2",
    "super.users": "User:admin",
    "a-stray-line-of-a-key": "",
  };
  expect(await propertyLines(LiveGateway.formatted(1, { properties }))).toEqual([
    "ok        history       complete since the cluster was created; the retention is 90 days",
    "ok        properties    delegation.token.secret.key=(hidden), delete.topic.enable=false, log.retention.hours=24, metadata.max.retention.ms=7776000000, quorate.history.records=-1, quorate.http.authentication.required=false, super.users=User:admin",
  ]);
});

test("the properties are shown only to a client that may describe the cluster's configs", async () => {
  const gateway = await LiveGateway.secured();
  const { client } = liveClient(gateway);
  const principal = "User:monitor";
  const { access_token: token } = (await client.accessTokens.create({ principal })).value;
  const acl = {
    resource_type: "CLUSTER",
    resource_name: "kafka-cluster",
    pattern_type: "LITERAL",
    principal,
    host: "*",
    permission: "ALLOW",
  } as const;
  await client.acls.create({ ...acl, operation: "DESCRIBE" });
  expect(await propertyLines(gateway, { token })).toEqual([
    "ok        history       complete since the cluster was created",
    "skipped   properties    you may not describe the cluster's configs",
  ]);
  await client.acls.create({ ...acl, operation: "DESCRIBE_CONFIGS" });
  expect((await propertyLines(gateway, { token }))[1]).toMatch(/^ok +properties/);
});

test("a client that is refused causes no measurement", async () => {
  const gateway = await LiveGateway.secured();
  const headers = { Authorization: `Bearer ${gateway.token?.slice(0, -4)}AAAA` };
  expect((await gateway.ask("GET", "/quorum/diagnostics", undefined, headers)).status).toBe(401);
  expect(gateway.requests.filter((request) => "probe" in request)).toEqual([]);
});

test("the newest backup in a folder is complete and belongs to the cluster", () => {
  const path = testFolder();
  const write = (name: string, cluster_id: string, timestamp_ms: number, size_bytes = 0) => {
    const fields = { end_offset: 1, epoch: 1, is_authentication_required: true };
    const header = encodeBackupHeader({ ...fields, cluster_id, timestamp_ms, size_bytes });
    writeFileSync(join(path, name), header);
  };
  write("a.backup", "own", 2);
  write("b.backup", "own", 1);
  write("cut.backup", "own", 3, 10);
  write("foreign.backup", "other", 4);
  writeFileSync(join(path, "notes"), "");
  expect(readBackupFiles(path, "own")).toEqual({
    path,
    newestMs: 2,
    rejected: [`${join(path, "cut.backup")} is damaged: its snapshot has 0 of 10 bytes.`],
  });
  expect(readBackupFiles(join(path, "absent"), "own")).toBeInstanceOf(Missing);
});

test.each(["1", "3"])(
  "the property min.insync.replicas=%s is reported until the cluster-wide value equals it",
  async (value) => {
    const gateway = LiveGateway.formatted(1, { properties: { "min.insync.replicas": value } });
    addMeasurements(gateway);
    const { client } = liveClient(gateway);
    const warningsAt = async (clusterWide: string) => {
      await client.clusterConfigs.set("min.insync.replicas", clusterWide);
      gateway.cluster.run(600);
      const { checks } = reportOf(await collect(gateway));
      const logged = gateway.cluster.logged
        .splice(0)
        .filter(({ event }) => event === "configuration-warning");
      return {
        doctor: checks
          .find(({ name }) => name === "properties")
          ?.findings.map((one) => one.message),
        logged: logged.map(({ fields }) => fields.reason),
      };
    };
    const message = `The controller property min.insync.replicas=${value} has no effect, because the cluster-wide value of 2 overrides it. Remove the property, or apply it with \`quorate config set min.insync.replicas=${value} --broker-defaults\`.`;
    expect(await warningsAt("2")).toEqual({ doctor: [message], logged: Array(3).fill(message) });
    await client.clusterConfigs.set("log.retention.ms", "1000");
    expect(await warningsAt("2")).toEqual({ doctor: [message], logged: [] });
    expect(await warningsAt(value)).toEqual({ doctor: [], logged: [] });
  },
);
