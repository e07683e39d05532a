/**
 * The checks of `quorate doctor`, on facts that differ from those of a sound cluster in one
 * respect.
 */

import { expect, test } from "vitest";
import {
  type Diagnostics,
  type Facts,
  Missing,
  type PartitionFacts,
  type Probe,
} from "../../../../cli/doctor/facts.ts";
import {
  CHECK_NAMES,
  type CheckName,
  reportLines,
  reportOf,
} from "../../../../cli/doctor/report.ts";
import { faultSentence } from "../../../../client/sentences/faults.ts";

const NOW_MS = Date.UTC(2027, 0, 10);
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const MOVE = "Move a voter: `quorate voter replace <id> <new id> --region <region>`.";

const supporting = (max_version: number) => [
  { name: "metadata.version", min_version: 7, max_version },
];
const ACTIVE = { is_fenced: false, is_in_controlled_shutdown: false, features: supporting(25) };
const FEATURES_OF_4_0 = {
  "metadata.version": 25,
  "eligible.leader.replicas.version": 1,
  "group.version": 1,
  "transaction.version": 2,
};
const OFFSETS = { name: "__consumer_offsets", isProtected: true, factor: 3, ownMinIsr: null };
const PARTITIONS = {
  counts: {
    partitions: 9,
    offline_partitions: 0,
    under_min_isr_partitions: 0,
    at_min_isr_partitions: 0,
    under_replicated_partitions: 0,
  },
  brokers: [
    { ...ACTIVE, broker_id: 11, rack: "a", can_check_listeners: true },
    { ...ACTIVE, broker_id: 12, rack: "b", can_check_listeners: true },
  ],
  rackViolations: 0,
  features: FEATURES_OF_4_0,
  maxMetadataVersion: 33,
  minIsr: 2,
  internalTopics: [],
};

interface Changes extends Partial<Omit<Facts, "diagnostics">> {
  readonly diagnostics?: Partial<Diagnostics>;
  /** The data centre of each voter, whose ids begin at 1. */
  readonly locations?: readonly (string | null)[];
  readonly roundTripMs?: (from: number, to: number) => number | null;
  /** Null for a voter that does not respond. */
  readonly probes?: Readonly<Record<number, Partial<Probe> | null>>;
}

function factsOf(changes: Changes = {}): Facts {
  const { locations = ["FRA", "WAW", "IAD"], roundTripMs = () => 20, probes = {} } = changes;
  const ids = locations.map((_, index) => index + 1);
  const voterOf = (id: number): Diagnostics["voters"][number] => {
    if (probes[id] === null) return { controller_id: id, probe: null, error: "it is down" };
    const probe = {
      isolate_id: `isolate${id}`,
      location: locations[id - 1] ?? null,
      round_trips: ids
        .filter((to) => to !== id)
        .map((to) => ({ controller_id: to, duration_ms: roundTripMs(id, to) })),
      flush_ms: 12,
      clock_offset: { min_ms: -10, max_ms: 10 },
      network_warnings: [],
      configuration_warnings: [],
      properties: [],
      history: { start_timestamp_ms: NOW_MS - 7 * DAY_MS, shortened_by: null },
    };
    return { controller_id: id, probe: { ...probe, ...probes[id] }, error: null };
  };
  return {
    url: "https://quorate.example",
    clusterId: "c",
    quorum: {
      leaderId: 1,
      hosts: new Map(),
      uptimesMs: new Map(),
      stall: null,
      faults: [],
      members: null,
      description: null,
    },
    sentMs: NOW_MS - 220,
    receivedMs: NOW_MS + 20,
    certificates: {
      found: [{ name: "the key", expiryMs: NOW_MS + 31 * DAY_MS }],
      controllerIds: [],
    },
    brokerTokens: [{ token_id: "t", principal: "Broker:bridge", expiration_timestamp_ms: null }],
    backupFiles: null,
    partitions: PARTITIONS,
    maxBackupAgeMs: 26 * HOUR_MS,
    ...changes,
    diagnostics: {
      host: "cloudflare",
      gateway_controller_id: null,
      received_timestamp_ms: NOW_MS - 200,
      replied_timestamp_ms: NOW_MS,
      is_authentication_required: true,
      has_authorizer: true,
      has_bootstrap_token: false,
      configuration_warnings: [],
      backups: { newest_timestamp_ms: NOW_MS - HOUR_MS, unchanged_timestamp_ms: null, error: null },
      voters: ids.map(voterOf),
      ...changes.diagnostics,
    },
  };
}

