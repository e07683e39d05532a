/** The messages on a controller listener that only controllers send. */

import { expect, onTestFinished, test, vi } from "vitest";
import { ZERO_UUID } from "../../../src/base/uuid.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { encodeConfirmLeaderRequest } from "../../../src/protocol/confirm-leader.ts";
import {
  CONTROLLER_CALL,
  CONTROLLER_SOFTWARE_NAME,
  type ControllerCall,
  decodeCallResponse,
  encodeControllerCall,
  encodeGeneration,
  MAX_CALL_PAYLOAD_BYTES,
} from "../../../src/protocol/controller-call.ts";
import { withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { inCommonVersion } from "../../../src/protocol/raft-versions.ts";
import { encodeRequest } from "../../../src/protocol/request-frame.ts";
import {
  decodeCall,
  decodeReply,
  encodeCall,
  encodeReply,
} from "../../../workers/machine/gateway-codec.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import type { Stream } from "../../harness/controller/stream.ts";
import { listenerOf } from "./network.ts";

const HEADER = { correlationId: 0, clientId: "test" };
const BOUND = { "quorate.voter.principals": "1=User:CN=a;2=User:CN=b;3=User:CN=c" };
const CLOCK = Uint8Array.of(
  0xff,
  0xfe,
  ...Buffer.from('{"kind":"clock","body":{"newClockMs":null}}'),
);

function formatted(): Cluster {
  const cluster = new Cluster({ seed: 1, properties: listenerOf("SSL", BOUND) });
  cluster.format();
  return cluster;
}

function open(cluster: Cluster, name: string): Stream {
  return cluster.open(1, { listener: "CONTROLLER", certificatePrincipal: `User:CN=${name}` });
}

/** Returns the response as text, its error, or null without one. */
function call(
  stream: Stream,
  kind: ControllerCall["kind"],
  payload: Uint8Array = new Uint8Array(0),
  senderId = 2,
) {
  stream.send(
    withLengthPrefix(encodeControllerCall({ correlationId: 7, senderId, kind, payload })),
  );
  const frame = stream.frames.shift();
  const response = frame === undefined ? null : decodeCallResponse(frame);
  return response instanceof Uint8Array ? new TextDecoder().decode(response) : response;
}

test("ApiVersions lists ControllerCall only for controllers", () => {
  const stream = open(formatted(), "b");
  const apiKeysFor = (clientSoftwareName: string) =>
    stream.call("apiVersions", { clientSoftwareName, clientSoftwareVersion: "1" }, 3).apiKeys;
  expect(apiKeysFor(CONTROLLER_SOFTWARE_NAME)).toEqual([
    ...apiKeysFor("apache-kafka-java"),
    CONTROLLER_CALL,
  ]);
});

test("only a caller with the rights of the voter can send peer messages and calls of a gateway", () => {
  const cluster = formatted();
  expect(call(open(cluster, "b"), "peer", CLOCK)).toContain("clockMs");
  const refusal = new Error(
    "quorate.voter.principals binds voter 2 to another principal than User:CN=broker.",
  );
  expect(call(open(cluster, "broker"), "peer", CLOCK)).toEqual(refusal);
  expect(call(open(cluster, "broker"), "gateway")).toEqual(refusal);
});

test("a caller that names a newer generation gains no rights, and does not stop the controller", () => {
  const cluster = formatted();
  const identity = { nodeId: 1, clusterId: cluster.document.clusterId, generation: 0 };
  cluster.run(5000);
  const { epoch, role } = cluster.status(1);
  for (const name of ["broker", "b"]) {
    const stream = open(cluster, name);
    const response = call(stream, "identify", encodeGeneration(2_000_000));
    expect(JSON.parse(String(response))).toMatchObject(identity);
    expect(call(stream, "peer", CLOCK)).toBeInstanceOf(Error);
  }
  cluster.run(5000);
  expect(cluster.status(1)).toMatchObject({ epoch, role });
});

test("a call of a gateway that the network has delayed closes its connection, also behind a probe", () => {
  const cluster = formatted();
  const [probed, delayed] = [open(cluster, "b"), open(cluster, "b")];
  call(delayed, "identify");
  for (let left = 4; left > 0; left--) {
    call(probed, "identify");
    cluster.run(3000);
  }
  for (const stream of [probed, delayed]) {
    call(stream, "identify");
    call(stream, "gateway");
  }
  expect([probed.closeReason, delayed.closeReason]).toEqual([
    null,
    "the network has delayed the calls of a gateway",
  ]);
});

test("a client with CLUSTER_ACTION gets the report of a voter without its credentials, and no other client does", () => {
  const properties = listenerOf("SSL", {
    ...BOUND,
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "super.users": "User:admin;User:CN=observer",
  });
  const accessToken = {
    tokenId: "admin-token-",
    principal: "User:admin",
    secretHash: "00".repeat(32),
  };
  const cluster = new Cluster({ seed: 1, properties, accessToken });
  cluster.format();
  const request = Uint8Array.of(
    0xff,
    0xfe,
    ...Buffer.from('{"kind":"voter-report","body":{"report":null}}'),
  );
  const response = call(open(cluster, "observer"), "peer", request, 4) as string;
  expect(JSON.parse(response)).toEqual({
    report: expect.objectContaining({ id: 1, isIntact: true }),
  });
  expect(response).not.toContain(accessToken.secretHash);
  expect(call(open(cluster, "other"), "peer", request, 4)).toEqual(
    new Error("User:CN=other is not in quorate.voter.principals."),
  );
});

test("a connection without a listener cannot send ControllerCall", () => {
  const stream = formatted().connect(1);
  expect(call(stream, "identify")).toBeNull();
  expect(stream.closeReason).toBe("API key 20817 is not served on a controller listener");
});

test("ControllerCall cannot carry a request of Raft, which could name another voter", () => {
  const vote = encodeRequest({ api: "vote", version: 2, ...HEADER, body: {} });
  expect(call(open(formatted(), "b"), "peer", vote)).toEqual(new Error("The message is unknown."));
});

test("a payload above the limit closes the connection", () => {
  const stream = open(formatted(), "b");
  expect(call(stream, "gateway", new Uint8Array(MAX_CALL_PAYLOAD_BYTES + 1))).toBeNull();
  expect(stream.closeReason).toBe("ControllerCall with a payload of 2097153 bytes");
});

test("a recovering controller identifies itself", () => {
  const cluster = formatted();
  cluster.repair(1, { part: "log", detail: "a flipped bit" });
  expect(cluster.status(1).role).toBe("recovering");
  const { clusterId } = cluster.document;
  expect(call(open(cluster, "b"), "identify")).toBe(
    JSON.stringify({ nodeId: 1, clusterId, generation: 0, refusal: null }),
  );
});

test("a peer message with an invalid body gets no response", () => {
  const message = Uint8Array.of(
    0xff,
    0xfe,
    ...Buffer.from('{"kind":"voter-report","body":{"report":{}}}'),
  );
  expect(call(open(formatted(), "b"), "peer", message)).toBe("");
});

test("a voter cannot send a peer message in the name of another one", () => {
  const cluster = formatted();
  cluster.runUntil(() => {
    const leader = cluster.leader();
    if (leader !== 3) cluster.deliver(leader, { kind: "resign" });
    return leader === 3 && cluster.status(1).leaderId === 3;
  }, "controller 3 leads");
  const { epoch } = cluster.status(1);
  const isServed = (name: string, senderId: number, bytes: Uint8Array) =>
    call(open(cluster, name), "peer", bytes, senderId) !== "";
  const message = (kind: string, body: object) =>
    Uint8Array.of(0xff, 0xfe, ...Buffer.from(JSON.stringify({ kind, body })));
  const flags = { isLeader: false, isIntact: true, remembersVotes: true };
  const report = {
    id: 3,
    epoch,
    logEnd: { epoch, endOffset: 0 },
    ...flags,
    mayChangeVoters: false,
    voters: [],
    acknowledged: [],
    document: cluster.document,
  };
  const round = { epoch, number: 1 };
  const digest = { ...round, endOffset: 1, digestVersion: 0, scrubs: false, isUrgent: false };
  const messagesOf3 = [
    message("voter-report", { report }),
    message("request-round", { voterId: 3, isUrgent: false, last: null }),
    message("compute-digest", { ...digest, directoryId: ZERO_UUID }),
    message("verdict", { ...round, digest: null, isSplit: false }),
    encodeConfirmLeaderRequest({ leaderEpoch: epoch, leaderId: 3, voterDirectoryId: ZERO_UUID }),
  ];
  expect(messagesOf3.map((bytes) => [isServed("b", 2, bytes), isServed("c", 3, bytes)])).toEqual(
    new Array(5).fill([false, true]),
  );
});

test("a request is sent in the newest version of a Kafka 3.9 controller, but a pre-vote never as a vote", () => {
  const vote = (version: number, preVote: boolean) => {
    const topics = [{ partitions: [{ replicaId: 2, preVote }] }];
    return encodeRequest({ api: "vote", version, ...HEADER, body: { topics } });
  };
  const fetch = (version: number) => {
    const topics = [{ partitions: [{ fetchOffset: 5n, highWatermark: 4n }] }];
    return encodeRequest({ api: "fetch", version, ...HEADER, body: { topics } });
  };
  const upTo = (maxVersion: number) => ({ minVersion: 0, maxVersion });
  expect(inCommonVersion(fetch(18), upTo(17))).toEqual({ request: fetch(17), version: 17 });
  expect(inCommonVersion(fetch(18), upTo(APIS.fetch.request.maxVersion + 1))?.version).toBe(18);
  expect(inCommonVersion(fetch(18), upTo(16))).toBeNull();
  expect(inCommonVersion(vote(2, false), upTo(1))).toEqual({ request: vote(1, false), version: 1 });
  expect(inCommonVersion(vote(2, true), upTo(1))).toBeNull();
});

test("replies keep big integers, bytes and the order of fields, and equal replies are sent once", () => {
  const plain = { y: 2 ** 40, x: [null, "a".repeat(1000)] };
  const exact = { big: { n: 1n }, bytes: [Uint8Array.of(1)], infinite: [Number.POSITIVE_INFINITY] };
  const reply = { kind: "written", plain, ...exact, gap: [undefined], none: undefined };
  const bytes = encodeReply([reply, reply, reply] as never);
  const decoded = decodeReply("reads", bytes);
  expect(decoded).toEqual([reply, reply, reply]);
  expect(Object.keys(decoded[0]!)).toEqual(Object.keys(reply));
  expect(bytes.length).toBeLessThan(2000);
});

const SENDER = { requestId: "r", host: "127.0.0.1", credentials: null };

test.each([
  ["null", null],
  ["a format without a cluster", { kind: "format", document: {} }],
  [
    "a timeline of one sample",
    {
      kind: "read",
      sender: null,
      read: { what: "timeline", fromOffset: 0, toOffset: null, samples: 1 },
    },
  ],
  [
    "a page without a limit",
    { kind: "read", sender: null, read: { what: "topics", page: { after: null } } },
  ],
  [
    "a body of the wrong type",
    { kind: "write", sender: SENDER, api: "createTopics", body: { topics: 1 } },
  ],
  [
    "integers in the place of structs",
    { kind: "write", sender: SENDER, api: "createTopics", body: { topics: [0] } },
  ],
  ["a write without a sender", { kind: "write", sender: null, api: "createTopics", body: {} }],
  [
    "a change of a token without a sender",
    { kind: "change-token", sender: null, change: { what: "revoke", tokenId: "t" } },
  ],
  [
    "the hash of a token instead of its secret",
    {
      kind: "member",
      sender: { ...SENDER, credentials: { tokenId: "t", secretHash: new Uint8Array(32) } },
    },
  ],
])("a call of a gateway with %s is refused before it reaches the node", (_, request) => {
  const bytes = encodeCall({ method: "api", request });
  expect(() => decodeCall(bytes)).toThrow();
});

test("a call keeps big integers and bytes", () => {
  const bytes = Uint8Array.of(1, 2);
  const upsertion = {
    name: "a",
    mechanism: 1,
    iterations: 4096,
    salt: bytes,
    saltedPassword: bytes,
  };
  const beat = {
    brokerId: 1,
    brokerEpoch: -(2n ** 63n),
    currentMetadataOffset: 0n,
    wantFence: false,
    wantShutDown: false,
    offlineLogDirs: [],
    cordonedLogDirs: null,
  };
  for (const [api, body] of [
    ["alterUserScramCredentials", { deletions: [], upsertions: [upsertion] }],
    ["brokerHeartbeat", beat],
  ] as const) {
    const request = { kind: "write", sender: SENDER, api, body };
    expect(decodeCall(encodeCall({ method: "api", request }))).toEqual({ method: "api", request });
  }
});

test("too many reads in a call are refused before any is checked", () => {
  const bytes = encodeCall({ method: "reads", requests: Array(65).fill(null) });
  expect(() => decodeCall(bytes)).toThrow("Expected <=64 but received 65");
});

test("reads cannot share a call with a request that waits longer", () => {
  const log = { kind: "log", sender: null, form: "records", maxRecords: 1, together: true };
  const [ready, waiting] = [0, 9].map((fromOffset) => ({ ...log, fromOffset, maxWaitMs: 60_000 }));
  const decoded = (...requests: unknown[]) => decodeCall(encodeCall({ method: "reads", requests }));
  expect(decoded(ready, ready)).toEqual({ method: "reads", requests: [ready, ready] });
  expect(() => decoded(ready, waiting)).toThrow("These requests cannot share a call");
});

test("the strings of digits in a reply do not reach JSON.parse", () => {
  const reply = { result: { names: ["65536"] } };
  const bytes = encodeReply(reply as never);
  const parse = vi.spyOn(JSON, "parse");
  onTestFinished(() => parse.mockRestore());
  expect(decodeReply("api", bytes)).toEqual(reply);
  expect(parse.mock.calls).toEqual([['{"names":["#65536"]}']]);
});

test("a long message of a controller is refused without being parsed", () => {
  const stream = open(formatted(), "b");
  const padded = (spaces: number) => Buffer.concat([CLOCK, Buffer.alloc(spaces, " ")]);
  expect(call(stream, "peer", padded(200_000))).toContain("clockMs");
  expect(call(stream, "peer", padded(300_000))).toBe("");
});
