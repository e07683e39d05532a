/**
 * No request, periodic task or read makes an event of the controller longer than its work budget,
 * in a cluster of 100,000 topics whose brokers are dead. New ones without a row do not compile.
 */

import { beforeAll, describe, expect, test } from "vitest";
import { DEFAULT_UNITS, WorkCost } from "../../../src/base/work-budget.ts";
import type { TaskName } from "../../../src/controller/active/periodic-tasks.ts";
import { isBehind } from "../../../src/controller/call-data/watch.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { SERVED_APIS } from "../../../src/controller/requests/kafka/served-apis.ts";
import { oldestReadableOffset } from "../../../src/controller/requests/reads/queries/view-at-offset.ts";
import type { MetadataRead } from "../../../src/controller/requests/reads/read-table.ts";
import type { ApiName } from "../../../src/protocol/apis.ts";
import { filterOf } from "../../../src/state/acls/acl-filter.ts";
import { VERSIONS_PER_WINDOW } from "../../../src/state/table/write-behind-store.ts";
import { type Cost, LargeCluster } from "../../harness/controller/large-cluster.ts";
import { markedPartitions } from "../../support/marked-partitions.ts";
import { aclFilter } from "../state/acls/acls.ts";
import { aclsOf, LIVE_BROKER, REQUESTS } from "./budgeted-requests.ts";

const TOPICS = 100_000;
/** The work of the step with which the budget is exceeded; the largest is one part of a flush. */
const MAX_STEP = 1000;
/**
 * The rows that the records of one batch change enter the buffer in one step, so an event can
 * exceed the budget by their cost. Only atomic requests have large batches, of 10,000 records at
 * most.
 */
const ROWS_OF_BATCH: { readonly [N in ApiName]?: number } = {
  createTopics: 11_000,
  // The name and the first page of each topic.
  createPartitions: 21_000,
  alterPartitionReassignments: 11_000,
  alterConfigs: 10_000,
  incrementalAlterConfigs: 10_000,
  deleteTopics: 35_000,
  createAcls: 20_000,
  deleteAcls: 20_000,
  alterClientQuotas: 10_000,
};
const SET_UP_TIMEOUT_MS = 600_000;

const page = { after: null, limit: 10_000 };

type Reads = { readonly [W in MetadataRead["what"]]: Extract<MetadataRead, { what: W }> };

const READS: Reads = {
  cluster: { what: "cluster" },
  features: { what: "features" },
  operation: { what: "operation" },
  plan: { what: "plan", goal: { kind: "rebalance" }, page: { after: null, limit: 5000 } },
  brokers: { what: "brokers" },
  broker: { what: "broker", brokerId: 1 },
  controllers: { what: "controllers" },
  topics: { what: "topics", page },
  topic: { what: "topic", name: "large" },
  configs: { what: "configs", resource: { type: "topic", name: "large" } },
  "all-topic-configs": { what: "all-topic-configs", page: { after: null, limit: 1000 } },
  "all-broker-configs": { what: "all-broker-configs", page },
  "config-resources": { what: "config-resources", type: "group", page },
  "replicas-of-broker": { what: "replicas-of-broker", brokerId: 1, page },
  reassignments: { what: "reassignments", topic: null, page },
  acls: { what: "acls", filter: filterOf(aclFilter()), page },
  quotas: { what: "quotas", page },
  "scram-credentials": { what: "scram-credentials", page },
  "access-tokens": { what: "access-tokens", page },
  "access-token": { what: "access-token", tokenId: "unknown" },
  image: { what: "image", page },
  quorum: { what: "quorum" },
  counts: { what: "counts", after: null },
  "min-isr-counts": { what: "min-isr-counts", from: null },
  "replica-counts": { what: "replica-counts", brokerId: null, from: null },
  policies: { what: "policies", page },
  "policy-violations": { what: "policy-violations", policyName: null, from: null },
  exemptions: { what: "exemptions" },
  "topic-protection": { what: "topic-protection", name: "large" },
  "absent-brokers": { what: "absent-brokers" },
  "stop-risks": { what: "stop-risks", brokerIds: [1, 2], absentIds: [], from: null },
  "broker-session": { what: "broker-session", brokerId: 1, metadataOffset: -1 },
  heartbeats: { what: "heartbeats" },
  "marked-partitions": { what: "marked-partitions", mark: "leaderless", page },
  elections: { what: "elections", page },
  "voter-sets": { what: "voter-sets", page },
  "log-batch": { what: "log-batch", offset: null, timestampMs: 0 },
  timeline: { what: "timeline", fromOffset: 0, toOffset: null, samples: 200 },
  history: {
    what: "history",
    resource: { type: "TOPIC", name: "large", partitionIndex: 0, configName: null },
    page,
  },
  diff: { what: "diff", fromOffset: 0, toOffset: 0, kinds: null, page },
};

const TASKS: Readonly<Record<TaskName, true>> = {
  "register-controller": true,
  "write-no-op": true,
  "elect-preferred": true,
  "elect-unclean": true,
  "broker-maintenance": true,
  "remove-former-replicas": true,
  "expire-delegation-tokens": true,
  "expire-access-tokens": true,
  "expire-stored-responses": true,
};

