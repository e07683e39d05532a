/** The state of the active controller ends with its leadership. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { creation, joinBroker } from "../kafka/requests.ts";

test("the mutation quota of a client is full when the same controller is elected again", () => {
  const cluster = new Cluster({ seed: 7, properties: { "broker.session.timeout.ms": "600000" } });
  cluster.format();
  const first = cluster.leader();
  const stream = cluster.connect(first);
  joinBroker(cluster, stream);
  const entity = [{ entityType: "user", entityName: "ANONYMOUS" }];
  const ops = [{ key: "controller_mutation_rate", value: 0.001, remove: false }];
  stream.call("alterClientQuotas", { entries: [{ entity, ops }] });
  const create = (name: string) => stream.call("createTopics", creation(name)).topics[0]?.errorCode;
  expect([create("a"), create("b")]).toEqual([0, ErrorCode.THROTTLING_QUOTA_EXCEEDED]);

  const [second = 0, third = 0] = cluster.ids.filter((id) => id !== first);
  cluster.kill(third);
  cluster.kill(second);
  // With an uncommitted record its log is the longest, so no other voter can be elected.
  cluster.connect(first).post("alterClientQuotas", {
    entries: [{ entity, ops: [{ key: "request_percentage", value: 50, remove: false }] }],
  });
  cluster.runUntil(() => !cluster.parts(first).leadership.isActive, "leadership ends");
  cluster.start(second);
  cluster.runUntil(() => cluster.parts(first).leadership.isActive, "it is elected again");
  expect(create("b")).toBe(0);
});
