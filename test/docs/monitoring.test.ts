/**
 * Prometheus' own tool evaluates the alert rules and the queries of the dashboard on the metrics of
 * several quorums.
 */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FAULT_NAMES } from "../../src/controller/call-data/faults.ts";
import { CERTIFICATES_HEADER } from "../../workers/gateway/http/front-headers.ts";
import { metricsPage } from "../../workers/gateway/metrics/metrics-page.ts";
import { ROOT, testFolder } from "../support/command.ts";
import { MemoryBucket } from "../support/memory-bucket.ts";
import { LiveGateway } from "../unit/gateway/live-gateway.ts";

const RULES = join(ROOT, "ops/alerts.yml");

/** The current metrics of a gateway, constant for 20 minutes. */
async function seriesOf(quorum: string, gateway: LiveGateway, certificateDays = 8) {
  // The clock of promtool begins at 0.
  const expiry = {
    listener: "CONTROLLER",
    store: "keystore",
    expiryMs: certificateDays * 86_400_000,
  };
  const headers = { [CERTIFICATES_HEADER]: JSON.stringify([expiry]) };
  const text = await (await gateway.raw("/metrics", { headers })).text();
  const samples = [...text.matchAll(/^(\w+)(?:\{(.*)\})? ([\d.]+)$/gm)];
  return samples.map(([, name, labels = "", value]) => ({
    series: `${name}{job="quorate-${quorum}",instance="${gateway.nearestId ?? "gateway"}",${labels}}`,
    values: `${value}+0x20`,
  }));
}

/** Expects that each query returns the value 1 with exactly these labels. */
function expectResults(
  series: readonly object[],
  results: Readonly<Record<string, readonly string[]>>,
  { interval = "1m", evalTime = "15m" } = {},
): void {
  const queries = Object.entries(results).map(([expr, found]) => ({
    expr,
    eval_time: evalTime,
    exp_samples: found.map((labels) => ({ labels, value: 1 })),
  }));
  const path = join(testFolder(), "test.json");
  writeFileSync(
    path,
    JSON.stringify({
      rule_files: [RULES],
      evaluation_interval: interval,
      tests: [{ interval, input_series: series, promql_expr_test: queries }],
    }),
  );
  const { status, stdout, stderr, error } = spawnSync("promtool", ["test", "rules", path]);
  expect(status, `${error ?? ""}${stdout}${stderr}`).toBe(0);
}

/** The queries of the dashboard for a job, by the title of their panel. */
function panelQueries(job: string): Map<string, string> {
  const { panels } = JSON.parse(readFileSync(join(ROOT, "ops/grafana-dashboard.json"), "utf8"));
  return new Map(
    (panels as { title: string; targets: [{ expr: string }] }[]).map(
      ({ title, targets: [{ expr }] }) => [
        title,
        expr.replaceAll("$job", job).replaceAll("$__rate_interval", "5m"),
      ],
    ),
  );
}

async function healthy(gateway = LiveGateway.formatted()): Promise<LiveGateway> {
  await gateway.join(11);
  // The followers learn that the broker is unfenced.
  gateway.cluster.run(1000);
  return gateway;
}

test("alerts name only the quorums that are down, unreachable or have an empty controller", async () => {
  const down = await healthy();
  for (const id of down.ids()) down.kill(id);
  const empty = new LiveGateway();
  for (const id of [1, 2])
    empty.cluster.api(id, { kind: "format", document: empty.cluster.document });
  empty.cluster.run(10_000);
  const gateways = Object.entries({ first: await healthy(), second: await healthy(), down, empty });
  const series = await Promise.all(gateways.map(([quorum, gateway]) => seriesOf(quorum, gateway)));
  expectResults(
    [...series.flat(), { series: 'up{job="quorate-gone",instance="gateway"}', values: "0+0x20" }],
    {
      'max by (alertname, job) (ALERTS{alertstate="firing"})': [
        '{alertname="NoActiveController",job="quorate-down"}',
        '{alertname="ControllerDown",job="quorate-down"}',
        '{alertname="ControllerEmpty",job="quorate-empty"}',
        '{alertname="NoActiveBroker",job="quorate-empty"}',
        '{alertname="QuorumUnreachable",job="quorate-gone"}',
      ],
    },
  );
});

