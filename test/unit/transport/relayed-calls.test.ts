/** The execution of calls that the gateway of another machine has sent. */

import { expect, test } from "vitest";
import { encodeCall } from "../../../workers/machine/gateway-codec.ts";
import { RelayedCalls } from "../../../workers/machine/relayed-calls.ts";

test("a relayed call is attributed to its connection, even if it names another one", async () => {
  const received: unknown[] = [];
  const calls = new RelayedCalls({
    controller: {
      api: async (request) => {
        received.push(request);
        return { kind: "not-formatted" };
      },
      reads: async () => [],
    },
    write: () => undefined,
  });
  const forwardedBy = { principal: "User:broker", host: "192.0.2.2" };
  const claimed = { principal: "User:voter", host: "192.0.2.3" };
  const sender = { requestId: "r", host: "192.0.2.1", credentials: null, forwardedBy: claimed };
  const payload = encodeCall({ method: "api", request: { kind: "metrics", sender } });
  await calls.serve({
    kind: "relayed-call",
    connectionId: 1,
    correlationId: 1,
    payload,
    forwardedBy,
  });
  expect(received).toEqual([{ kind: "metrics", sender: { ...sender, forwardedBy } }]);
});
