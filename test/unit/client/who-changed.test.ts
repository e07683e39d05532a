/** `quorate log` says who made each change, and whose tokens and ACLs it concerns. */

import { expect, test } from "vitest";
import { allowRoles, removeAllGrants } from "../../../cli/access/acl.ts";
import { firstOffsetFrom } from "../../../cli/command/moment.ts";
import { logLines } from "../../../cli/inspection/log.ts";
import { creation } from "../controller/kafka/requests.ts";
import { incident } from "../gateway/history/incident.ts";
import { liveClient } from "./live-client.ts";
import { RestartCluster } from "./restart-cluster.ts";

/** A cluster, and a function that returns the sentences about its later changes. */
async function watched() {
  const { gateway, client } = await incident();
  const from = await firstOffsetFrom(client, {});
  async function sentences(principal?: string): Promise<string[]> {
    const found: string[] = [];
    for await (const line of logLines(client, { from, principal, follow: false }))
      found.push(line.replace(/^\S+ \S+ /, ""));
    return found;
  }
  return { gateway, client, sentences };
}

test("a line about a token has its ID, its owner and who changed it, and --principal selects by the last", async () => {
  const { gateway, client, sentences } = await watched();
  const request = { principal: "User:carol", description: "laptop" };
  const { token_id: id } = (await client.accessTokens.create(request)).value;
  const { access_token: token } = (await client.accessTokens.rotate(id, {})).value;
  await liveClient(gateway, { token }).client.accessTokens.revoke(id);
  const removal = `access token ${id} of User:carol was removed, by User:carol`;
  expect(await sentences()).toEqual([
    `access token ${id} of User:carol was issued (laptop), by User:admin`,
    `access token ${id} of User:carol was rotated (laptop), by User:admin`,
    removal,
  ]);
  expect(await sentences("User:carol")).toEqual([removal]);
});

test("a token that is revoked for the use of its old secret says so", async () => {
  const { gateway, client, sentences } = await watched();
  const { value } = await client.accessTokens.create({ principal: "User:carol" });
  await client.accessTokens.rotate(value.token_id, {});
  gateway.cluster.run(11_000);
  const stale = liveClient(gateway, { token: value.access_token }).client;
  await expect(stale.caller()).rejects.toThrow("A rotation has replaced this secret");
  gateway.cluster.run(1000);
  expect((await sentences()).at(-1)).toBe(
    `access token ${value.token_id} of User:carol was removed, because a client used its old secret`,
  );
});

test("a line about ACLs names all their principals, and removing all grants keeps a denial", async () => {
  const { client, sentences } = await watched();
  const acl = {
    resource_type: "TOPIC",
    pattern_type: "LITERAL",
    host: "*",
    operation: "READ",
    permission: "DENY",
  } as const;
  await allowRoles(client, "User:carol", { readOnly: true });
  await client.acls.createMany([
    ...[..."abcdefghi"].map((resource_name) => ({ ...acl, resource_name, principal: "User:bob" })),
    { ...acl, resource_name: "z", principal: "User:carol" },
  ]);
  await removeAllGrants(client, "User:carol");
  await client.acls.delete({ ...acl, principal: "User:carol" });
  const denials = [..."abcdefgh"].map(
    (name) => `User:bob: DENY READ on LITERAL TOPIC ${name} from *`,
  );
  expect(await sentences()).toEqual([
    "7 ACLs were created for User:carol (ALLOW READ, DESCRIBE, DESCRIBE_CONFIGS on LITERAL CLUSTER kafka-cluster from *; ALLOW DESCRIBE, DESCRIBE_CONFIGS on LITERAL TOPIC * from *; ALLOW DESCRIBE, DESCRIBE_CONFIGS on LITERAL GROUP * from *), by User:admin",
    `10 ACLs were created for User:bob, User:carol (${denials.join("; ")}; 2 more), by User:admin`,
    expect.stringMatching(/^7 ACLs were deleted for User:carol \(ALLOW .*\), by User:admin$/),
    "an ACL was deleted for User:carol (DENY READ on LITERAL TOPIC z from *), by User:admin",
  ]);
});

test("every batch of a change that takes several names its principal", async () => {
  const { client } = await watched();
  const replicas_assignments = Object.fromEntries(
    Array.from({ length: 5000 }, (_, i) => [i, [102]]),
  );
  for (const topic_name of ["large", "larger"])
    await client.topics.create({ topic_name, replicas_assignments });
  const from = await firstOffsetFrom(client, {});
  await client.brokers.unregister(102);
  const batches = new Map<number, string | undefined>();
  for await (const line of logLines(client, { from, follow: false, records: true, json: true })) {
    const { batch_base_offset: offset, cause } = JSON.parse(line);
    batches.set(offset, cause?.principal);
  }
  expect(batches.size).toBe(2);
  expect(new Set(batches.values())).toEqual(new Set(["User:admin"]));
});

test("the log explains once why the changes of an anonymous client have no author", async () => {
  const cluster = await RestartCluster.start({ controllers: [1] });
  await cluster.command("log");
  expect(cluster.notes).toEqual([]);
  const stream = cluster.gateway.cluster.connect(1);
  stream.call("createTopics", creation("a"));
  stream.call("deleteTopics", { topics: [{ name: "a" }], timeoutMs: 5000 });
  await cluster.command("log");
  expect(cluster.notes).toEqual([
    expect.stringMatching(/^Some changes have no author\. .*ANONYMOUS/),
  ]);
});
