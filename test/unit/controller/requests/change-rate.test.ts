/** The changes of a principal wait while it exceeds quorate.change.bytes.per.second. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { RATE } from "../../../../src/limits/limits.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import { acl } from "../../state/acls/acls.ts";
import { guardedCluster, HttpClient, joinBroker, verdict } from "../gateway-calls/http-client.ts";
import { creation } from "../kafka/requests.ts";

/** A topic takes about a second at this rate. */
const BYTES_PER_SECOND = 250;
const OK = { body: { topics: [{ errorCode: ErrorCode.NONE }] } };

function started() {
  const properties = {
    "quorate.change.bytes.per.second": String(BYTES_PER_SECOND),
    "broker.session.timeout.ms": "600000",
  };
  const cluster = guardedCluster({ controllers: 1, properties });
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  const [alice, bob] = [admin.newClient("User:alice"), admin.newClient("User:bob")];
  for (const principal of ["User:alice", "User:bob"])
    admin.allow(acl({ principal, resourceName: "*", operation: AclOperation.ALL }));
  const post = ({ sender }: HttpClient, name: string) =>
    cluster.call(1, { kind: "write", api: "createTopics", body: creation(name), sender });
  const delayed = () => cluster.parts(1).metrics.exceededLimits["change-rate"];
  return { cluster, admin, alice, bob, post, delayed };
}

/** Writes the records of several bursts. */
function exceedByFar(client: HttpClient, name: string): void {
  const topics = [{ name, numPartitions: 3000, replicationFactor: 1 }];
  expect(client.written("createTopics", { topics, timeoutMs: 60_000 })).toMatchObject(OK);
}

test("changes beyond the rate succeed later and in their order, while those of other principals do not wait", () => {
  const { cluster, alice, bob, post, delayed } = started();
  for (let i = 0; i < 1000 && delayed() === 0; i++)
    expect(alice.written("createTopics", creation(`t${i}`))).toMatchObject(OK);
  const replies = [post(alice, "same"), post(alice, "same")];
  expect(bob.written("createTopics", creation("other"))).toMatchObject(OK);
  expect([delayed(), ...replies.map((reply) => reply())]).toEqual([3, null, null]);
  cluster.run(RATE.changeDelayMs);
  expect(replies.map((reply) => reply())).toMatchObject([
    OK,
    { body: { topics: [{ errorCode: ErrorCode.TOPIC_ALREADY_EXISTS }] } },
  ]);
});

test("HTTP and Kafka share the rate, and a change that has waited for the longest delay times out unexecuted", () => {
  const { cluster, alice } = started();
  exceedByFar(alice, "large");
  const stream = cluster.connect(1, "10.0.0.1", alice.sender.credentials);
  const startMs = cluster.nowMs;
  const [result] = stream.call("createTopics", creation("t")).topics;
  expect([result?.errorCode, cluster.nowMs - startMs]).toEqual([
    ErrorCode.REQUEST_TIMED_OUT,
    RATE.changeDelayMs,
  ]);
  expect(cluster.parts(1).metadata.view().topicByName("t")).toBeNull();
  expect(cluster.logged.findLast(({ event }) => event === "audit")?.fields).toMatchObject({
    outcome: "REQUEST_TIMED_OUT",
    resources: ["Topic:t"],
  });
});

test("a revocation does not wait for the rate, and applies to the changes that do", () => {
  const { cluster, alice, post } = started();
  exceedByFar(alice, "large");
  const replies = [post(alice, "a"), post(alice, "b")];
  const { tokenId } = alice.sender.credentials!;
  expect(verdict(alice.change({ what: "revoke", tokenId }))).toBe("token-changed");
  cluster.run(2 * RATE.changeDelayMs);
  expect(replies.map((reply) => reply()?.kind)).toEqual(["unauthenticated", "unauthenticated"]);
});

test("a waiting change of a Kafka connection is not executed after its token was revoked", () => {
  const { cluster, admin, alice, delayed } = started();
  for (let i = 0; i < 1000 && delayed() === 0; i++)
    expect(alice.written("createTopics", creation(`t${i}`))).toMatchObject(OK);
  const credentials = alice.sender.credentials!;
  const stream = cluster.connect(1, "10.0.0.1", credentials);
  const names = ["a", "b"];
  for (const name of names) stream.post("createTopics", creation(name));
  expect(verdict(admin.change({ what: "revoke", tokenId: credentials.tokenId }))).toBe(
    "token-changed",
  );
  const topics = () => names.map((name) => cluster.parts(1).metadata.view().topicByName(name));
  expect([delayed(), topics()]).toEqual([3, [null, null]]);
  cluster.run(RATE.changeDelayMs);
  expect(topics()).toEqual([null, null]);
  expect([stream.frames, stream.closeReason]).toEqual([
    [],
    "its access token has expired or was revoked",
  ]);
  expect(cluster.logged.findLast(({ event }) => event === "audit")?.fields).toMatchObject({
    outcome: "denied",
    resources: ["Topic:b"],
  });
});

test("the changes of an administrator do not wait for the rate", () => {
  const { admin, delayed } = started();
  for (const name of ["a", "b"]) exceedByFar(admin, name);
  expect(delayed()).toBe(0);
});