/** The status of a check, followed by its findings. */
function check(name: CheckName, changes: Changes): string[] {
  const result = reportOf(factsOf(changes)).checks.find((one) => one.name === name);
  return result === undefined ? [] : [result.status, ...result.findings.map((one) => one.message)];
}

const statusesOf = (facts: Facts) => reportOf(facts).checks.map(({ status }) => status);
const quorumWith = (changes: Partial<Facts["quorum"]>) => ({ ...factsOf().quorum, ...changes });

test("a sound cluster passes every check, and each line shows what was observed", () => {
  const report = reportOf(factsOf());
  expect(report.status).toBe("ok");
  expect(reportLines(report)).toEqual([
    "Cluster c on Cloudflare",
    "",
    "ok        quorum        controller 1 leads",
    "ok        locations     1: FRA, 2: WAW, 3: IAD",
    "ok        isolates      1: isolate1, 2: isolate2, 3: isolate3",
    "ok        round-trips   1 to 2: 20 ms, 1 to 3: 20 ms, 2 to 1: 20 ms, 2 to 3: 20 ms, 3 to 1: 20 ms, 3 to 2: 20 ms",
    "ok        flush         1: 12 ms, 2: 12 ms, 3: 12 ms",
    "ok        clocks        controllers 1, 2, 3 and this machine differ by at most 30 ms",
    "ok        certificates  1 read; first, the key expires in 30 days",
    "ok        broker-tokens 1 read; none expires",
    "ok        backup        the newest in R2 is 60 min old",
    "ok        history       reaches back 7 days; the retention is 7 days",
    "ok        properties    all have their defaults",
    "ok        access        tokens required, with authorizer",
    "ok        protection    no internal topic can be deleted",
    "ok        listeners     2 of 2 brokers can be checked",
    "ok        heartbeats    frequent enough for the session",
    "ok        partitions    9 partitions on 2 brokers",
    "ok        racks         2 racks",
    "ok        power-failure eligible leader replicas are on, min.insync.replicas=2",
    "ok        release       4.0, the newest that all brokers and the controllers support",
    "",
    "19 ok",
  ]);
});

test("the properties are those of the leader, although the other voters have different ones", () => {
  const probe = { properties: [{ name: "delete.topic.enable", value: "false" }] };
  const facts = factsOf({ probes: { 2: probe } });
  const lines = reportLines(reportOf({ ...facts, quorum: { ...facts.quorum, leaderId: 2 } }));
  expect(lines).toContain("ok        properties    delete.topic.enable=false");
});

test("a history that a limit on size has shortened is a warning, if it is the leader's", () => {
  const shortened_by = "metadata.max.retention.bytes";
  const probe = { history: { start_timestamp_ms: NOW_MS - HOUR_MS, shortened_by } } as const;
  expect(check("history", { probes: { 2: probe } })).toEqual(["ok"]);
  expect(check("history", { probes: { 1: probe } })).toEqual([
    "warning",
    "The limit metadata.max.retention.bytes has made the history shorter than metadata.max.retention.ms. Raise the limit, or lower the retention (docs/operating/history.md#how-far-back). After you raise it, this warning stays until the history has grown back.",
  ]);
  expect(check("history", { probes: { 1: null } })[0]).toBe("unknown");
});

test("a warning of several controllers about their properties is shown once, also in an emulator", () => {
  const probe = { configuration_warnings: ["No authorizer."] };
  const changes = { probes: { 1: probe, 3: probe }, diagnostics: { host: "emulator" } } as const;
  expect(check("access", changes)).toEqual(["warning", "No authorizer."]);
});

test("protection is suggested for internal topics, and its absence is no warning", () => {
  const report = reportOf(
    factsOf({
      partitions: { ...PARTITIONS, internalTopics: [{ ...OFFSETS, isProtected: false }] },
    }),
  );
  expect(report.status).toBe("ok");
  expect(reportLines(report)).toContain(
    "ok        protection    __consumer_offsets can be deleted; consider `quorate policy set internal --prefix __ --deletion-protection`",
  );
});

