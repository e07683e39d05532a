/**
 * Clients that do not read, or never complete a request, against the process of `quorate start`.
 */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import WebSocket from "ws";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { freePorts } from "../../../host/ports.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { encodeRequest } from "../../../src/protocol/request-frame.ts";
import type { ControllerProcess } from "../../harness/controller-process.ts";
import { Quorate } from "../../harness/quorate.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";

const MIB = 1024 * 1024;
const CONTROLLER = "quorate_limit_exceeded_total";
const GATEWAY = "quorate_gateway_limit_exceeded_total";

let quorate: Quorate;
let broker: SimulatedBroker;

beforeAll(async () => {
  const properties = {
    "quorate.client.buffer.max.bytes": String(16 * MIB),
    "quorate.http.client.address.header": "X-Address",
    "max.connections.per.ip": "50",
  };
  quorate = await Quorate.startInOneProcess({ properties });
  broker = await SimulatedBroker.start(quorate, 101);
  for (const name of ["a", "b", "c"]) {
    await quorate.client().topics.create({
      topic_name: name.repeat(200),
      partitions_count: 6000,
      replication_factor: 1,
    });
  }
});

afterAll(async () => {
  await broker.stop();
  await quorate.close();
});

/**
 * Attacks the active controller until the metric counts the limit. The quorum still serves other
 * clients then.
 */
async function expectLimited(
  metric: string,
  limit: string,
  attack: (target: ControllerProcess) => Promise<void> | void,
): Promise<void> {
  const count = async (): Promise<number> => {
    const lines = (await (await fetch(`${quorate.controller(1).baseUrl}/metrics`)).text()).split(
      "\n",
    );
    const series = lines.filter(
      (line) => line.startsWith(metric) && line.includes(`limit="${limit}"`),
    );
    return series.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
  };
  const before = await count();
  await attack(metric === GATEWAY ? quorate.controller(1) : await quorate.active());
  await expect.poll(count, { interval: 200 }).toBeGreaterThan(before);
  await broker.sendHeartbeat();
}

function unreadSocket(port: number, bytes: Uint8Array | string): Socket {
  const socket = connect(port, "127.0.0.1")
    .pause()
    .on("error", () => {});
  onTestFinished(() => void socket.destroy());
  socket.write(bytes);
  return socket;
}

function framed(length: number, bytes: Uint8Array): Buffer {
  const frame = Buffer.concat([Buffer.alloc(4), bytes]);
  frame.writeInt32BE(length);
  return frame;
}

/** A request for about 400 KB. */
async function fetchRequest(): Promise<Uint8Array> {
  const { leader_epoch: currentLeaderEpoch } = await quorate.get<{ leader_epoch: number }>(
    "/quorum",
  );
  const topics = [
    { topicId: METADATA_TOPIC_ID, partitions: [{ currentLeaderEpoch, lastFetchedEpoch: 0 }] },
  ];
  return encodeRequest({
    api: "fetch",
    version: 17,
    correlationId: 1,
    clientId: "slow",
    body: { topics },
  });
}

async function fetches(): Promise<Buffer> {
  const request = await fetchRequest();
  return Buffer.concat(Array(100).fill(framed(request.length, request)));
}

test("a TCP client that does not read is disconnected", async () => {
  let socket!: Socket;
  await expectLimited(CONTROLLER, "unsent-bytes", async ({ kafkaPort }) => {
    socket = unreadSocket(kafkaPort, await fetches());
  });
  await expect.poll(() => socket.resume().closed).toBe(true);
});

test.each([{}, { "Quorate-Echo": "true" }])(
  "a WebSocket client with the headers %j that does not read is disconnected",
  async (headers) => {
    await expectLimited(CONTROLLER, "unsent-bytes", async ({ httpPort, id }) => {
      const socket = new WebSocket(`ws://127.0.0.1:${httpPort}/controllers/${id}/kafka`, {
        headers,
      });
      onTestFinished(() => socket.terminate());
      await once(socket, "open");
      socket.pause();
      socket.send(await fetches());
    });
  },
);

test("a client behind the bridge pipelines any amount of responses over one connection", async () => {
  const { id, baseUrl: url } = await quorate.active();
  const [port = 0] = await freePorts(1);
  const bridge = await startBridge({ url, ports: new Map([[id, port]]), print: () => {} });
  onTestFinished(() => bridge.close());
  let received = 0;
  for await (const bytes of unreadSocket(port, await fetches())) {
    received += bytes.length;
    if (received > 16 * MIB) break;
  }
  expect(received).toBeGreaterThan(16 * MIB);
});

test("incomplete Kafka requests share a limit on their memory", async () => {
  await expectLimited(CONTROLLER, "request-bytes", ({ kafkaPort }) => {
    for (let i = 0; i < 5; i++) unreadSocket(kafkaPort, framed(8 * MIB, Buffer.alloc(4 * MIB)));
  });
});

test("Kafka connections are limited per address", async () => {
  let closed = 0;
  await expectLimited(CONTROLLER, "connections-per-address", ({ kafkaPort }) => {
    for (let i = 0; i < 60; i++)
      unreadSocket(kafkaPort, "")
        .resume()
        .once("close", () => closed++);
  });
  await expect.poll(() => closed).toBeGreaterThanOrEqual(10);
});

function head(method: string, path: string, headers = ""): string {
  return `${method} /kafka/v3/clusters/${quorate.clusterId}${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${headers}\r\n`;
}

test("incomplete HTTP bodies share a limit on their memory", async () => {
  const request =
    head("POST", "/topics", "Content-Type: application/json\r\nContent-Length: 250000\r\n") +
    " ".repeat(240_000);
  await expectLimited(GATEWAY, "request-bytes", ({ httpPort }) => {
    for (let i = 0; i < 80; i++) unreadSocket(httpPort, request);
  });
});

test("unread HTTP responses share a limit on their memory", async () => {
  await expectLimited(GATEWAY, "unsent-bytes", ({ httpPort }) => {
    for (let i = 0; i < 40; i++)
      unreadSocket(httpPort, head("GET", `/topics/${"a".repeat(200)}/partitions`).repeat(10));
  });
});

async function responseTo(request: string): Promise<string> {
  const [bytes] = await once(
    unreadSocket(quorate.controller(1).httpPort, request).resume(),
    "data",
  );
  return String(bytes);
}

test.each(["[", "a b", "localhost:99999", "localhost/controllers/1/kafka?"])(
  "the invalid host %s gets 400",
  async (host) => {
    for (const path of ["/livez", "/controllers/1/kafka"]) {
      expect(await responseTo(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\n\r\n`)).toMatch(
        /^HTTP.1.1 400 /,
      );
    }
  },
);

test("the files of the console keep their headers", async () => {
  const { baseUrl } = quorate.controller(1);
  const [script] = /\/assets\/[^"]+\.js/.exec(await (await fetch(baseUrl)).text()) ?? [];
  const { headers } = await fetch(`${baseUrl}${script}`, { method: "HEAD" });
  expect(headers.get("Cache-Control")).toBe("public, max-age=31536000, immutable");
});
