/** A filtered log hides no record that affects its topic or broker. */

import { beforeEach, expect, test } from "vitest";
import { logLines } from "../../../cli/inspection/log.ts";
import type { LogFilter } from "../../../client/quorate-client.ts";
import {
  concernsBroker,
  concernsTopic,
} from "../../../src/controller/requests/reads/queries/log-filter.ts";
import { RestartCluster } from "./restart-cluster.ts";

let live: RestartCluster;
let from: number;

beforeEach(async () => {
  live = await RestartCluster.start();
  from = (await live.client.log.batch()).value.last_offset + 1;
});

async function sentences(filter: LogFilter): Promise<string[]> {
  const found: string[] = [];
  for await (const line of logLines(live.client, { ...filter, from, follow: false }))
    found.push(line.replace(/^\S+ \S+ /, "").replace(", by User:admin", ""));
  return found;
}

function deny(resource_type: string, pattern_type: string, resource_name: string) {
  const rule = { principal: "User:bob", host: "*", operation: "WRITE", permission: "DENY" };
  return live.gateway.ask("POST", "/acls", { ...rule, resource_type, pattern_type, resource_name });
}

test("a topic's log has its literal, prefixed and wildcard ACLs, and their removal", async () => {
  const applying = [
    ["LITERAL", "orders"],
    ["PREFIXED", "ord"],
    ["LITERAL", "*"],
  ] as const;
  const others = [
    ["LITERAL", "ord"],
    ["PREFIXED", "orders-"],
    ["PREFIXED", "*"],
  ] as const;
  for (const [pattern, name] of [...applying, ...others]) await deny("TOPIC", pattern, name);
  await deny("TRANSACTIONAL_ID", "LITERAL", "orders");
  for (const [pattern, name] of [...others, ...applying]) {
    const filter = `resource_type=TOPIC&pattern_type=${pattern}&resource_name=${name}`;
    await live.gateway.ask("DELETE", `/acls?${filter}&operation=ANY&permission=ANY`);
  }
  expect(await sentences({ topic: "orders" })).toEqual(
    ["created", "deleted"].flatMap((verb) =>
      applying.map(
        ([pattern, name]) =>
          `an ACL was ${verb} for User:bob (DENY WRITE on ${pattern} TOPIC ${name} from *)`,
      ),
    ),
  );
});

test("a topic's log has the policies that select it, or did so before the change", async () => {
  const set = (name: string, pattern: string) =>
    live.gateway.ask("PUT", `/policies/${name}`, {
      pattern_type: "PREFIXED",
      pattern,
      action: "warn",
      partitions: { max: 100 },
    });
  await set("moved", "ord");
  await set("moved", "pay");
  await set("moved", "log");
  await set("all", "");
  for (const name of ["moved", "all"]) await live.gateway.ask("DELETE", `/policies/${name}`);
  expect(await sentences({ topic: "orders" })).toEqual([
    "policy moved was set",
    "policy moved was set",
    "policy all was set",
    "policy all was deleted",
  ]);
});

test("a topic's log has the brokers' defaults that it inherits, and no other broker config", async () => {
  const values = { "log.retention.ms": "1", "min.insync.replicas": "3", "num.io.threads": "9" };
  for (const [name, value] of Object.entries(values))
    await live.gateway.ask("PUT", `/broker-configs/${name}`, { value });
  expect(await sentences({ topic: "orders", types: ["CONFIG_RECORD"] })).toEqual([
    "log.retention.ms of all brokers was set to 1",
  ]);
  expect(await sentences({ topic: "nowhere", types: ["CONFIG_RECORD"] })).toEqual([]);
});

test("a broker's log has its own access tokens and its decommission", async () => {
  await live.register(14);
  from = (await live.client.log.batch()).value.last_offset + 1;
  await live.client.accessTokens.create({ principal: "Broker:12" });
  const { token_id } = (await live.client.accessTokens.create({ principal: "Broker:14" })).value;
  await live.client.accessTokens.revoke(token_id);
  await live.gateway.ask("POST", "/operations", { goal: "decommission", broker_ids: [14] });
  expect((await sentences({ broker: 14 })).slice(0, 3)).toEqual([
    `access token ${token_id} of Broker:14 was issued`,
    `access token ${token_id} of Broker:14 was removed`,
    "the decommission of broker 14 began",
  ]);
  expect(await sentences({ broker: 11, types: ["OPERATION_RECORD"] })).toEqual([]);
});

test("a filter keeps an aborted transaction, and the removal of an ACL that is no longer known", () => {
  const recordOf = (type: string) => ({ type, data: {} }) as Parameters<typeof concernsTopic>[0];
  const noState = { before: expect.unreachable, after: expect.unreachable };
  expect([
    concernsTopic(recordOf("REMOVE_ACCESS_CONTROL_ENTRY_RECORD"), "orders", noState),
    concernsTopic(recordOf("ABORT_TRANSACTION_RECORD"), "orders", noState),
    concernsBroker(recordOf("ABORT_TRANSACTION_RECORD"), 11, noState),
  ]).toEqual([true, true, true]);
});

test("all permissions on a topic do not open its log, nor show its ACLs in its watch", async () => {
  const rule = { pattern_type: "LITERAL", principal: "User:bob", host: "*", permission: "ALLOW" };
  for (const [resource_type, resource_name, operation] of [
    ["TOPIC", "orders", "ALL"],
    ["CLUSTER", "kafka-cluster", "DESCRIBE"],
  ])
    await live.gateway.ask("POST", "/acls", { ...rule, resource_type, resource_name, operation });
  live.gateway.token = await live.gateway.makeToken("User:bob");
  expect((await live.gateway.ask("GET", "/log?topic=orders")).status).toBe(403);
  const updates = await live.gateway.ask("GET", "/updates?topics=orders");
  expect([updates.status, JSON.stringify(updates.body).includes("User:bob")]).toEqual([200, false]);
});
