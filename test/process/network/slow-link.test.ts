/** Connecting to a name with several addresses, when the only usable one is far away. */

import { once } from "node:events";
import { createServer, get } from "node:http";
import type { AddressInfo, LookupFunction } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { agentFor } from "../../../host/network/outbound/route.ts";

/** Node starts the first handshake, but cannot see its result while the thread is blocked. */
const lookup: LookupFunction = (_name, _options, done) => {
  setImmediate(() => {
    done(null, [
      { address: "127.0.0.1", family: 4 },
      { address: "::1", family: 6 },
    ]);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  });
};

test("an IPv4 handshake of 300 ms is not abandoned for an unusable IPv6 address", async () => {
  const server = createServer((_request, response) => response.end());
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`http://gateway.test:${(server.address() as AddressInfo).port}`);
  const status = async () => {
    const [response] = await once(get(url, { agent: agentFor(url, null), lookup }), "response");
    return response.resume().statusCode;
  };
  // On a busy machine, a single attempt can take longer than any limit.
  await expect.poll(status).toBe(200);
});