test("without measurements no check that needs them passes, and each gives the reason", () => {
  const report = reportOf({
    ...factsOf(),
    diagnostics: new Missing("Too old."),
    partitions: new Missing("Too old."),
    brokerTokens: new Missing("Too old."),
  });
  expect(report.status).toBe("unknown");
  expect(report.checks.slice(1)).toEqual(
    CHECK_NAMES.slice(1).map((name) => ({
      name,
      status: "unknown",
      observed: "",
      findings: [{ status: "unknown", message: "Too old." }],
    })),
  );
  expect(reportLines(report)).toContain("          - Not checked. Too old.");
});

test("one voter without measurements keeps every check of the voters from passing", () => {
  expect(statusesOf(factsOf({ probes: { 3: null } })).slice(1, 6)).toEqual(
    Array(5).fill("unknown"),
  );
  expect(check("access", { probes: { 3: null }, diagnostics: { host: "machines" } })).toEqual([
    "unknown",
    "Controller 3 was not measured: it is down.",
  ]);
});

test("the worst finding decides the status, unless its check is skipped", () => {
  const quorum = quorumWith({ stall: "No leader." });
  const facts = factsOf({ quorum, probes: { 2: { flush_ms: 51 }, 3: null } });
  expect(reportOf(facts).status).toBe("critical");
  expect(reportOf(facts, ["quorum"]).status).toBe("warning");
  expect(reportOf(facts, ["quorum", "flush"]).status).toBe("unknown");
  const down = { controllerId: 2, name: "controller-down", detail: null };
  expect(check("quorum", { quorum: quorumWith({ faults: [down] }) })).toEqual([
    "warning",
    faultSentence(down),
  ]);
});

test("a data centre is reported if the other voters are no majority", () => {
  expect(check("locations", { locations: ["FRA", "IAD", "FRA"] })).toEqual([
    "warning",
    `A failure of FRA stops controllers 1, 3, and the quorum. ${MOVE}`,
  ]);
  expect(check("locations", { locations: ["FRA", "FRA", "WAW", "WAW", "IAD"] })).toEqual(["ok"]);
  expect(check("locations", { locations: ["FRA", "FRA", "WAW", "IAD"] })[0]).toBe("warning");
});

test("a new development server passes, also on a slow machine, unless a voter does not respond", () => {
  const probe = { isolate_id: "shared", flush_ms: 200 };
  const statusWith = (third: Partial<Probe> | null) => {
    const diagnostics = { host: "emulator", has_authorizer: false, backups: null } as const;
    const probes = { 1: probe, 2: probe, 3: third };
    return reportOf(factsOf({ diagnostics, probes, roundTripMs: () => 200 })).status;
  };
  expect([statusWith(probe), statusWith(null)]).toEqual(["ok", "unknown"]);
});

test("locations that are not known do not pass", () => {
  expect(check("locations", { locations: ["FRA", null, "IAD"] })).toEqual([
    "unknown",
    "Cloudflare has not told controller 2 its data centre.",
  ]);
  expect(check("locations", { diagnostics: { host: "machines" } })[0]).toBe("unknown");
});

test("on machines the advertised hosts are the locations, and all loopback names are one", () => {
  const on = (...names: string[]) => {
    const quorum = quorumWith({ hosts: new Map(names.map((name, index) => [index + 1, name])) });
    return check("locations", { quorum, diagnostics: { host: "machines" } });
  };
  expect(on("a", "b", "c")).toEqual(["ok"]);
  expect(on("localhost", "127.0.0.1", "c")[1]).toMatch(
    /^A failure of localhost stops controllers 1, 2,/,
  );
});

test("a voter that advertises another address is shown, and localhost is a warning", () => {
  const locationsWith = (advertised: string) => {
    const hosts = new Map([1, 2, 3].map((id) => [id, `c${id}`]));
    const controllers = [advertised, "C2", "c3"].map((host, index) => ({
      controller_id: index + 1,
      listeners: [{ name: "CONTROLLER", host, port: 9093, security_protocol: "SSL" }],
    }));
    const quorum = quorumWith({ hosts, controllers });
    const { checks } = reportOf(factsOf({ quorum, diagnostics: { host: "machines" } }));
    return checks.find(({ name }) => name === "locations");
  };
  expect(locationsWith("c1")).toMatchObject({
    status: "ok",
    observed: expect.not.stringContaining("advertises"),
  });
  expect(locationsWith("outside")).toMatchObject({
    status: "ok",
    observed: expect.stringMatching(/; 1 advertises outside$/),
  });
  expect(locationsWith("localhost")?.findings).toEqual([
    {
      status: "warning",
      message:
        "Controller 1 is at c1, but advertises localhost. Kafka's tools on other machines cannot reach it there. Correct its advertised.listeners, and restart it.",
    },
  ]);
});

