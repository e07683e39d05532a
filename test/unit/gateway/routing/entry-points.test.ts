/** The alias `/v3`, and requests through a proxy. */

import { expect, test } from "vitest";
import { ROUTES } from "../../../../workers/gateway/route-table.ts";
import { LiveGateway } from "../live-gateway.ts";

test("/v3 serves the same as /kafka/v3, and every route there requires a token", async () => {
  const gateway = await LiveGateway.secured();
  const alias = await gateway.raw(gateway.clusterPath.replace("/kafka", ""));
  expect(await alias.json()).toEqual((await gateway.get("")).body);
  gateway.token = null;
  for (const { method, path } of ROUTES.filter((route) => route.path.startsWith("/kafka/"))) {
    expect((await gateway.raw(path.replace("/kafka", ""), { method })).status, path).toBe(401);
  }
});

test("links have the scheme of X-Forwarded-Proto, also in cached responses", async () => {
  const gateway = LiveGateway.formatted();
  await gateway.join(11);
  for (const name of ["a", "b"]) await gateway.ask("POST", "/topics", { topic_name: name });
  for (const [sent = "", scheme] of [
    ["https", "https"],
    ["http", "http"],
    ["javascript", "http"],
  ]) {
    for (const path of ["/topics?page_size=1", "/topics/a"]) {
      const { body } = await gateway.ask("GET", path, undefined, { "X-Forwarded-Proto": sent });
      expect([...new Set(JSON.stringify(body).match(/\w+(?=:..localhost)/g))]).toEqual([scheme]);
    }
  }
});

test("a gateway without authentication refuses the clients of the documented proxy", async () => {
  const { body } = await LiveGateway.formatted().ask("GET", "", undefined, {
    "X-Real-IP": "10.0.0.1",
  });
  expect(body.error_code).toBe(40302);
});
