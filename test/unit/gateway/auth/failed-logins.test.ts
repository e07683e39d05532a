/** Clients that share their address with one that sends invalid tokens. */

import { expect, test } from "vitest";
import { BOOTSTRAP_TOKEN, LiveGateway } from "../live-gateway.ts";

const INVENTED = `kr_${"a".repeat(12)}_${"a".repeat(43)}`;
const ADDRESS = "2001:db8:0:1::1";

function headersOf(token: string, address = ADDRESS) {
  return { Authorization: `Bearer ${token}`, "CF-Connecting-IP": address };
}

async function statusOf(gateway: LiveGateway, token: string, address?: string): Promise<number> {
  return (await gateway.ask("GET", "/topics", undefined, headersOf(token, address))).status;
}

async function block(gateway: LiveGateway): Promise<void> {
  for (let i = 0; i < 20; i++) expect(await statusOf(gateway, INVENTED)).toBe(401);
  expect(await statusOf(gateway, INVENTED)).toBe(429);
}

test("a valid token passes at a blocked address, and needs an extra call only the first time", async () => {
  const gateway = await LiveGateway.secured();
  const token = await gateway.makeToken("User:alice");
  await block(gateway);
  gateway.requests.length = 0;
  expect([await statusOf(gateway, token), await statusOf(gateway, token)]).toEqual([200, 200]);
  expect(gateway.requests.map(({ kind }) => kind)).toEqual(["authenticate", "read", "read"]);

  await gateway.ask("DELETE", `/access-tokens/${gateway.tokenId}`);
  expect([await statusOf(gateway, token), await statusOf(gateway, token)]).toEqual([401, 429]);
});

test("a blocked address cannot tell the bootstrap token from a wrong guess", async () => {
  const gateway = await LiveGateway.secured();
  await block(gateway);
  for (const token of [BOOTSTRAP_TOKEN, "a-guess"]) {
    const init = { method: "POST", headers: headersOf(token) };
    expect((await gateway.raw("/kafka/v3/clusters", init)).status).toBe(429);
  }
});

test("the addresses of an IPv6 /64 network are blocked together", async () => {
  const gateway = await LiveGateway.secured();
  await block(gateway);
  expect(await statusOf(gateway, INVENTED, "2001:db8:0:1:ffff::")).toBe(429);
  expect(await statusOf(gateway, INVENTED, "2001:db8:0:2::1")).toBe(401);
});
