/**
 * No value in a message of another controller causes an exception in the node, which would abort
 * its object.
 */

import { expect, test } from "vitest";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import { withSecret } from "../../../workers/gateway/auth/bearer.ts";
import { decodeCall, encodeCall } from "../../../workers/machine/gateway-codec.ts";
import type { Cluster } from "../../harness/controller/cluster.ts";
import { EXAMPLES } from "../gateway/every-operation.ts";
import { withValue } from "../gateway/http/hostile-values.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { requestOf } from "../gateway/operation.ts";

type Path = (string | number)[];

const VALUES: readonly unknown[] = [
  ...[undefined, null, true, 0, 1, 2, -1, 0.5, 2 ** 31 - 1, 2 ** 53 - 1],
  ...["", "x", "[]", "é".repeat(16_000), [], [null], {}],
];
const BINARY_VALUES = [Number.NaN, -1n, 2n ** 63n - 1n, new Uint8Array(0)];

function pathsOf(value: unknown): Path[] {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return [];
  const entries = Object.entries(value).slice(0, Array.isArray(value) ? 1 : undefined);
  return entries.flatMap(([key, inner]) => [
    [key],
    ...pathsOf(inner).map((path) => [key, ...path]),
  ]);
}

/** Delivers each variant of each message. Returns the exceptions by the place of the value. */
function exceptionsOf(
  cluster: Cluster,
  messages: ReadonlyMap<string, unknown>,
  values: readonly unknown[],
  deliver: (message: unknown) => void,
): Record<string, string> {
  const exceptions: Record<string, string> = {};
  for (const [name, message] of messages) {
    for (const path of pathsOf(message)) {
      try {
        for (const value of values) deliver(withValue(message, path, value));
        cluster.run(5);
      } catch (error) {
        exceptions[`${name} ${path.join(".")}`] = String(error).slice(0, 200);
        for (const id of cluster.ids) cluster.start(id);
        cluster.leader();
      }
    }
  }
  return exceptions;
}

function nameOf(request: ApiRequest): string {
  type Part = { readonly what: string };
  const { api, read, change, action } = request as {
    api?: string;
    read?: Part;
    change?: Part;
    action?: Part;
  };
  return `${request.kind} ${api ?? (read ?? change ?? action)?.what ?? ""}`;
}

async function afterEveryOperation(): Promise<LiveGateway> {
  const options = { metadataVersion: 33 };
  const gateway = LiveGateway.formatted(21, options);
  await gateway.join(101, 102);
  await gateway.makeToken("User:alice");
  for (const example of EXAMPLES.slice(0, -1)) {
    const { target, init } = requestOf(gateway, example);
    await (await gateway.raw(target, init)).body?.cancel();
  }
  return gateway;
}

test("the schema drops no field of the calls of a gateway", async () => {
  // The gateway names a snapshot with more than its id.
  for (const request of (await afterEveryOperation()).requests) {
    const call = { method: "api", request } as const;
    if (nameOf(request) !== "snapshot read")
      expect(decodeCall(encodeCall({ ...call, request: withSecret(request) }))).toMatchObject(call);
  }
});

test("a call of a gateway is refused or executed, whatever one of its values is", async () => {
  const gateway = await afterEveryOperation();
  const { cluster } = gateway;
  const requests = new Map(
    gateway.requests.map((request) => [nameOf(request), withSecret(request)]),
  );
  // Reads first, while their resources exist.
  const ordered = new Map([...requests].sort(([a], [b]) => a.localeCompare(b)));
  let accepted = 0;
  const exceptions = exceptionsOf(cluster, ordered, [...VALUES, ...BINARY_VALUES], (request) => {
    let call: { request: ApiRequest };
    try {
      call = decodeCall(encodeCall({ method: "api", request })) as typeof call;
    } catch {
      return;
    }
    accepted += 1;
    // A repeated key would get the stored response.
    const { idempotency } = call.request as { idempotency?: { key: string } };
    if (idempotency !== undefined && idempotency.key.length > 20) idempotency.key = `${accepted}`;
    const leader = cluster.ids.find((id) => cluster.parts(id).replica.isLeader);
    cluster.call(leader ?? cluster.leader(), call.request);
  });
  expect(exceptions).toEqual({});
  expect(accepted).toBeGreaterThan(1000);
});

test("a peer message is refused or handled, whatever one of its values is", () => {
  const { cluster } = LiveGateway.formatted(3);
  const messages = new Map<string, unknown>();
  for (const id of cluster.ids) cluster.start(id);
  for (const id of cluster.ids) {
    const { peerMessages } = cluster.parts(id);
    const respond = peerMessages.respond.bind(peerMessages);
    peerMessages.respond = (request, senderId, nowMs) => {
      const message = JSON.parse(new TextDecoder().decode(request.subarray(2)));
      messages.set(message.kind, message);
      return respond(request, senderId, nowMs);
    };
  }
  cluster.runUntil(() => messages.size === 5, "the controllers have sent every kind of message");
  const exceptions = exceptionsOf(cluster, new Map(messages), VALUES, (message) => {
    const bytes = Uint8Array.from([
      0xff,
      0xfe,
      ...new TextEncoder().encode(JSON.stringify(message)),
    ]);
    for (const id of cluster.ids) cluster.deliver(id, { kind: "peer-request", callId: -1, bytes });
  });
  expect(exceptions).toEqual({});
});