test("a sole voter is a single point of failure, and has no isolates or round trips to compare", () => {
  const statuses = statusesOf(factsOf({ locations: ["FRA"] }));
  expect(statuses.slice(1, 6)).toEqual(["warning", "skipped", "skipped", "ok", "ok"]);
});

test("voters in one isolate are reported with the remedy of their host", () => {
  const probes = { 3: { isolate_id: "isolate1" } };
  const start = "Controllers 1, 3 share a thread and its memory, and fail together.";
  expect(check("isolates", { probes })[1]).toContain(`${start} Put the voters in different`);
  expect(check("isolates", { probes, diagnostics: { host: "start" } })).toEqual([
    "warning",
    `${start} Use \`quorate controller\` (docs/operating/machines.md).`,
  ]);
});

test("a distant voter is reported only while it leads, with a better leader", () => {
  const roundTripMs = (from: number, to: number) => (from === 3 || to === 3 ? 90 : 20);
  expect(check("round-trips", { roundTripMs })).toEqual(["ok"]);
  expect(check("round-trips", { roundTripMs, quorum: quorumWith({ leaderId: 3 }) })).toEqual([
    "warning",
    "Each commit waits 90 ms for a majority. Controller 1 needs 20 ms: run `quorate voter lead 1`.",
  ]);
});

test("with five voters a commit waits for the second nearest one", () => {
  const roundTripMs = (from: number, to: number) => (from + to === 3 ? 5 : 80);
  expect(check("round-trips", { roundTripMs, locations: [..."ABCDE"] })).toEqual([
    "warning",
    "Each commit waits 80 ms for a majority. Move a majority of the voters closer together with `quorate voter replace`.",
  ]);
});

test("a broken link between two running followers is reported", () => {
  const roundTripMs = (from: number, to: number) => (from === 2 && to === 3 ? null : 20);
  expect(check("round-trips", { roundTripMs })).toEqual([
    "warning",
    "Controller 2 cannot reach controller 3. The event peer-failed in its log has the reason.",
  ]);
});

test("a flush of more than 50 ms is reported", () => {
  expect(check("flush", { probes: { 2: { flush_ms: 50 } } })).toEqual(["ok"]);
  expect(check("flush", { probes: { 2: { flush_ms: 51 } } })[1]).toMatch(
    /^Controller 2 needs 51 ms/,
  );
});

test("a clock is reported only if the delay of the responses cannot explain its difference", () => {
  const at = (min_ms: number, max_ms: number) =>
    check("clocks", { probes: { 2: { clock_offset: { min_ms, max_ms } } } });
  expect(at(3010, 3030)).toEqual([
    "warning",
    "The clock of controller 2 is at least 3 s ahead of that of controller 1. Synchronize the wrong one with NTP.",
  ]);
  expect(at(0, 3030)).toEqual(["ok"]);
  expect(at(0, 6000)).toEqual([
    "unknown",
    "The responses were too slow to compare the clocks. Try again.",
  ]);
});

test("voters with the same wrong time differ from this machine", () => {
  expect(
    check("clocks", { sentMs: NOW_MS + HOUR_MS, receivedMs: NOW_MS + HOUR_MS + 240 })[1],
  ).toMatch(/^The clock of this machine is at least 60 min ahead of that of controller 1\./);
});

test("a certificate is a warning in its last 7 days, and critical afterwards", () => {
  const expiring = (inMs: number) => {
    const found = [{ name: "the key", expiryMs: NOW_MS + 20 + inMs }];
    return check("certificates", { certificates: { found, controllerIds: [] } });
  };
  const remedy = "Renew it (docs/operating/tls.md).";
  expect(expiring(7 * DAY_MS)).toEqual(["ok"]);
  expect(expiring(6 * DAY_MS)).toEqual(["warning", `The key expires in 6 days. ${remedy}`]);
  expect(expiring(0)).toEqual(["critical", `The key has expired. ${remedy}`]);
});

test("certificates do not pass while those of a voter were not read", () => {
  const { found } = factsOf().certificates;
  const diagnostics = { host: "machines" } as const;
  expect(
    check("certificates", { diagnostics, certificates: { found, controllerIds: [2] } }),
  ).toEqual([
    "unknown",
    "A controller shows only its own certificates. Add an address to --url for controllers 1, 3.",
  ]);
  const failed = { found: [new Missing("Refused.")], controllerIds: [] };
  expect(check("certificates", { certificates: failed })).toEqual(["unknown", "Refused."]);
});

