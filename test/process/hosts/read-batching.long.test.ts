/**
 * The batching of concurrent reads in workerd, where each response must be sent in the context of
 * its own request.
 */

import { connect } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Quorate } from "../../harness/quorate.ts";

const BROKER_IDS = Array.from({ length: 20 }, (_, index) => 101 + index);
let quorate: Quorate;
/** The port of a gateway whose own controller is a follower. */
let port = 0;
let path = "";

beforeAll(async () => {
  quorate = await Quorate.start();
  path = `/kafka/v3/clusters/${quorate.clusterId}/brokers`;
  port = quorate.controller(((await quorate.activeId()) % 3) + 1).httpPort;
  for (const broker_id of BROKER_IDS) {
    const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
    await send(path, { broker_id, listeners });
  }
});

afterAll(() => quorate.close());

async function send<T>(to: string, body: object): Promise<T> {
  const response = await fetch(`http://127.0.0.1:${port}${to}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(body),
  });
  expect(response.status).toBe(201);
  return (await response.json()) as T;
}

async function readBroker(id: number): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${port}${path}/${id}`);
  const body = (await response.json()) as { broker_id: number };
  expect(body).toMatchObject({ broker_id: id });
  return body.broker_id;
}

/** Sends a request and disconnects before the response. */
function disconnect(id: number): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => {
      const request = `GET ${path}/${id} HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\n\r\n`;
      socket.write(request, () => socket.destroy());
    });
    socket.on("close", () => resolve());
  });
}

test("each of many concurrent batched reads gets its own response", async () => {
  const ids = Array.from({ length: 10 }, () => BROKER_IDS).flat();
  expect(await Promise.all(ids.map(readBroker))).toEqual(ids);
});

test("batched reads get their responses while other clients disconnect", async () => {
  const ids = Array.from({ length: 10 }, () => BROKER_IDS).flat();
  const results = await Promise.all(
    ids.map(async (id) => {
      await disconnect(id);
      return readBroker(id);
    }),
  );
  expect(results).toEqual(ids);
});

test("a read that waits for a future offset does not delay other batched reads", async () => {
  const written = (await fetch(`http://127.0.0.1:${port}${path}`)).headers.get("Quorate-Offset");
  const readAt = async (offset: string): Promise<number> => {
    const url = `http://127.0.0.1:${port}${path}?min_offset=${offset}`;
    const response = await fetch(url);
    await response.arrayBuffer();
    return response.status;
  };
  // The gateway's own controller has all records.
  expect(await readAt(String(written))).toBe(200);
  let isOver = false;
  const waiting = readAt("999999999").finally(() => {
    isOver = true;
  });
  // If reads were delayed, only one that overtakes the waiting read and one that ends with it would
  // complete.
  let completed = 0;
  while (!isOver) {
    expect(await readAt(String(written))).toBe(200);
    completed += 1;
  }
  expect(await waiting).toBe(410);
  expect(completed).toBeGreaterThan(2);
});
