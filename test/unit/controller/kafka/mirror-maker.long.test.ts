/**
 * MirrorMaker repeats the configs of all its topics in one request, and all their ACLs in another.
 * Each request remains one decision, although the operations are decoded topic by topic.
 */

import { beforeAll, describe, expect, test } from "vitest";
import { AclOperation, ResourceType } from "../../../../src/protocol/acl-vocabulary.ts";
import { mirroredAcls, mirroredConfigs } from "../../../support/mirror-requests.ts";
import { acl } from "../../state/acls/acls.ts";
import { altering, creating, errorCounts, many, TenantCluster } from "../tenant-cluster.ts";

const TOPIC = 2;
/** With 27 operations each, 7,143 topics would exceed the limit on elements. */
const COUNT = 7500;
const TOPICS = many(COUNT, (index) => `app-${index}`);
const ENDS = ["app-0", `app-${COUNT - 1}`];

describe("the configs of 7,500 topics", () => {
  let tenant: TenantCluster;
  const retentions = () => ENDS.map((one) => tenant.view().configs(TOPIC, one).get("retention.ms"));
  const sync = (request: ReturnType<typeof mirroredConfigs> & { validateOnly?: boolean }) =>
    errorCounts(tenant.forward("incrementalAlterConfigs", request));
  /** The first and the last topic have a retention at the source. */
  const retaining = (ms: string, topics = TOPICS) =>
    mirroredConfigs(topics, (topic) => (ENDS.includes(topic) ? { "retention.ms": ms } : null));

  beforeAll(() => {
    tenant = new TenantCluster({ controllers: 1 });
    for (const names of [TOPICS.slice(0, 4000), TOPICS.slice(4000)])
      tenant.forward("createTopics", creating(names));
  });

  test("reach the first and the last topic, and the audit log names both", () => {
    const { logged } = tenant.cluster;
    logged.length = 0;
    expect([sync(retaining("111")), retentions()]).toEqual([{ NONE: COUNT }, ["111", "111"]]);
    const audited = logged
      .filter(({ fields }) => fields.request === "IncrementalAlterConfigs")
      .flatMap(({ fields }) => (fields.outcome === "changed" ? fields.resources : []));
    expect(audited).toEqual(expect.arrayContaining(ENDS.map((topic) => `TOPIC_CONFIG:${topic}`)));
  });

  test("write nothing when they are repeated", () => {
    const { log } = tenant.cluster.parts(tenant.leaderId);
    sync(retaining("222"));
    const offset = log.changeOffset("topic-configs");
    expect([sync(retaining("222")), log.changeOffset("topic-configs")]).toEqual([
      { NONE: COUNT },
      offset,
    ]);
  });

  test("change nothing with validateOnly", () => {
    const before = retentions();
    const counts = sync({ ...retaining("333"), validateOnly: true });
    expect([counts, retentions()]).toEqual([{ NONE: COUNT }, before]);
  });

  test("change only the topics that the client may alter", () => {
    const others = many(COUNT, (index) => `other-${index}`);
    expect([sync(retaining("444", [...others, "app-0"])), retentions()[0]]).toEqual([
      { NONE: 1, TOPIC_AUTHORIZATION_FAILED: COUNT },
      "444",
    ]);
  });

  test("are refused together if they need 10,001 records, and accepted with 10,000", () => {
    const two = { "retention.ms": "555", "retention.bytes": "555" };
    const changing = (last: Record<string, string> | null) =>
      mirroredConfigs(TOPICS, (topic) => {
        if (topic === ENDS[1]) return last;
        return Number(topic.slice(4)) < 5000 ? two : null;
      });
    sync(mirroredConfigs(TOPICS));
    expect(sync(changing({ "retention.ms": "555" }))).toEqual({ POLICY_VIOLATION: COUNT });
    expect(retentions()).toEqual([undefined, undefined]);
    expect(sync({ ...changing(null), validateOnly: true })).toEqual({ NONE: COUNT });
  });

  test("are refused for a topic that appears at both ends", () => {
    const [before] = retentions();
    expect([sync(retaining("666", [...TOPICS, "app-0"])), retentions()]).toEqual([
      { INVALID_REQUEST: 1, NONE: COUNT - 1 },
      [before, "666"],
    ]);
  });

  test("get error messages only up to 4 Mi characters in total, and error codes beyond that", () => {
    const request = altering(TOPICS, [{ name: "retention.ms", value: "x".repeat(1000) }]);
    const { responses } = tenant.forward("incrementalAlterConfigs", request);
    const lengths = responses.map(({ errorMessage }) => errorMessage?.length ?? 0);
    const [length = 0] = lengths;
    const withMessage = Math.floor((4 * 1024 * 1024) / length);
    expect(errorCounts({ responses })).toEqual({ INVALID_CONFIG: COUNT });
    expect(lengths).toEqual(many(COUNT, (index) => (index < withMessage ? length : 0)));
  });
});

test("one new ACL among 60,000 is created, without an election or a fenced broker", () => {
  const tenant = new TenantCluster();
  const operation = AclOperation.ALTER;
  tenant.admin.allow(
    acl({ resourceType: ResourceType.CLUSTER, resourceName: "kafka-cluster", operation }),
  );
  const known = mirroredAcls(["app-0"]).slice(0, 2);
  tenant.forward("createAcls", { creations: known });
  const countAcls = () => [...tenant.view().acls()].length;
  const [count, before] = [countAcls(), tenant.settle()];

  const creations = many(59_999, (index) => known[index % 2]!);
  creations.push(...mirroredAcls(["app-1"]).slice(0, 1));
  expect(errorCounts(tenant.forward("createAcls", { creations }))).toEqual({ NONE: 60_000 });

  expect([countAcls(), tenant.settle()]).toEqual([count + 1, before]);
});
