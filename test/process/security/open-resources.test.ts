/** `quorate acl allow` asks before it closes resources that are open to everyone. */

import { expect, onTestFinished, test } from "vitest";
import { allowRoles } from "../../../cli/access/acl.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { startQuorum } from "../../../host/local/testing.ts";
import { WITH_AUTHORIZER } from "../../unit/gateway/live-gateway.ts";

async function clientWith(allowsEveryone: boolean) {
  const properties = { ...WITH_AUTHORIZER, "allow.everyone.if.no.acl.found": `${allowsEveryone}` };
  const { client, stop } = await startQuorum({ properties });
  onTestFinished(stop);
  return client;
}

test("a role needs a confirmation only for the resources that no ACL covers yet", async () => {
  const client = await clientWith(true);
  await expect(allowRoles(client, "User:bob", { readOnly: true })).rejects.toThrow(
    "would lose access to: the cluster, all topics, all groups. Add --yes",
  );
  expect(await client.acls.search({}).all()).toEqual([]);
  await allowRoles(client, "User:ci", { createPrefix: ["ci-"], yes: true });
  await allowRoles(client, "User:bob", { managePrefix: ["ci-bob-"] });
  await expect(allowRoles(client, "User:bob", { createPrefix: ["c", "ci-"] })).rejects.toThrow(
    "would lose access to: topics that begin with c. Add --yes",
  );
  await allowRoles(client, "User:bob", { readOnly: true, yes: true });
  await allowRoles(client, "User:carol", { readOnly: true, createPrefix: ["c"] });
  expect(await client.acls.search({ principal: "User:carol" }).all()).toHaveLength(10);
});

test("a role needs no confirmation where resources without ACLs are closed anyway", async () => {
  const client = await clientWith(false);
  await allowRoles(client, "User:bob", { monitor: true });
  expect(await client.acls.search({}).all()).toHaveLength(1);
});

test("a caller who may not see the property is asked too", async () => {
  const { url, client, stop } = await startQuorum({
    properties: {
      ...WITH_AUTHORIZER,
      "super.users": "User:admin;User:ANONYMOUS",
      "allow.everyone.if.no.acl.found": "true",
      "quorate.http.authentication.required": "true",
    },
  });
  onTestFinished(stop);
  await client.acls.create({
    resource_type: "CLUSTER",
    resource_name: "kafka-cluster",
    pattern_type: "LITERAL",
    principal: "User:alice",
    host: "*",
    operation: "ALTER",
    permission: "ALLOW",
  });
  const { value } = await client.accessTokens.create({ principal: "User:alice" });
  const alice = new QuorateClient({ url, token: value.access_token });
  await expect(allowRoles(alice, "User:bob", { readOnly: true })).rejects.toThrow(
    "would lose access to: all topics, all groups. Add --yes",
  );
});
