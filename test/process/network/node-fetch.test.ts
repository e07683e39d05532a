/** The fetch of the command and the bridge, at a server that sends damaged responses. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { nodeFetch } from "../../../host/network/outbound/node-fetch.ts";
import { LOOPBACK } from "../../../host/ports.ts";

test("a truncated gzip body fails its reader, and does not end the process before", async () => {
  const server = createServer((_, response) => {
    response.writeHead(200, { "Content-Encoding": "gzip" }).end(gzipSync("text").subarray(0, -4));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, LOOPBACK), "listening");
  const url = `http://${LOOPBACK}:${(server.address() as AddressInfo).port}`;
  const unread = await nodeFetch(url, {});
  for (const response of [await nodeFetch(url, {}), unread])
    await expect(response.text()).rejects.toThrow("unexpected end of file");
});