let cluster: LargeCluster;
let costOfFailure: Cost;

function expectBounded(run: () => void, rowsOfBatch = 0): void {
  cluster.heartbeat(LIVE_BROKER);
  cluster.finish();
  const { work } = cluster.measure(() => {
    run();
    cluster.finish();
  });
  expect(work).toBeLessThanOrEqual(DEFAULT_UNITS + MAX_STEP + WorkCost.WRITE_ROW * rowsOfBatch);
}

beforeAll(() => {
  cluster = new LargeCluster({
    brokers: 3,
    properties: {
      "authorizer.class.name": STANDARD_AUTHORIZER,
      "super.users": "User:ANONYMOUS",
      "delegation.token.secret.key": "secret",
      "metadata.max.idle.interval.ms": "30000",
    },
  });
  cluster.create(TOPICS, 1);
  cluster.create(1, 5000, "large");
  cluster.sql.versionsSearched = 0;
  costOfFailure = cluster.measure(() => cluster.run(60_000, []));
  cluster.sql.versionsSearched = null;
  cluster.register(LIVE_BROKER);
  cluster.heartbeat(LIVE_BROKER);
  for (const user of ["bob", "carol"]) cluster.call("createAcls", aclsOf(`User:${user}`));
  cluster.finish();
}, SET_UP_TIMEOUT_MS);

test("most topics have no leader", () => {
  const leaderless = markedPartitions(cluster.view(), "leaderless");
  expect(leaderless.length).toBeGreaterThan(TOPICS / 2);
});

test("while the brokers fail, no event steps over more rows than its budget pays for", () => {
  const windows = (DEFAULT_UNITS + MAX_STEP) / WorkCost.WINDOW;
  expect(costOfFailure.versionsSearched).toBeGreaterThan(0);
  expect(costOfFailure.versionsSearched).toBeLessThanOrEqual(windows * VERSIONS_PER_WINDOW);
});

test("the parts of a count add up to the cluster", () => {
  const parts: number[] = [];
  let after: string | null = null;
  expectBounded(() => {
    do {
      const reply = cluster.read({ what: "counts", after });
      if (reply.kind !== "result" || reply.result.what !== "counts") throw new Error(reply.kind);
      parts.push(reply.result.counts.partitions);
      after = reply.result.next;
    } while (after !== null);
  });
  expect([parts.length, parts.reduce((a, b) => a + b)]).toEqual([11, TOPICS + 5000]);
});

describe("reads of the HTTP API", () => {
  test.each(Object.values(READS))(
    "$what",
    (row) => {
      const { parts } = cluster;
      const wholeLog = {
        fromOffset: oldestReadableOffset(parts.metadata),
        toOffset: parts.metadata.committedEndOffset - 1,
      };
      const read = row.what === "diff" ? { ...row, ...wholeLog } : row;
      expectBounded(() => expect(cluster.read(read)).toMatchObject({ kind: "result" }));
    },
    SET_UP_TIMEOUT_MS,
  );
});

test(
  "the image of a broker, and the changes of the whole log for watchers",
  () => {
    const watchFrom = (start: string | null, brokerId: number | null) => {
      let position = start;
      do {
        expectBounded(() => {
          const filter = { brokerId, topics: null };
          const reply = cluster.api({
            kind: "watch",
            sender: null,
            filter,
            position,
            maxWaitMs: 0,
          });
          if (reply.kind !== "watched") throw new Error(reply.kind);
          position = reply.position;
        });
      } while (isBehind(position));
    };
    watchFrom(null, 1);
    watchFrom(String(oldestReadableOffset(cluster.parts.metadata)), null);
  },
  SET_UP_TIMEOUT_MS,
);

test("a snapshot", () => expectBounded(() => cluster.snapshot()), SET_UP_TIMEOUT_MS);

describe("periodic tasks", () => {
  test.each(Object.keys(TASKS) as TaskName[])(
    "%s",
    (name) => {
      expectBounded(() => cluster.runTask(name));
    },
    SET_UP_TIMEOUT_MS,
  );
});

describe("Kafka requests", () => {
  const requests = Object.entries(REQUESTS).filter(([, row]) => row !== "voters");

  test.each(requests)(
    "%s",
    (api, row) => {
      const body = (row as (from: LargeCluster) => object)(cluster);
      const rows = ROWS_OF_BATCH[api as ApiName];
      expectBounded(() => void cluster.call(api as "createTopics", body), rows);
    },
    SET_UP_TIMEOUT_MS,
  );

  test(
    "20 DescribeAcls requests that arrive together",
    () => {
      const bodies = Array.from({ length: 20 }, () => aclFilter());
      expectBounded(() => void cluster.callTogether("one connection", "describeAcls", bodies));
    },
    SET_UP_TIMEOUT_MS,
  );

  test("there is a row for each API that is served", () => {
    const missing = SERVED_APIS.filter((api) => api !== "envelope" && !(api in REQUESTS));
    expect(missing).toEqual([]);
  });
});
