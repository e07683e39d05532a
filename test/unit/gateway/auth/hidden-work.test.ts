/**
 * The work for a request, which a client can observe as its duration, depends only on what the
 * client may do.
 */

import { expect, test, vi } from "vitest";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

const gateway = await LiveGateway.secured(11, {
  properties: { ...WITH_AUTHORIZER, "super.users": "User:admin" },
});
await gateway.join(11);
for (const topic_name of ["hidden-a", "hidden-b", "own-a", "own-secret"]) {
  await gateway.ask("POST", "/topics", { topic_name });
}

async function headersOf(principal: string) {
  return { Authorization: `Bearer ${await gateway.makeToken(principal)}` };
}

async function addAcl(principal: string, permission: string, resource_name: string) {
  const pattern = { resource_type: "TOPIC", pattern_type: "PREFIXED", resource_name };
  const { status } = await gateway.ask("POST", "/acls", {
    ...pattern,
    principal,
    host: "*",
    operation: "ALL",
    permission,
  });
  expect(status).toBe(201);
}

/** The units of work that the active controller spends on a list without items. */
async function workOf(path: string, headers: Record<string, string>): Promise<number> {
  const spend = vi.spyOn(gateway.cluster.parts(gateway.cluster.leader()).budget, "spend");
  expect((await gateway.ask("GET", path, undefined, headers)).body.data).toEqual([]);
  const units = spend.mock.calls.reduce((sum, [spent]) => sum + spent, 0);
  spend.mockRestore();
  return units;
}

test("a search by prefix costs the same with and without hidden topics", async () => {
  await addAcl("User:alice", "ALLOW", "own-");
  await addAcl("User:alice", "DENY", "own-s");
  const alice = await headersOf("User:alice");
  await workOf("/topics?prefix=first", alice);
  const absent = await workOf("/topics?prefix=absent", alice);
  expect(await workOf("/topics?prefix=hidden", alice)).toBe(absent);
  expect(await workOf("/topics?prefix=own-se", alice)).toBe(absent);
});

test("without permissions, the partitions of an existing broker cost as much as those of an unknown one", async () => {
  const bob = await headersOf("User:bob");
  await workOf("/brokers/13/partitions", bob);
  expect(await workOf("/brokers/11/partitions", bob)).toBe(
    await workOf("/brokers/12/partitions", bob),
  );
});

test("a list of topics follows each change of the ACLs", async () => {
  const carol = await headersOf("User:carol");
  const names = async () => {
    const { body } = await gateway.ask("GET", "/topics", undefined, carol);
    return body.data.map(({ topic_name }: { topic_name: string }) => topic_name);
  };
  expect(await names()).toEqual([]);
  await addAcl("User:carol", "ALLOW", "own-");
  await addAcl("User:carol", "DENY", "own-s");
  expect(await names()).toEqual(["own-a"]);
  await gateway.ask(
    "DELETE",
    "/acls?resource_type=TOPIC&pattern_type=ANY&operation=ANY&permission=DENY&principal=User:carol",
  );
  expect(await names()).toEqual(["own-a", "own-secret"]);
});

test("a password is hashed only for a principal that may set it", async () => {
  const deriveBits = vi.spyOn(crypto.subtle, "deriveBits");
  const set = async (headers = {}) => {
    const { status } = await gateway.ask(
      "PUT",
      "/scram-users/x/SCRAM-SHA-512",
      { password: "p" },
      headers,
    );
    return [status, deriveBits.mock.calls.length];
  };
  expect(await set({ ...(await headersOf("User:bob")), "Idempotency-Key": "a" })).toEqual([403, 0]);
  expect(await set()).toEqual([204, 1]);
  deriveBits.mockRestore();
});