test("a broker's token is a warning in its last week, and critical once it has expired", () => {
  const after = (days: number) => {
    const expiration_timestamp_ms = factsOf().receivedMs + days * DAY_MS;
    const brokerTokens = [{ token_id: "t", principal: "Broker:bridge", expiration_timestamp_ms }];
    return check("broker-tokens", { brokerTokens });
  };
  expect(after(7)).toEqual(["ok"]);
  expect(after(6)).toEqual([
    "warning",
    "The token t of Broker:bridge expires in 6 days. Brokers cannot reach the controllers with an expired token. Replace it (docs/operating/access-control.md#replace-a-brokers-token).",
  ]);
  expect(after(0)[0]).toBe("critical");
  expect(check("broker-tokens", { brokerTokens: [] })).toEqual(["skipped"]);
});

const inR2 = (ageMs: number | null, unchangedAgeMs: number | null = null) => ({
  newest_timestamp_ms: ageMs && NOW_MS - ageMs,
  unchanged_timestamp_ms: unchangedAgeMs && NOW_MS - unchangedAgeMs,
  error: null,
});

test.each([
  ["at the limit", "ok", inR2(26 * HOUR_MS)],
  ["too old", "warning", inR2(26 * HOUR_MS + 1)],
  ["old, but had the whole log at the last run", "ok", inR2(900 * HOUR_MS, HOUR_MS)],
  ["old, as is the last skipped run", "warning", inR2(900 * HOUR_MS, 27 * HOUR_MS)],
  ["newer than the last skipped run", "ok", inR2(HOUR_MS, 27 * HOUR_MS)],
  ["missing", "warning", inR2(null, HOUR_MS)],
  ["not scheduled", "warning", null],
  ["unreadable", "warning", { ...inR2(null), error: "Internal error." }],
])("backups in R2 that are %s give the status %s", (_, status, backups) => {
  expect(check("backup", { diagnostics: { backups } })[0]).toBe(status);
});

test("backups on other hosts are checked only with --backup, and a damaged file is reported", () => {
  const diagnostics = { host: "machines", backups: null } as const;
  const files = { path: "backups", newestMs: NOW_MS, rejected: [] };
  expect(check("backup", { diagnostics })[0]).toBe("unknown");
  expect(check("backup", { diagnostics, backupFiles: files })).toEqual(["ok"]);
  expect(check("backup", { backupFiles: { ...files, rejected: ["Cut."] } })).toEqual([
    "warning",
    "Cut.",
  ]);
  expect(check("backup", { backupFiles: new Missing("Absent.") })).toEqual(["unknown", "Absent."]);
});

test.each<[string, Changes]>([
  ["quorate.http.authentication.required", { diagnostics: { is_authentication_required: false } }],
  ["authorizer.class.name", { diagnostics: { has_authorizer: false } }],
  ["Invalid BACKUPS", { diagnostics: { configuration_warnings: ["Invalid BACKUPS"] } }],
  ["Use https", { url: "http://quorate.example" }],
  [
    "Controller 2: Open.",
    { diagnostics: { host: "machines" }, probes: { 2: { network_warnings: ["Open."] } } },
  ],
])("open access is reported with the words %s", (words, changes) => {
  expect(check("access", changes)).toEqual(["warning", expect.stringContaining(words)]);
});

test.each([
  ["offline", "critical"],
  ["under-min-isr", "critical"],
  ["at-min-isr", "warning"],
  ["under-replicated", "warning"],
])("partitions in the state %s give the status %s", (state, status) => {
  const counts = { ...PARTITIONS.counts, [`${state.replaceAll("-", "_")}_partitions`]: 2 };
  expect(check("partitions", { partitions: { ...PARTITIONS, counts } })).toEqual([
    status,
    expect.stringMatching(`^2 partitions are .* --state ${state}`),
  ]);
});

test("a broker in maintenance is reported with its holder", () => {
  const brokers = [
    { ...ACTIVE, broker_id: 11, rack: null, maintenance: { state: "drained", holder: "ci" } },
  ] as const;
  expect(check("partitions", { partitions: { ...PARTITIONS, brokers } })).toEqual([
    "warning",
    expect.stringContaining("Broker 11 is in maintenance for ci (drained)."),
  ]);
});

