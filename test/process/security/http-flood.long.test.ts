/**
 * Floods of the HTTP listener of the active `quorate controller` cause no election, no fencing and
 * no restart.
 */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { ControllerProcess } from "../../harness/controller-process.ts";
import { Quorate } from "../../harness/quorate.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";

const HARM = /"event":"(role-changed|broker-fenced)"| exited \(|The gateway has failed/;
const TOPIC = "t".repeat(200);
const JSON_TYPE = "Content-Type: application/json\r\n";
const UNKNOWN_TOKEN = `Authorization: Bearer kr_${"a".repeat(12)}_${"b".repeat(43)}\r\n`;

let quorate: Quorate;
let broker: SimulatedBroker;
let active: ControllerProcess;
const harm: string[] = [];

beforeAll(async () => {
  quorate = await Quorate.start({ onLine: (_, line) => void (HARM.test(line) && harm.push(line)) });
  broker = await SimulatedBroker.start(quorate, 101);
  await quorate
    .client()
    .topics.create({ topic_name: TOPIC, partitions_count: 6000, replication_factor: 1 });
  active = await quorate.active();
  harm.length = 0;
});

afterAll(async () => {
  await broker.stop();
  await quorate.close();
});

/** A path without a leading slash is below that of the cluster. */
function head(method: string, path: string, headers = ""): string {
  const target = path.startsWith("/") ? path : `/kafka/v3/clusters/${quorate.clusterId}/${path}`;
  return `${method} ${target} HTTP/1.1\r\nHost: 127.0.0.1\r\n${headers}\r\n`;
}

function sent(request: string): Socket {
  const socket = connect(active.httpPort, "127.0.0.1").on("error", () => undefined);
  socket.write(request);
  return socket;
}

/** Returns the status, and disconnects without reading the rest. Null without a response. */
async function statusOf(request: string): Promise<string | null> {
  const socket = sent(request);
  const [bytes] = await Promise.race([once(socket, "data"), once(socket, "end")]).catch(() => []);
  socket.destroy();
  return bytes?.toString("latin1", 9, 12) ?? null;
}

async function expectUnharmed(): Promise<void> {
  await expect.poll(() => statusOf(head("GET", "/readyz"))).toBe("200");
  expect([harm, await quorate.activeId()]).toEqual([[], active.id]);
}

test.each([
  ["reads", "200", () => head("GET", "topics")],
  ["large reads", "200", () => head("GET", `topics/${TOPIC}/partitions?page_size=100`)],
  ["feeds", "200", () => head("GET", "log/feed")],
  ["compressed files", "200", () => head("GET", "/openapi.json", "Accept-Encoding: gzip\r\n")],
  [
    "bodies of single bytes",
    "400",
    () =>
      `${head("POST", "topics", `${JSON_TYPE}Transfer-Encoding: chunked\r\n`)}${"1\r\n \r\n".repeat(500)}0\r\n\r\n`,
  ],
  ["unknown tokens", "401", () => head("GET", "topics", UNKNOWN_TOKEN)],
])("500 clients send %s and disconnect", async (_, status, requestOf) => {
  const client = async () => [await statusOf(requestOf()), await statusOf(requestOf())];
  const statuses = await Promise.all(Array.from({ length: 500 }, client));
  expect(statuses.flat()).toContain(status);
  await expectUnharmed();
});

test.each([
  [
    "request-bytes",
    () => head("POST", "topics", `${JSON_TYPE}Content-Length: 250000\r\n`) + " ".repeat(240_000),
  ],
  ["unsent-bytes", () => head("GET", `topics/${TOPIC}/partitions`)],
])("clients that stall reach the limit %s", async (limit, requestOf) => {
  const sockets = Array.from({ length: 60 }, () => sent(requestOf()));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
  });
  const series = new RegExp(
    `^quorate_gateway_limit_exceeded_total.*limit="${limit}".* [1-9]\\d*$`,
    "m",
  );
  const metrics = async () => (await fetch(`${active.baseUrl}/metrics`)).text();
  await expect.poll(async () => series.test(await metrics()), { interval: 200 }).toBe(true);
  await expectUnharmed();
});
