/** Calls of a gateway that no voter confirms. */

import { expect, test } from "vitest";
import { ZERO_UUID } from "../../../src/base/uuid.ts";
import { encodeCall } from "../../../workers/transport/gateway-codec.ts";
import { RelayedCalls } from "../../../workers/transport/relayed-calls.ts";

test.each([
  { isPlaintext: false, needsToken: true },
  { isPlaintext: true, needsToken: false },
])("adding a voter needs a token with TLS or SASL: %j", async ({ isPlaintext, needsToken }) => {
  const received: unknown[] = [];
  const calls = new RelayedCalls({
    controller: { api: async (request) => void received.push(request), reads: async () => [] },
    transport: { isRelaying: () => false, isRelayedBy: async () => false },
    write: () => undefined,
  });
  const body = { clusterId: null, voterId: 4, voterDirectoryId: ZERO_UUID, listeners: [] };
  const sender = { requestId: "forged", host: "192.0.2.1", credentials: null };
  const request = { kind: "write", api: "addRaftVoter", body, sender };
  const payload = encodeCall({ method: "api", request });
  const client = { senderId: 2, forwardedBy: undefined, isBound: false, isPlaintext };
  await calls.serve({
    kind: "relayed-call",
    connectionId: 1,
    correlationId: 1,
    payload,
    ...client,
  });
  expect(received).toMatchObject([{ sender: { needsToken } }]);
});