test("the brokers whose heartbeats are too rare for the session are named", () => {
  const brokers = [2000, null, 2600].map((intervalMs, i) => ({
    ...ACTIVE,
    broker_id: 11 + i,
    rack: null,
    slow_heartbeat_interval_ms: intervalMs,
  }));
  expect(check("heartbeats", { partitions: { ...PARTITIONS, brokers } })).toEqual([
    "warning",
    expect.stringMatching(/^The last two heartbeats of brokers 11, 13 were up to 2600 ms apart/),
  ]);
});

test("the brokers whose listeners cannot be checked are named", () => {
  const withChecks = (...values: (boolean | null)[]) => {
    const brokers = values.map((value, i) => ({
      ...ACTIVE,
      broker_id: 11 + i,
      rack: null,
      can_check_listeners: value,
    }));
    return check("listeners", { partitions: { ...PARTITIONS, brokers } });
  };
  expect(withChecks(false, true, null, false)).toEqual([
    "warning",
    expect.stringMatching(/^The listeners of brokers 11, 14 cannot be checked/),
  ]);
  expect(withChecks(null)).toEqual(["skipped"]);
});

/** The line of a check, for a cluster whose brokers and topics differ from `PARTITIONS`. */
function lineOf(name: CheckName, changes: Partial<PartitionFacts>): string | undefined {
  const lines = reportLines(reportOf(factsOf({ partitions: { ...PARTITIONS, ...changes } })));
  return lines.find((line) => line.slice(10).startsWith(name));
}

test("a single broker is not called safe from a power failure, and gets no advice that it cannot follow", () => {
  const internalTopics = [{ ...OFFSETS, factor: 1, ownMinIsr: 1 }];
  const brokers = PARTITIONS.brokers.slice(0, 1);
  expect(lineOf("power-failure", { brokers, internalTopics, minIsr: 1 })).toBe(
    "skipped   power-failure no partition has a second replica",
  );
});

test("with two brokers, replicating the internal topics begins with a third broker", () => {
  const partitions = { ...PARTITIONS, internalTopics: [{ ...OFFSETS, factor: 2 }] };
  expect(check("power-failure", { partitions })).toEqual([
    "warning",
    "Kafka's internal topics need 3 replicas, but __consumer_offsets has 2. One broker's failure can stop the consumer groups or transactions that use them, or lose their state. Add a third broker, and run `quorate topic alter __consumer_offsets --replication-factor 3 --execute --wait`. See docs/operating/add-brokers.md.",
  ]);
});

test.each([
  { minIsr: undefined },
  { internalTopics: undefined },
  { internalTopics: [{ ...OFFSETS, ownMinIsr: undefined }] },
])("a cluster is not called safe from a power failure if a setting is hidden: %o", (hidden) => {
  expect(lineOf("power-failure", hidden)).toBe(
    "skipped   power-failure eligible leader replicas are on, but you may not describe the configs of the cluster or its internal topics",
  );
});

test("the newest release that every Kafka broker supports is suggested, with the features that it brings", () => {
  const brokersWith = (...lists: ReturnType<typeof supporting>[]) =>
    lists.map((features, i) => ({ ...ACTIVE, broker_id: 11 + i, rack: null, features }));
  const http = [{ name: "*", min_version: 0, max_version: 32767 }, ...supporting(32767)];
  const advice =
    "for share groups and the Streams protocol, run `quorate feature upgrade metadata.version 4.3`, then `quorate feature upgrade share.version 1`, then `quorate feature upgrade streams.version 1`";
  const brokers = brokersWith(supporting(33), supporting(30), http);
  expect([
    lineOf("release", { brokers }),
    lineOf("release", { brokers, maxMetadataVersion: 27 }),
    lineOf("release", {
      brokers,
      features: { ...FEATURES_OF_4_0, "metadata.version": 30, "streams.version": 1 },
    }),
    lineOf("release", { brokers: brokersWith(supporting(33), supporting(25)) }),
    lineOf("release", { brokers: brokersWith(http) }),
  ]).toEqual([
    `ok        release       4.0, but all brokers support 4.3; ${advice}`,
    "ok        release       4.0, but all brokers support 4.1; consider `quorate feature upgrade metadata.version 4.1`",
    "ok        release       4.3, the newest that all brokers and the controllers support; for share groups, run `quorate feature upgrade share.version 1`",
    "ok        release       4.0, the newest that all brokers and the controllers support",
    "skipped   release       no Kafka broker is registered",
  ]);
});