/** Each controller is a target. Prometheus cannot read those in `unreachable`. */
async function machinesOf(quorum: string, gateway: LiveGateway, unreachable: readonly number[]) {
  const series = [];
  for (const id of gateway.ids()) {
    const isUp = !unreachable.includes(id);
    gateway.nearestId = id;
    series.push({
      series: `up{job="quorate-${quorum}",instance="${id}"}`,
      values: `${Number(isUp)}+0x20`,
    });
    if (isUp) series.push(...(await seriesOf(quorum, gateway)));
  }
  return series;
}

test("on machines each alert fires once, and one stopped controller is only a warning", async () => {
  const gateway = await healthy();
  const leader = gateway.cluster.leader();
  const follower = (leader % 3) + 1;
  const series = [
    ...(await machinesOf("healthy", gateway, [])),
    ...(await machinesOf("firewalled", gateway, [follower])),
    ...(await machinesOf("gone", gateway, gateway.ids())),
  ];
  gateway.kill(follower);
  series.push(...(await machinesOf("one", gateway, [follower])));
  gateway.kill(leader);
  gateway.cluster.run(5000);
  series.push(...(await machinesOf("two", gateway, [leader, follower])));
  expectResults(series, {
    'count by (alertname, job, controller_id, severity) (ALERTS{alertstate="firing"})': [
      '{alertname="TargetUnreachable",job="quorate-firewalled",severity="warning"}',
      '{alertname="QuorumUnreachable",job="quorate-gone",severity="critical"}',
      `{alertname="ControllerDown",job="quorate-one",controller_id="${follower}",severity="warning"}`,
      `{alertname="ControllerDown",job="quorate-two",controller_id="${follower}",severity="warning"}`,
      `{alertname="ControllerDown",job="quorate-two",controller_id="${leader}",severity="warning"}`,
      '{alertname="NoActiveController",job="quorate-two",severity="critical"}',
    ],
    [panelQueries("quorate-one").get("Controllers down or empty") ?? ""]: ["{}"],
    [panelQueries("quorate-one").get("Active controllers") ?? ""]: ["{}"],
  });
});

/** The series of a target with one page of metrics for each minute. */
function seriesOfPages(target: string, pages: readonly string[]) {
  const scrapes = pages.map(
    (page) =>
      new Map(
        [...page.matchAll(/^(\w+\{.*)\} ([\d.]+)$/gm)].map(([, name, value]) => [name, value]),
      ),
  );
  return [...new Set(scrapes.flatMap((scrape) => [...scrape.keys()]))].map((name) => ({
    series: `${name},${target}}`,
    values: scrapes.map((scrape) => scrape.get(name) ?? "stale").join(" "),
  }));
}

/** The pages of a cluster whose two brokers fall silent. */
async function pagesOfOutage() {
  const properties = { "quorate.broker.silence.hold.ms": "20000" };
  const gateway = await healthy(LiveGateway.formatted(7, { properties }));
  await gateway.join(12);
  const after = async (ms: number) => {
    gateway.cluster.run(ms);
    return (await gateway.raw("/metrics")).text();
  };
  const stopped = { isUp: true, facts: null, faults: [], faultCounts: {} };
  const withoutCounts = (isParked: boolean) =>
    metricsPage([1, 2, 3].map((controllerId) => ({ ...stopped, controllerId, isParked })));
  const [running, held, fenced] = [await after(1000), await after(15_000), await after(20_000)];
  return { running, held, fenced, parked: withoutCounts(true), waking: withoutCounts(false) };
}

test("an alert and the dashboard show a cluster without brokers for as long as that lasts", async () => {
  const { running, held, fenced, parked, waking } = await pagesOfOutage();
  /** The last page stays. */
  const target = (labels: string, ...pages: string[]) =>
    seriesOfPages(
      labels,
      Array.from({ length: 16 }, (_, minute) => pages[minute] ?? pages.at(-1)!),
    );
  const series = [
    ...target('job="held"', held),
    ...target('job="fenced"', fenced),
    ...target('job="stopped"', fenced, parked),
    ...target(
      'job="killed"',
      held,
      held,
      held,
      running,
      held,
      fenced,
      parked,
      waking,
      fenced,
      parked,
    ),
    ...target('job="returned"', parked, parked, parked, running),
    ...target('job="idle",brokers="optional"', fenced, parked),
  ];
  const outages = ["held", "fenced", "stopped", "killed"];
  const labels = outages.map((job) => `{job="${job}"}`);
  const alert = 'ALERTS{alertname="NoActiveBroker",alertstate="firing"}';
  const shows = (job: string, panel: string, value: number) => [
    `(${panelQueries(job).get(panel)}) == bool ${value}`,
    ["{}"],
  ];
  expectResults(series, {
    [`count by (job) (${alert})`]: labels,
    // From minute 2 to minute 15, without a gap.
    [`count by (job) (count_over_time(${alert}[20m]) == 14)`]: labels,
    ...Object.fromEntries([
      ...outages.map((job) => shows(job, "Active brokers", 0)),
      shows("returned", "Active brokers", 2),
      shows("stopped", "Active controllers", -1),
      shows("stopped", "Offline partitions", -1),
    ]),
  });
});

