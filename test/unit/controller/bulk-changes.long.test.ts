/**
 * Programs such as MirrorMaker and kafka-topics send all their topics in one request, and do not
 * retry. They need no permission on the cluster for that. test/kafka/bulk-changes.long.test.ts
 * compares the results with Apache's.
 */

import { expect, test } from "vitest";
import { ConfigResource } from "../../../src/state/model/metadata-view.ts";
import { MIRRORED, mirroredConfigs } from "../../support/mirror-requests.ts";
import {
  altering,
  creating,
  deleting,
  describing,
  errorCounts,
  growing,
  many,
  TenantCluster,
} from "./tenant-cluster.ts";

const RETENTION = { name: "retention.ms", value: "1000" };
const THROTTLED = {
  name: "leader.replication.throttled.replicas",
  value: many(64, (partition) => [101, 102, 103].map((id) => `${partition}:${id}`)).join(),
};

const topicNames = (count: number) => many(count, (i) => `app-${i}`);

function storedValues(tenant: TenantCluster, names: readonly string[], config: string) {
  const view = tenant.view();
  return new Set(names.map((name) => view.configs(ConfigResource.TOPIC, name).get(config)));
}

test("a principal with rights only on topics creates, alters, grows and deletes 3,000 topics, each in one request", () => {
  const tenant = new TenantCluster();
  const names = topicNames(3000);
  const all = { NONE: 3000 };
  const partitionCounts = () =>
    tenant
      .view()
      .topics("", 5000)
      .map(({ partitionCount }) => partitionCount);
  expect(errorCounts(tenant.forward("createTopics", creating(names)))).toEqual(all);
  expect(
    errorCounts(tenant.forward("incrementalAlterConfigs", altering(names, [RETENTION]))),
  ).toEqual(all);
  expect(errorCounts(tenant.forward("createPartitions", growing(names, 2)))).toEqual(all);
  expect(storedValues(tenant, names, RETENTION.name)).toEqual(new Set([RETENTION.value]));
  expect(partitionCounts()).toEqual(names.map(() => 2));
  expect(errorCounts(tenant.forward("deleteTopics", deleting(names)))).toEqual(all);
  expect(partitionCounts()).toEqual([]);
});

test("one DescribeConfigs returns all configs of 3,000 topics", () => {
  const tenant = new TenantCluster();
  const names = topicNames(3000);
  tenant.forward("createTopics", creating(names));
  const stream = tenant.connect(tenant.admin.newClient("User:alice"), "User:alice");
  expect(errorCounts(stream.call("describeConfigs", describing(names)))).toEqual({ NONE: 3000 });
});

test("MirrorMaker syncs the configs of 20,000 topics without an election or a fenced broker", () => {
  const tenant = new TenantCluster();
  const names = topicNames(MIRRORED.topics);
  for (let start = 0; start < names.length; start += 4000)
    tenant.forward("createTopics", creating(names.slice(start, start + 4000)));
  const before = tenant.settle();
  const changed = new Set(names.slice(-1100));
  const source = { [RETENTION.name]: RETENTION.value };
  const request = mirroredConfigs(names, (name) => (changed.has(name) ? source : null));

  expect(errorCounts(tenant.forward("incrementalAlterConfigs", request))).toEqual({ NONE: 20_000 });

  expect(storedValues(tenant, [...changed], RETENTION.name)).toEqual(new Set([RETENTION.value]));
  expect(tenant.settle()).toEqual(before);
});

test("one request creates 500 topics with five configs each", () => {
  const configs = [
    "retention.ms",
    "retention.bytes",
    "segment.ms",
    "flush.ms",
    "flush.messages",
  ].map((name) => ({ name, value: "1000" }));
  const response = new TenantCluster().forward(
    "createTopics",
    creating(topicNames(500), 1, configs),
  );
  expect(errorCounts(response)).toEqual({ NONE: 500 });
});

test("one request throttles 192 replicas in each of 1,500 topics, although its records exceed one batch", () => {
  const tenant = new TenantCluster();
  const names = topicNames(1500);
  tenant.forward("createTopics", creating(names));
  expect(THROTTLED.value).toHaveLength(1313);
  expect(
    errorCounts(tenant.forward("incrementalAlterConfigs", altering(names, [THROTTLED]))),
  ).toEqual({ NONE: 1500 });
  expect(storedValues(tenant, names, THROTTLED.name)).toEqual(new Set([THROTTLED.value]));
});

test("a request with more than 10,000 records creates no topic, as in Kafka", () => {
  const tenant = new TenantCluster();
  const response = tenant.forward("createTopics", creating(topicNames(3000), 3));
  expect(errorCounts(response)).toEqual({ POLICY_VIOLATION: 3000 });
  expect(tenant.view().topics("", 1)).toEqual([]);
});
