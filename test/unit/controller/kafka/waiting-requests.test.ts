/** Permissions change, connections close and timeouts pass while requests wait. */

import { expect, onTestFinished, test, vi } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { complete } from "../../../../src/base/steps.ts";
import { CONFIG_APIS } from "../../../../src/controller/requests/kafka/handlers/config-handlers.ts";
import { KafkaConnection } from "../../../../src/controller/requests/kafka/kafka-connection.ts";
import { clusterWithBroker, creation } from "./requests.ts";

test.each(["alterConfigs", "incrementalAlterConfigs"] as const)(
  "a follower does not acknowledge %s when the permission is granted between its steps",
  (api) => {
    const { cluster, leader } = clusterWithBroker();
    const parts = cluster.parts((leader % 3) + 1);
    const authorize = vi.fn().mockReturnValueOnce(false).mockReturnValue(true);
    const respond = vi.fn();
    const configs = [{ name: "interval.ms", configOperation: 0, value: "1000" }];
    const request = {
      resources: [{ resourceType: 16, resourceName: "m", configs }],
      validateOnly: false,
    };
    const context = { caller: { authorize }, responder: { respond } };
    complete(CONFIG_APIS[api].handle(parts, request, context as never)!);
    expect(respond.mock.calls).toMatchObject([
      [{ responses: [{ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED }] }, null],
    ]);
  },
);

test("a waiting request does not keep the buffer of its closed connection", () => {
  const { cluster, leader } = clusterWithBroker();
  cluster.parts(leader).scheduler.holdChanges(true);
  const receive = vi.spyOn(KafkaConnection.prototype, "receive");
  onTestFinished(() => receive.mockRestore());
  const stream = cluster.connect(leader);
  stream.post("createTopics", creation("t"));
  stream.send(new Uint8Array(1000).fill(1, 1));
  const connection = receive.mock.contexts[0] as KafkaConnection;
  expect(connection.bufferedBytes).toBeGreaterThan(1000);
  cluster.deliver(leader, { kind: "disconnected", connectionId: stream.connectionId });
  expect(connection.bufferedBytes).toBe(0);
});

test("the audit log names all resources of a change that is committed after its timeout", () => {
  const { cluster, stream } = clusterWithBroker();
  const names = [..."0123456789t"];
  for (const name of names) stream.call("createTopics", creation(name));
  cluster.logged.length = 0;
  stream.call("deleteTopics", { topics: names.map((name) => ({ name })), timeoutMs: 0 });
  const lines = cluster.logged.filter(({ event }) => event === "audit");
  expect(lines.map(({ fields }) => fields)).toMatchObject([
    { outcome: "REQUEST_TIMED_OUT", resources: { length: 10 } },
    { outcome: "REQUEST_TIMED_OUT", resources: ["Topic:t"] },
  ]);
  expect(stream.call("createTopics", creation("t")).topics[0]?.errorCode).toBe(ErrorCode.NONE);
});

test("a leader that is cut off does not tell a Kafka client that a topic exists", () => {
  const { cluster, leader, stream } = clusterWithBroker();
  const create = () => stream.call("createTopics", creation("t")).topics[0]?.errorCode;
  expect([create(), create()]).toEqual([ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS]);
  cluster.route = (from, to) => (from === leader || to === leader ? "lose" : "pass");
  expect(create()).toBe(ErrorCode.NOT_CONTROLLER);
});
