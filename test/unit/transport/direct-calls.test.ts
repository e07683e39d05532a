/** The controller's end of a self-hosted gateway's WebSocket, without workerd. */

import { registerHooks } from "node:module";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import type { GatewayReply } from "../../../workers/bindings/controller-rpc.ts";
import { decodeResults, encodeProcessCall } from "../../../workers/machine/process-codec.ts";

const PLATFORM = "data:text/javascript,export class WorkerEntrypoint {}";
const hooks = registerHooks({
  resolve: (name, context, next) => next(name === "cloudflare:workers" ? PLATFORM : name, context),
});
const { serveDirectCalls } = await import("../../../workers/machine/call-entrypoint.ts");
hooks.deregister();

test("every call gets its reply when one transaction answers more than fit into a message", async () => {
  const answeredIds: number[] = [];
  const server = Object.assign(new EventTarget(), {
    readyState: WebSocket.OPEN,
    accept: () => {},
    send: (message: Uint8Array) => answeredIds.push(...decodeResults(message).map(([id]) => id)),
  });
  vi.stubGlobal("Response", class {}).stubGlobal(
    "WebSocketPair",
    class {
      1 = server;
    },
  );
  onTestFinished(() => void vi.unstubAllGlobals());
  const commit = Promise.withResolvers<GatewayReply>();
  serveDirectCalls({} as never, { api: () => commit.promise, reads: async () => [] });

  const ids = Array.from({ length: 40 }, (_, id) => id);
  const call = { method: "api", request: { kind: "status" } } as const;
  for (const id of ids) {
    const data = encodeProcessCall([id, { controllerId: 1, call }]);
    server.dispatchEvent(new MessageEvent("message", { data }));
  }
  commit.resolve({ kind: "not-formatted" } as GatewayReply);
  await setImmediate();
  expect(answeredIds).toEqual(ids);
});
