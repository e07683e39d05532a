/** No property, ACL or revocation locks the administrator out. */

import { expect, test } from "vitest";
import { start } from "../../../host/local/start.ts";
import { keptInFolder } from "../../../host/storage/data/start-properties.ts";
import { AclOperation, Permission, ResourceType } from "../../../src/protocol/acl-vocabulary.ts";
import { startArguments } from "../../support/command.ts";
import { liveClient } from "../../unit/client/live-client.ts";
import {
  ADMIN,
  guardedCluster,
  HttpClient,
  hashOf,
  verdict,
} from "../../unit/controller/gateway-calls/http-client.ts";
import { BOOTSTRAP_TOKEN, LiveGateway, WITH_AUTHORIZER } from "../../unit/gateway/live-gateway.ts";
import { acl } from "../../unit/state/acls/acls.ts";

const REQUIRED = { "quorate.http.authentication.required": "true" };
const PROBLEM =
  'Invalid super.users=User:ANONYMOUS: it must include the administrator User:admin. Separate principals with ";", and quote them in a shell.';

test("no cluster is created whose administrator is not a super user", async () => {
  const gateway = new LiveGateway(1, {
    properties: { ...REQUIRED, ...WITH_AUTHORIZER },
    bootstrapToken: BOOTSTRAP_TOKEN,
  });
  const { cluster } = liveClient(gateway, { token: BOOTSTRAP_TOKEN }).client;
  await expect(cluster.create({ first_port: 9093 })).rejects.toThrow(PROBLEM);
  expect(gateway.ids().map((id) => gateway.cluster.status(id).document)).toEqual([
    null,
    null,
    null,
  ]);
});

test("a controller that restarts with other super users logs that, and only the administrator's tokens keep their permissions", () => {
  const cluster = guardedCluster();
  const onCluster = {
    resourceType: ResourceType.CLUSTER,
    resourceName: "kafka-cluster",
    operation: AclOperation.ALL,
  };
  new HttpClient(cluster).allow(
    acl({ ...onCluster, principal: "User:*", permissionType: Permission.DENY }),
  );
  cluster.kill(1);
  cluster.start(1, WITH_AUTHORIZER);
  const admin = new HttpClient(cluster);
  const clients = [admin, admin.newClient("User:bob")];
  expect(clients.map((client) => verdict(client.read({ what: "cluster" })))).toEqual([
    "result",
    "CLUSTER_AUTHORIZATION_FAILED",
  ]);
  expect(cluster.logged.filter(({ event }) => event === "configuration-rejected")).toMatchObject([
    { fields: { reason: PROBLEM } },
  ]);
});

test("the administrator's token can be revoked only when another one of it never expires", () => {
  const admin = new HttpClient(guardedCluster({ workBudget: 5 }));
  const other = admin.addAdministratorToken("an-hour-long", 3_600_000);
  const revokeAfter = (tokenId: string, principal: string, lifetimeMs: number | null): string => {
    admin.change({
      what: "create",
      tokenId,
      principal,
      lifetimeMs,
      secretHash: hashOf("s"),
      description: "",
    });
    return verdict(other.change({ what: "revoke", tokenId: ADMIN.tokenId }));
  };
  expect(revokeAfter("of-another--", "User:bob", null)).toBe("POLICY_VIOLATION");
  expect(revokeAfter("expiring----", "User:admin", 60_000)).toBe("POLICY_VIOLATION");
  expect(revokeAfter("permanent---", "User:admin", null)).toBe("token-changed");
});

test("a rotation is refused if a lost response could lock the administrator out", () => {
  const cluster = guardedCluster();
  const admin = new HttpClient(cluster);
  const rotate = (client: HttpClient, secret: string): string =>
    verdict(
      client.change({
        what: "rotate",
        tokenId: ADMIN.tokenId,
        secretHash: hashOf(secret),
        overlapMs: 60_000,
      }),
    );
  const brief = { tokenId: "expiring----", secret: "brief" };
  admin.change({
    what: "create",
    tokenId: brief.tokenId,
    principal: "User:admin",
    lifetimeMs: 60_000,
    secretHash: hashOf(brief.secret),
    description: "",
  });
  const expiring = new HttpClient(cluster, brief);
  expect([rotate(admin, "a"), rotate(expiring, "b")]).toEqual([
    "POLICY_VIOLATION",
    "POLICY_VIOLATION",
  ]);
  // Nobody may have this second token any more, as after a recovery.
  admin.addAdministratorToken();
  expect(rotate(admin, "c")).toBe("POLICY_VIOLATION");
  const spare = new HttpClient(cluster, { tokenId: "spare-token-", secret: "spare" });
  expect(rotate(spare, "d")).toBe("token-changed");
  // The gateway retries a rotation after a leader change, even if it has been applied.
  expect(rotate(admin, "d")).toBe("token-changed");
});

test("quorate start refuses wrong super users, and authentication for a cluster without a token", async () => {
  const options = { ...(await startArguments()), processes: false };
  const startWith = (properties: Record<string, string>) =>
    start({ ...options, properties }, () => undefined);
  await expect(startWith({ ...REQUIRED, ...WITH_AUTHORIZER })).rejects.toThrow(PROBLEM);
  await (await startWith({})).close();
  const failure = await startWith(REQUIRED).then(
    ({ failed, close }) => failed.finally(close),
    String,
  );
  expect(failure).toContain("run: quorate token create --principal User:admin");
});

test("quorate start refuses to lock out local brokers, and drops no protection by omission or by a typo", async () => {
  const options = { ...(await startArguments()), processes: false };
  const startWith = async (properties: Record<string, string>, restrictAnonymous = false) =>
    (await start({ ...options, properties, restrictAnonymous }, () => undefined)).close();
  const strict = { ...REQUIRED, ...WITH_AUTHORIZER, "super.users": "User:admin" };
  await expect(startWith(strict)).rejects.toThrow("'super.users=User:admin;User:ANONYMOUS'");
  await expect(startWith({ "quorate.http.authentication.require": "true" })).rejects.toThrow(
    "Unknown property",
  );
  await startWith(strict, true);
  await startWith({});
  expect(keptInFolder(options.data)).toEqual(strict);
  await startWith({ "quorate.http.authentication.required": "false", "authorizer.class.name": "" });
  await startWith({});
  expect(keptInFolder(options.data)).toEqual({ "authorizer.class.name": "" });
});
