/** The NOT_CONTROLLER responses of each API, as recorded from Kafka 4.4.0. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { creation, joinBroker } from "../kafka/requests.ts";

const { NOT_CONTROLLER } = ErrorCode;
const NO_ACTIVE_CONTROLLER = "No controller appears to be active.";
const GENERIC_TEXT = "This is not the correct controller for this cluster.";

function begin(): { cluster: Cluster; leader: number; follower: Stream } {
  const cluster = new Cluster({ seed: 7 });
  cluster.format();
  const leader = cluster.leader();
  const id = cluster.ids.find((other) => other !== leader) ?? 0;
  return { cluster, leader, follower: cluster.connect(id) };
}

function topicMessage(stream: Stream): string | null | undefined {
  const [topic] = stream.call("createTopics", creation("orders", 60_000)).topics;
  expect(topic?.errorCode).toBe(NOT_CONTROLLER);
  return topic?.errorMessage;
}

test("NOT_CONTROLLER names the active controller", () => {
  const { leader, follower } = begin();
  const message = `The active controller appears to be node ${leader}.`;
  expect(topicMessage(follower)).toBe(message);
  expect(follower.call("unregisterController", { controllerId: 9 })).toMatchObject({
    errorCode: NOT_CONTROLLER,
    errorMessage: message,
  });
  expect(follower.call("listPartitionReassignments", { topics: null })).toMatchObject({
    errorCode: NOT_CONTROLLER,
    errorMessage: message,
  });
});

test("NOT_CONTROLLER has the generic error text for the APIs where Kafka sends it", () => {
  const { follower } = begin();
  const registration = {
    controllerId: 9,
    incarnationId: "Y00ARqVlROmuhzXPU8PQCw",
    zkMigrationReady: false,
    listeners: [],
    features: [],
  };
  const refusal = { errorCode: NOT_CONTROLLER, errorMessage: GENERIC_TEXT };
  expect(follower.call("controllerRegistration", registration)).toMatchObject(refusal);
  const entity = [{ entityType: "user", entityName: "alice" }];
  const quotas = { entries: [{ entity, ops: [] }], validateOnly: false };
  expect(follower.call("alterClientQuotas", quotas).entries).toEqual([{ ...refusal, entity }]);
});

test("NOT_CONTROLLER says that no controller is active while no leader is known", () => {
  const cluster = new Cluster({ seed: 7 });
  for (const id of [1, 2]) cluster.kill(id);
  cluster.api(3, { kind: "format", document: cluster.document });
  expect(topicMessage(cluster.connect(3))).toBe(NO_ACTIVE_CONTROLLER);
});

test("pending writes get NOT_CONTROLLER without a new leader when leadership is lost", () => {
  const { cluster, leader } = begin();
  const stream = cluster.connect(leader);
  joinBroker(cluster, stream);
  for (const id of cluster.ids) if (id !== leader) cluster.kill(id);
  expect(topicMessage(stream)).toBe(NO_ACTIVE_CONTROLLER);
});
