/** Only the controllers of `quorate start --processes` can act as its voters, although every local process can reach their ports. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { connect as connectTls, createServer } from "node:tls";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { Quorate } from "../../../harness/quorate.ts";
import { ConnectionLost, KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { LOOPBACK } from "../../../host/network/ports.ts";
import { VOTER_FILE } from "../../../host/workerd/process-config.ts";
import { newVoterCertificate } from "../../../host/workerd/voter-certificate.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { encodeControllerCall } from "../../../src/protocol/controller-call.ts";
import { withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { encodeCall } from "../../../workers/transport/gateway-codec.ts";

/** Its reply contains the cluster id. */
const GATEWAY_CALL = encodeControllerCall({
  correlationId: 0,
  senderId: 1,
  kind: "gateway",
  payload: encodeCall({ method: "api", request: { kind: "status" } }),
});

let quorate: Quorate;

beforeAll(async () => {
  quorate = await Quorate.start();
});

afterAll(() => quorate.close());

function isCallServed(socket: Socket): Promise<boolean> {
  socket.on("error", () => undefined).write(withLengthPrefix(GATEWAY_CALL));
  return new Promise((resolve) => {
    socket.on("data", (bytes) => {
      if (bytes.includes(quorate.clusterId)) resolve(true);
      socket.destroy();
    });
    socket.on("close", () => resolve(false));
  });
}

function isServedWith(pem?: string): Promise<boolean> {
  const address = { host: LOOPBACK, port: quorate.controller(2).voterPort };
  return isCallServed(connectTls({ ...address, key: pem, cert: pem, rejectUnauthorized: false }));
}

function ownKey(): string {
  return readFileSync(join(quorate.dataPath, "controller-1", VOTER_FILE), "utf8");
}

test("the port for voters serves only clients with the key of this start", async () => {
  expect(await isServedWith(ownKey())).toBe(true);
  expect(await isServedWith(newVoterCertificate())).toBe(false);
  expect(await isServedWith()).toBe(false);
  expect(await isCallServed(connect(quorate.controller(2).voterPort, LOOPBACK))).toBe(false);
});

test("connections without a handshake do not reach the controller, and so evict no voter", async () => {
  const { voterPort } = quorate.controller(2);
  // More than the limit on the connections of voters.
  const sockets = Array.from({ length: 250 }, () => connect(voterPort, LOOPBACK));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
  });
  await Promise.all(sockets.map((socket) => once(socket, "connect")));
  expect(await isServedWith(ownKey())).toBe(true);
  const { value: metrics } = await quorate.client(2).gateway.metrics();
  expect(metrics).toContain(
    'quorate_limit_exceeded_total{controller_id="2",limit="connections"} 0',
  );
});

test("the port for brokers serves neither elections nor the calls of a gateway", async () => {
  const client = await KafkaClient.open(quorate.controller(2).kafkaPort);
  for (const api of ["vote", "beginQuorumEpoch", "endQuorumEpoch"] as const) {
    const { errorCode } = await client.call(api, { clusterId: quorate.clusterId });
    expect(errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  }
  await expect(client.exchange(GATEWAY_CALL)).rejects.toThrow(ConnectionLost);
});

test("a process that takes the port of a stopped controller gets no request", async () => {
  const stopped = quorate.controller(3);
  await stopped.kill();
  const pem = newVoterCertificate();
  const impostor = createServer({ key: pem, cert: pem }).listen(stopped.voterPort, LOOPBACK);
  onTestFinished(() => void impostor.close());
  const outcome = await Promise.race([
    once(impostor, "secureConnection").then(() => "trusted"),
    once(impostor, "tlsClientError").then(() => "refused"),
  ]);
  expect(outcome).toBe("refused");
});
