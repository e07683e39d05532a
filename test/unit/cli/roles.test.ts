/**
 * What the roles of `quorate acl` allow, and what the commands for tokens and the bridge say about
 * permissions.
 */

import { expect, test, vi } from "vitest";
import { allowRoles, listAcls, removeRoles } from "../../../cli/access/acl.ts";
import { createToken } from "../../../cli/access/token.ts";
import { waitForQuorum } from "../../../cli/bridge/bridge-command.ts";
import { unreachable } from "../../../client/http/quorate-error.ts";
import { liveClient } from "../client/live-client.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../gateway/live-gateway.ts";

const properties = { ...WITH_AUTHORIZER, "super.users": "User:admin" };
const REQUESTS: Readonly<Record<string, readonly [string, string, object?]>> = {
  brokers: ["GET", "/brokers"],
  configs: ["GET", "/topics/orders/configs"],
  log: ["GET", "/log"],
  image: ["GET", "/image"],
  raw: ["GET", "/log/raw"],
  create: ["POST", "/topics", { topic_name: "ci-1" }],
  createOther: ["POST", "/topics", { topic_name: "other" }],
  delete: ["DELETE", "/topics/ci-0"],
  deleteOther: ["DELETE", "/topics/orders"],
  token: ["POST", "/access-tokens", {}],
};

test.each([
  [{ readOnly: true }, ["brokers", "configs", "log", "image"]],
  [{ monitor: true }, ["brokers"]],
  [{ createPrefix: ["ci-"] }, ["create"]],
  [{ managePrefix: ["ci-"] }, ["create", "delete"]],
])("the role %j allows exactly %j, and its removal leaves no ACL", async (roles, expected) => {
  const gateway = await LiveGateway.secured(1, { properties });
  const { client } = liveClient(gateway);
  await gateway.join(11);
  for (const name of ["orders", "ci-0"]) await client.topics.create({ topic_name: name });
  const headers = { Authorization: `Bearer ${await gateway.makeToken("User:bob")}` };
  await allowRoles(client, "User:bob", roles);
  const allowed: string[] = [];
  for (const [name, [method, path, body]] of Object.entries(REQUESTS)) {
    if ((await gateway.ask(method, path, body, headers)).status !== 403) allowed.push(name);
  }
  expect(allowed).toEqual(expected);
  await removeRoles(client, "User:bob", roles);
  expect((await listAcls(client)).lines).toEqual(["No ACLs."]);
});

test.each([
  ["bob", { readOnly: true }, "such as User:bob"],
  ["User:bob", {}, "A role is required"],
  ["User:bob", { createPrefix: ["*"] }, "without a wildcard"],
  ["User:bob", { readOnly: true }, "Set authorizer.class.name"],
])(
  "quorate acl allow %s %j without an authorizer fails with: %s",
  async (principal, roles, message) => {
    await expect(
      allowRoles(liveClient(LiveGateway.formatted()).client, principal, roles),
    ).rejects.toThrow(message);
  },
);

test.each([
  [{}, "this token has all permissions"],
  [properties, "No ACL names User:bob"],
])("quorate token create with the properties %j says: %s", async (given, note) => {
  const { client } = liveClient(await LiveGateway.secured(1, { properties: given }));
  expect((await createToken(client, { principal: "User:bob" })).notes?.at(-1)).toContain(note);
});

test("the bridge waits for the cluster and reads its ports", async () => {
  const gateway = new LiveGateway();
  const lines: string[] = [];
  const print = (line: string): void => {
    lines.push(line);
    gateway.cluster.format();
  };
  const { endpoints } = await waitForQuorum(liveClient(gateway).client, print, 0);
  expect(lines).toEqual([
    "Waiting for the cluster: No cluster exists. Create it with: quorate cluster create",
  ]);
  expect(endpoints.map(({ port }) => port)).toEqual([9093, 9094, 9095]);
});

test("the bridge suggests http:// while it waits for an address without TLS", async () => {
  const gateway = LiveGateway.formatted();
  const { client } = liveClient(gateway);
  const cause = new Error("SSL routines:wrong version number");
  const failure = unreachable([{ url: "https://127.0.0.1:8787", cause }], false);
  vi.spyOn(client.quorum, "get").mockRejectedValueOnce(failure);
  const lines: string[] = [];
  await waitForQuorum(client, (line) => lines.push(line), 0);
  expect(lines).toEqual([
    "Waiting for the cluster: Cannot reach https://127.0.0.1:8787: SSL routines:wrong version number",
    "This address does not use TLS. Try http://.",
  ]);
});

test("the bridge fails with advice if its token lacks permissions", async () => {
  const gateway = await LiveGateway.secured(1, { properties });
  const { client } = liveClient(gateway, { token: await gateway.makeToken("User:bob") });
  await expect(waitForQuorum(client, () => undefined)).rejects.toThrow(
    /^Not authorized: .* --principal Broker:bridge/,
  );
});
