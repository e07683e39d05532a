/**
 * The Kafka connections between controllers, from the transport through the dialer to the listener
 * of a peer.
 */

import { appendFileSync } from "node:fs";
import { expect, test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import {
  decodeConfirmLeaderResponse,
  encodeConfirmLeaderRequest,
} from "../../../src/protocol/confirm-leader.ts";
import { decodeResponse, encodeRequest } from "../../../src/protocol/request-frame.ts";
import type { SentRequest } from "../../../workers/bindings/controller-rpc.ts";
import { Authority, openssl } from "../../harness/certificates.ts";
import { testFolder } from "../../support/command.ts";
import {
  Client,
  listenerOf,
  type Properties,
  Server,
  until,
} from "../../unit/transport/network.ts";

const HEADER = { correlationId: 0, clientId: "test" };
const VOTE = encodeRequest({ api: "vote", version: 2, ...HEADER, body: {} });

/** A fetch at the end of the leader's log. */
function waitingFetch({ cluster, controllerId }: Server): Uint8Array {
  const { epoch, logEndOffset } = cluster.status(controllerId);
  const position = { currentLeaderEpoch: epoch, lastFetchedEpoch: epoch };
  const partitions = [{ partition: 0, ...position, fetchOffset: BigInt(logEndOffset) }];
  const body = { maxWaitMs: 500, topics: [{ topicId: METADATA_TOPIC_ID, partitions }] };
  return encodeRequest({ api: "fetch", version: 18, ...HEADER, body });
}

async function confirmedLeader(client: Client, { cluster }: Server): Promise<number> {
  const { peerId: leaderId } = client;
  const voterDirectoryId = cluster.document.controllers[leaderId - 1]!.directoryId;
  const request = encodeConfirmLeaderRequest({ leaderEpoch: 0, leaderId, voterDirectoryId });
  return decodeConfirmLeaderResponse(await client.call(request)).leaderId;
}

function withSasl(protocol: string, password: string, properties: Properties = {}): Properties {
  const module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
  return listenerOf(protocol, {
    "sasl.enabled.mechanisms": "PLAIN",
    "sasl.mechanism.controller.protocol": "PLAIN",
    "listener.name.controller.plain.sasl.jaas.config": `${module} username="voter" password="${password}" user_voter="secret";`,
    ...properties,
  });
}

/** Starts a client, and resolves when all its connections are open. */
async function connected(properties?: Properties): Promise<[Client, Server]> {
  const server = await Server.start(properties);
  const client = await Client.create(server, properties);
  client.start();
  await Promise.all([
    client.call(VOTE),
    client.call(encodeRequest({ api: "fetch", version: 18, ...HEADER, body: {} })),
  ]);
  await until(() => server.open.size === 3);
  return [client, server];
}

/** The log after several attempts, each of which fails. */
async function linesAfterRetries(client: Client): Promise<unknown[]> {
  for (let i = 0; i < 4; i++) {
    await expect(client.call(VOTE)).rejects.toThrow();
    client.tick();
  }
  return client.lines;
}

function failure({ peerId, port }: Client, cause: string, detail: unknown) {
  return { event: "peer-failed", peerId, address: `127.0.0.1:${port}`, cause, detail };
}

test("a waiting fetch delays neither a vote nor a read barrier", async () => {
  const [client, server] = await connected();
  let isAnswered = false;
  const fetch = client.call(waitingFetch(server)).finally(() => (isAnswered = true));
  await client.call(VOTE);
  expect(await confirmedLeader(client, server)).toBe(client.peerId);
  expect(isAnswered).toBe(false);
  await until(() => {
    server.run(500);
    return isAnswered;
  });
  expect(decodeResponse("fetch", 18, await fetch).body.errorCode).toBe(0);
  expect(server.accepted).toBe(3);
  expect(client.lines).toEqual([]);
});

test("a broken connection fails its calls at once, and the next call opens another", async () => {
  const [client, server] = await connected();
  const calls = [client.call(waitingFetch(server)), client.call(VOTE)];
  for (const socket of server.open.keys()) socket.destroy();
  for (const { status } of await Promise.allSettled(calls)) expect(status).toBe("rejected");
  expect(await confirmedLeader(client, server)).toBe(client.peerId);
  expect(client.lines).toEqual([]);
});

test("a timeout replaces all connections to the peer", async () => {
  const [client, server] = await connected();
  for (const socket of server.open.keys()) server.silent.add(socket);
  const calls = Promise.allSettled([client.call(waitingFetch(server)), client.call(VOTE)]);
  client.transport.onTimeout(client.peerCall(VOTE));
  expect(await calls).toMatchObject(Array(2).fill({ reason: { message: "a request timed out" } }));
  expect(await confirmedLeader(client, server)).toBe(client.peerId);
});

test("the timeout of a call that has waited for the handshakes does not close their connection", async () => {
  const server = await Server.start();
  const client = await Client.create(server);
  const call = client.peerCall(waitingFetch(server));
  let isAnswered = false;
  const response = new Promise((resolve, reject) =>
    client.transport.call(call, { resolve, reject }),
  );
  void response.finally(() => (isAnswered = true));
  await until(() => server.apiKeys.includes(APIS.fetch.key));
  client.transport.onTimeout(call);
  await until(() => {
    server.run(500);
    return isAnswered;
  });
  expect(await response).toBeInstanceOf(Uint8Array);
  expect(server.accepted).toBe(1);
});

test("idle connections that drop their packets are replaced before a request needs them", async () => {
  const [client, server] = await connected();
  for (const socket of server.open.keys()) server.silent.add(socket);
  client.tick(8);
  await until(() => server.accepted >= 5);
  expect(await confirmedLeader(client, server)).toBe(client.peerId);
});

test("a fetch to the former address of a peer fails as soon as a new connection reaches the peer", async () => {
  const [client, server] = await connected();
  for (const socket of server.open.keys()) server.silent.add(socket);
  const fetch = client.call(waitingFetch(server));
  client.tick(8);
  await expect(fetch).rejects.toThrow("the peer responds only on a new connection");
});

test("a connection is replaced before its SASL session ends, without failing a waiting fetch", async () => {
  const lifetime = { "connections.max.reauth.ms": "4000" };
  const [client, server] = await connected(withSasl("SASL_PLAINTEXT", "secret", lifetime));
  let isAnswered = false;
  const fetch = client.call(waitingFetch(server)).finally(() => (isAnswered = true));
  client.tick(3);
  await until(() => server.accepted >= 5);
  await client.call(VOTE);
  client.tick();
  await until(() => {
    server.run(100);
    return isAnswered;
  });
  expect(decodeResponse("fetch", 18, await fetch).body.errorCode).toBe(0);
});

test("an address at which nothing listens is logged once", async () => {
  const client = await Client.create(await Server.start());
  client.port = (await freePorts(1))[0]!;
  client.start();
  const detail = `connect ECONNREFUSED 127.0.0.1:${client.port}`;
  expect(await linesAfterRetries(client)).toEqual([failure(client, "unreachable", detail)]);
});

test("another node at the address is logged once, and so is the end of the mistake", async () => {
  const server = await Server.start();
  const client = await Client.create(server);
  server.controllerId = client.ownId;
  client.start();
  const wrong = failure(client, "wrong-node", `controller ${client.ownId} answers at this address`);
  expect(await linesAfterRetries(client)).toEqual([wrong]);
  await client.call(VOTE).catch(() => undefined);
  await until(() => server.open.size === 0);
  server.controllerId = client.peerId;
  client.tick();
  expect(await confirmedLeader(client, server)).toBe(client.peerId);
  const { peerId, address } = wrong;
  expect(client.lines).toEqual([wrong, { event: "peer-restored", peerId, address }]);
});

test("a different cluster id is logged once, with both ids", async () => {
  const server = await Server.start();
  const client = await Client.create(server);
  const detail = `it belongs to the cluster ${client.clusterId}, and this controller to other`;
  client.clusterId = "other";
  client.start();
  expect(await linesAfterRetries(client)).toEqual([failure(client, "different-cluster", detail)]);
});

test("an untrusted certificate is logged once", async () => {
  const [own, other] = [new Authority(testFolder()), new Authority(testFolder(), "other")];
  const server = await Server.start(listenerOf("SSL", other.properties(other.issue("peer"))));
  const client = await Client.create(server, listenerOf("SSL", own.properties(own.issue("own"))));
  client.start();
  const detail = "its certificate is not signed by an authority in the trust store";
  expect(await linesAfterRetries(client)).toEqual([
    failure(client, "untrusted-certificate", detail),
  ]);
});

test("a peer that does not trust the certificate of this controller is logged once", async () => {
  const [own, other] = [new Authority(testFolder()), new Authority(testFolder(), "other")];
  const required = { ...other.properties(other.issue("peer")), "ssl.client.auth": "required" };
  const server = await Server.start(listenerOf("SSL", required));
  const client = await Client.create(server, listenerOf("SSL", other.properties(own.issue("own"))));
  client.start();
  const detail = expect.stringContaining("the certificate of this controller");
  expect(await linesAfterRetries(client)).toEqual([failure(client, "handshake-failed", detail)]);
});

test.each(["PLAINTEXT", "SSL"])(
  "a peer whose controller does not run behind its %s listener is logged as unreachable",
  async (protocol) => {
    const authority = protocol === "SSL" ? new Authority(testFolder()) : null;
    const properties = listenerOf(protocol, authority?.properties(authority.issue("peer")));
    const server = await Server.start(properties);
    server.isClosing = true;
    const client = await Client.create(server, properties);
    client.start();
    const detail =
      "its listener responds, but its controller does not run. Check that controller's log";
    expect(await linesAfterRetries(client)).toEqual([failure(client, "unreachable", detail)]);
  },
);

test.each(["broker", "other-voter"])(
  "a server with the certificate of %s gets no request for a bound voter",
  async (name) => {
    const authority = new Authority(testFolder());
    const server = await Server.start(
      listenerOf("SSL", authority.properties(authority.issue(name))),
    );
    const { controllerId } = server;
    const client = await Client.create(
      server,
      listenerOf("SSL", {
        ...authority.properties(authority.issue("own")),
        "ssl.principal.mapping.rules": "RULE:CN=(.*)/$1/",
        "quorate.voter.principals": `${controllerId}=User:peer;9=User:other-voter`,
      }),
    );
    client.start();
    const detail = `quorate.voter.principals binds voter ${controllerId} to another principal than User:${name}.`;
    expect(await linesAfterRetries(client)).toEqual([
      failure(client, "untrusted-certificate", detail),
    ]);
    expect(server.apiKeys).toEqual([]);
  },
);

test("a wrong password is logged once", async () => {
  const server = await Server.start(withSasl("SASL_PLAINTEXT", "secret"));
  const client = await Client.create(server, withSasl("SASL_PLAINTEXT", "wrong"));
  client.start();
  const detail = "PLAIN as voter: Authentication failed: Invalid username or password";
  expect(await linesAfterRetries(client)).toEqual([
    failure(client, "authentication-failed", detail),
  ]);
});

test("a principal that is not bound to the voter is logged once", async () => {
  const bound = { "quorate.voter.principals": "1=User:a;2=User:b;3=User:c" };
  const server = await Server.start(withSasl("SASL_PLAINTEXT", "secret", bound));
  const client = await Client.create(server, withSasl("SASL_PLAINTEXT", "secret"));
  client.start();
  const detail = `quorate.voter.principals binds voter ${client.ownId} to another principal than User:voter.`;
  expect(await linesAfterRetries(client)).toEqual([failure(client, "not-authorized", detail)]);
});

test("a made-up issuer in the chain of a server is ignored", async () => {
  const authority = new Authority(testFolder());
  const own = authority.issue("server");
  // OpenSSL prints no OID of more than 586 bytes.
  const usage = `extendedKeyUsage=1.2${".1".repeat(600)}`;
  const issuer = openssl([
    ...["req", "-x509", "-key", own.keyPath, "-subj", "/CN=authority"],
    ...["-addext", "subjectKeyIdentifier=none", "-addext", "authorityKeyIdentifier=none"],
    ...["-addext", usage],
  ]);
  appendFileSync(own.storePath, issuer);
  const [client] = await connected(listenerOf("SSL", authority.properties(own)));
  expect(client.lines).toEqual([]);
});

test("a fetch that is answered at once does not queue behind a waiting one", async () => {
  const [client, server] = await connected();
  void client.call(waitingFetch(server)).catch(() => undefined);
  const bytes = encodeRequest({ api: "fetch", version: 18, ...HEADER, body: {} });
  const call = { ...client.peerCall(bytes), isImmediate: true };
  const response = await new Promise<Uint8Array>((resolve, reject) =>
    client.transport.call(call, { resolve, reject }),
  );
  expect(decodeResponse("fetch", 18, response).body.responses).toEqual([]);
});

test("each request to a bootstrap server gets a new connection, but only three in a second", async () => {
  const server = await Server.start();
  const client = await Client.create(server);
  const { transport } = client;
  client.start();
  await until(() => server.open.size === 3);
  const ask = (): Promise<Uint8Array> =>
    new Promise((resolve, reject) =>
      transport.call({ ...client.peerCall(VOTE), voterId: -2 }, { resolve, reject }),
    );
  for (let count = 0; count < 8; count++) await ask();
  expect(server.accepted).toBe(3 + 4);
  client.tick();
  await until(() => server.open.size === 3 + 1);
  for (let count = 0; count < 2; count++) await ask();
  expect(server.accepted).toBe(3 + 5);
  expect(client.lines).toEqual([]);
});

test("a change that could not be sent to an unreachable peer is reported as not executed", async () => {
  const client = await Client.create(await Server.start());
  [client.port = 0] = await freePorts(1);
  const relay = (request: SentRequest) =>
    client.transport.relay(client.peerId, { method: "api", request });
  expect(await relay({ kind: "write", sender: {} })).toMatchObject({ kind: "not-controller" });
  await expect(relay({ kind: "status" })).rejects.toThrow("ECONNREFUSED");
});