test("a certificate fires its alert in the last week before it expires", async () => {
  const gateway = await healthy();
  const series = await Promise.all([0, 7, 8].map((days) => seriesOf(`${days}`, gateway, days)));
  expectResults(series.flat(), {
    'max by (alertname, job) (ALERTS{alertstate="firing"})': [
      '{alertname="CertificateExpiring",job="quorate-0"}',
      '{alertname="CertificateExpiring",job="quorate-7"}',
    ],
  });
});

test("a broker's token fires one alert in the last week before it expires", () => {
  const series = [1, 7, 8].map((days) => ({
    series: `quorate_broker_token_expiry_timestamp_seconds{job="quorate",controller_id="1",token_id="${days}",principal="Broker:bridge"}`,
    values: `${days * 86_400}+0x20`,
  }));
  expectResults(series, {
    'count by (alertname, token_id) (ALERTS{alertstate="firing"})': [
      '{alertname="BrokerTokenExpiring",token_id="1"}',
      '{alertname="BrokerTokenExpiring",token_id="7"}',
    ],
  });
});

test("the alert about a token outlasts its expiry while brokers are missing, unless it was replaced", () => {
  // Each token expires in minute 30. Brokers are fenced from minute 31, for whatever reason.
  const [expired, revoked] = ["1800+0x30 stale", "1800+0x10 stale"];
  const jobs = {
    expired: [expired, "0+0x30 3+0x30"],
    "replaced in time": [revoked, "0+0x30 3+0x30"],
    "replaced late": [expired, "0+0x30 3+0x14 0+0x15"],
    unused: [expired, "0+0x60"],
  };
  const series = Object.entries(jobs).flatMap(([job, [token, fenced]]) => [
    {
      series: `quorate_broker_token_expiry_timestamp_seconds{job="${job}",token_id="a",principal="Broker:bridge"}`,
      values: token,
    },
    { series: `kafka_controller_kafkacontroller_fencedbrokercount{job="${job}"}`, values: fenced },
  ]);
  const alert = 'ALERTS{alertname="BrokerTokenExpiring",alertstate="firing",token_id="a"}';
  expectResults(
    series,
    {
      [`count by (job) (${alert})`]: ['{job="expired"}'],
      // From minute 5 to minute 60, without a gap.
      [`count by (job) (count_over_time(${alert}[61m]) == 56)`]: ['{job="expired"}'],
      // The revoked token's alert has ended by minute 14.
      [`count by (job) (count_over_time(${alert}[61m]) < 10)`]: ['{job="replaced in time"}'],
    },
    { evalTime: "60m" },
  );
});

