/** The copy of a request that the gateway serves again if its cluster has been replaced. */

import { expect, test } from "vitest";
import { realTimers } from "../../../../workers/bindings/timers.ts";
import { Transfers, unreadCopy } from "../../../../workers/gateway/http/transfers.ts";
import { GatewayMetrics } from "../../../../workers/gateway/metrics/gateway-metrics.ts";

async function copyAfterReading(body: string): Promise<Request | null> {
  const headers = { "Content-Length": String(body.length), "Idempotency-Key": "k" };
  const request = new Request("http://a/topics", { method: "POST", headers, body });
  const transfers = new Transfers(realTimers, new GatewayMetrics().exceededLimits);
  await transfers.receive(request, { owner: "a", authenticate: async () => {} }, async () => {});
  return unreadCopy(request);
}

test("a request with a small body can be served again, and one with a large body cannot", async () => {
  const copy = await copyAfterReading("{}");
  const parts = [copy?.method, copy?.headers.get("Idempotency-Key"), await copy?.text()];
  expect(parts).toEqual(["POST", "k", "{}"]);
  expect(await copyAfterReading("x".repeat(100_000))).toBeNull();
});
