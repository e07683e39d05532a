/**
 * Every route reports a cluster as lost if all its controllers are empty although the registry
 * knows that they were formatted. No route may do so in any other case, because the operator would
 * then purge a cluster that still has its data.
 */

import { expect, test } from "vitest";
import { isStorageLost } from "../../../../workers/gateway/quorum/lost-storage.ts";
import { VirtualTimers } from "../http/virtual-timers.ts";
import { LiveGateway } from "../live-gateway.ts";

const ROUTES = ["/readyz", "/metrics", "/kafka/v3/restores/a", "topics", "quorum/members"];

/** Three empty controllers. The gateway still knows the cluster ID from before the loss. */
async function emptied(wasFormatted: boolean) {
  const gateway = Object.assign(LiveGateway.formatted(), { expectsStorage: () => wasFormatted });
  expect((await gateway.get("/topics")).status).toBe(200);
  const empty = new LiveGateway().cluster;
  gateway.intercept = (_, request, id) => empty.api(id, request);
  return { gateway, empty };
}

async function routesThatReportLoss(gateway: LiveGateway): Promise<string[]> {
  const reporting: string[] = [];
  for (const route of ROUTES) {
    const path = route.startsWith("/") ? route : `${gateway.clusterPath}/${route}`;
    const { headers } = await gateway.raw(path);
    if (headers.get("Quorate-Error-Reason") === "cluster-lost") reporting.push(route);
  }
  return reporting;
}

test("all routes report the loss if every controller of a formatted cluster is empty", async () => {
  const { gateway } = await emptied(true);
  expect(await routesThatReportLoss(gateway)).toEqual(ROUTES);
});

test("no route reports a loss if the registry has never seen the cluster formatted", async () => {
  const { gateway } = await emptied(false);
  expect(await routesThatReportLoss(gateway)).toEqual([]);
});

test.each(["is intact", "does not reply", "repairs its storage"])(
  "no route reports a loss while the last controller %s",
  async (state) => {
    const { gateway, empty } = await emptied(true);
    for (const id of [1, 2]) gateway.kill(id);
    if (state === "does not reply") gateway.kill(3);
    if (state === "repairs its storage") gateway.cluster.loseStorage(3);
    if (state === "is intact") gateway.revive(3);
    gateway.intercept = (call, request, id) => (id === 3 ? call() : empty.api(id, request));
    expect(await routesThatReportLoss(gateway)).toEqual([]);
    // The registry and the bridges' WebSockets rely on this probe alone.
    expect(await isStorageLost(gateway, new VirtualTimers())).toBe(false);
  },
);

test("no loss is reported if the replies themselves reveal that the cluster was deleted", async () => {
  const { gateway } = await emptied(true);
  gateway.requests.length = 0;
  gateway.expectsStorage = () => gateway.requests.length === 0;
  expect(await isStorageLost(gateway, new VirtualTimers())).toBe(false);
});