test("backups fire their alert while the bucket cannot be listed", async () => {
  const bucket = new MemoryBucket();
  bucket.isDown = true;
  const host = bucket.hostSince(27 * 3_600_000);
  const gateway = LiveGateway.formatted(7, { controllers: [1], host });
  const series = (await seriesOf("r2", gateway))
    .filter((one) => /^quorate_(last_backup|controller_up\{)/.test(one.series))
    .map((one) => ({ ...one, values: one.values.replace("x20", "x28") }));
  expectResults(
    series,
    {
      'count by (job) (ALERTS{alertname="BackupOverdue",alertstate="firing"})': [
        '{job="quorate-r2"}',
      ],
    },
    { interval: "1h", evalTime: "28h" },
  );
});

test("backups fire their alert 26 hours after they have stopped, even if the bucket is gone", () => {
  // The samples are an hour apart, and end after 28 hours.
  const backups = {
    running: "0+3600x28",
    late: "10800+0x28",
    stopped: "0+0x28",
    unbound: "0+0x1",
    never: "_",
    retired: "0+0x1",
  };
  const series = Object.entries(backups).flatMap(([job, values]) => [
    { series: `quorate_last_backup_timestamp_seconds{job="${job}"}`, values },
    {
      series: `quorate_controller_up{job="${job}"}`,
      values: `1+0x${job === "retired" ? 1 : 28}`,
    },
  ]);
  expectResults(
    series,
    {
      'count by (job) (ALERTS{alertname="BackupOverdue",alertstate="firing"})': [
        '{job="stopped"}',
        '{job="unbound"}',
      ],
      [`(${panelQueries("late").get("Time without a backup")}) == bool 25 * 3600`]: ["{}"],
    },
    { interval: "1h", evalTime: "28h" },
  );
});

test("an operation fires an alert once the destination of a move is gone, and none for a slow copy", async () => {
  const properties = { "broker.session.timeout.ms": "6000000" };
  const gateway = await healthy(LiveGateway.formatted(7, { controllers: [1], properties }));
  await gateway.ask("POST", "/topics", { topic_name: "t" });
  await gateway.join(12);
  await gateway.ask("POST", "/operations", { goal: "decommission", broker_ids: [11] });
  gateway.cluster.run(610_000);
  const copying = await seriesOf("copying", gateway);
  expect(copying.find(({ series }) => series.includes("slow_moves"))?.values).toBe("1+0x20");
  await gateway.ask("POST", "/brokers/12:unregister");
  expectResults([...copying, ...(await seriesOf("stalled", gateway))], {
    'max by (alertname, job) (ALERTS{alertstate="firing",alertname=~"Operation.*"})': [
      '{alertname="OperationStalled",job="quorate-stalled"}',
    ],
  });
});

const alertOf = (fault: string): string =>
  fault.replaceAll(/(?:^|-)(\w)/g, (_, first: string) => first.toUpperCase());

test("each fault fires its own alert while it lasts, and after a repair between two scrapes", () => {
  const series = FAULT_NAMES.flatMap((fault) => {
    const labels = (when: string) => `{job="${fault} ${when}",controller_id="2",fault="${fault}"}`;
    return [
      { series: `quorate_controller_fault${labels("lasts")}`, values: "1+0x20" },
      { series: `quorate_controller_fault${labels("repaired")}`, values: "0+0x20" },
      { series: `quorate_controller_faults_total${labels("repaired")}`, values: "0+0x10 1+0x9" },
      { series: `quorate_controller_faults_total${labels("long ago")}`, values: "1+0x20" },
    ];
  });
  const firing = FAULT_NAMES.flatMap((fault) =>
    ([
      "controller-down",
      "timers-stopped",
      "broker-ahead",
      "broker-stuck",
      "broker-id-conflict",
      "brokers-silent",
      "replica-emptied",
    ].includes(fault)
      ? ["lasts"]
      : ["lasts", "repaired"]
    ).map((when) => `{alertname="${alertOf(fault)}",job="${fault} ${when}"}`),
  );
  firing.push('{alertname="NoActiveBroker",job="brokers-silent lasts"}');
  expectResults(series, { 'max by (alertname, job) (ALERTS{alertstate="firing"})': firing });
});

test("an alert ends although scrapes alternate between gateways that have counted differently", () => {
  const series = ["timers-stopped", "controller-down"].flatMap((fault) => {
    const labels = `{job="quorate",controller_id="2",fault="${fault}"}`;
    return [
      { series: `quorate_controller_fault${labels}`, values: "0 1 0x30" },
      { series: `quorate_controller_faults_total${labels}`, values: "0 1 ".repeat(16).trim() },
    ];
  });
  const query = "max by (alertname) (ALERTS)";
  expectResults(series, { [query]: ['{alertname="TimersStopped"}'] });
  expectResults(series, { [query]: [] }, { evalTime: "20m" });
});

test("no alert or panel uses the metrics that each instance of the gateway keeps for itself", () => {
  for (const file of [RULES, join(ROOT, "ops/grafana-dashboard.json")])
    expect(readFileSync(file, "utf8")).not.toContain("quorate_gateway_");
});

test("every query of the dashboard and every metric in an alert rule has data", async () => {
  const queries = panelQueries("quorate-first").values();
  const metrics = readFileSync(RULES, "utf8").match(/(kafka|quorate)_\w+/g) ?? [];
  const results = [...queries, ...metrics].map((query) => [`group(${query})`, ["{}"]]);
  const gateway = await healthy(
    LiveGateway.formatted(7, { host: new MemoryBucket().hostSince(0) }),
  );
  await gateway.ask("POST", "/access-tokens", { principal: "Broker:a", expires_in_seconds: 60 });
  expectResults(await seriesOf("first", gateway), Object.fromEntries(results));
});
