/**
 * A repeated creation formats the controllers that are still empty. It must not do so if they could
 * then elect a leader that lacks committed records, or for someone with another bootstrap token.
 */

import { expect, test } from "vitest";
import type { FirstAccessToken } from "../../../../src/controller/call-data/access-tokens.ts";
import { createCluster } from "../../../../workers/gateway/quorum/create-cluster.ts";
import { VirtualTimers } from "../http/virtual-timers.ts";
import { LiveGateway } from "../live-gateway.ts";

const TOKEN = { tokenId: "first-token-", principal: "User:admin", secretHash: "a".repeat(64) };
const OTHER_TOKEN = { ...TOKEN, secretHash: "b".repeat(64) };

/** Three controllers, of which an interrupted creation has formatted these. */
function formatted(...ids: number[]) {
  const gateway = new LiveGateway();
  const { cluster } = gateway;
  const document = { ...cluster.document, accessToken: TOKEN };
  for (const id of ids) cluster.api(id, { kind: "format", document });
  const create = (token: FirstAccessToken = TOKEN, release: string | null = null) =>
    createCluster(gateway, new VirtualTimers(cluster.nowMs, (ms) => cluster.run(ms)), {
      clusterId: null,
      release,
      features: {},
      controllers: document.controllers,
      firstToken: async () => token,
    });
  const formatCount = () => gateway.requests.filter(({ kind }) => kind === "format").length;
  return { gateway, cluster, create, formatCount };
}

test("another bootstrap token neither finishes a creation nor gets the token of a finished one", async () => {
  const { create, formatCount } = formatted(1);
  await expect(create(OTHER_TOKEN)).rejects.toThrow("created with another bootstrap token");
  expect(formatCount()).toBe(0);
  expect((await create()).wasComplete).toBe(false);
  await expect(create(OTHER_TOKEN)).rejects.toThrow("Its first access token cannot be shown again");
  expect((await create()).wasComplete).toBe(true);
});

test("the request for release 4.0 returns the first token of a 4.0 cluster without eligible leader replicas", async () => {
  const { create } = formatted(1, 2, 3);
  expect(await create(TOKEN, "4.0")).toMatchObject({ wasComplete: true, warnings: [] });
});

test("an empty voter is formatted only while the others have a leader", async () => {
  const { cluster, create, formatCount } = formatted(1, 2);
  cluster.leader();
  cluster.route = () => "fail";
  await expect(create()).rejects.toThrow("No active controller. Nothing was changed.");
  expect(formatCount()).toBe(0);
  cluster.route = null;
  cluster.run(5000);
  await create();
  expect(cluster.status(3).document).toEqual(cluster.status(1).document);
});

test("a majority that has lost its storage is not formatted again", async () => {
  const { gateway, cluster, create, formatCount } = formatted(1, 2, 3);
  cluster.leader();
  cluster.run(100);
  const empty = new LiveGateway().cluster;
  gateway.intercept = (call, request, id) => (id === 1 ? call() : empty.api(id, request));
  await expect(create()).rejects.toThrow("Controllers 2, 3 have lost their storage");
  expect(formatCount()).toBe(0);
});

test("a removed voter is not formatted again with its former directory ID", async () => {
  const { gateway, cluster, create, formatCount } = formatted(1, 2);
  cluster.leader();
  cluster.run(100);
  expect((await gateway.ask("DELETE", "/quorum/voters/3")).status).toBe(204);
  await expect(create()).rejects.toThrow("its voters have changed");
  expect(formatCount()).toBe(0);
});

test("a controller refuses a format document that is not meant for it, or locks out the administrator", () => {
  const properties = {
    "quorate.http.authentication.required": "true",
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:other",
  };
  const { cluster } = new LiveGateway(1, { properties });
  const { controllers } = cluster.document;
  const messages = [
    { node: { id: 2, directoryId: controllers[1]!.directoryId } },
    { controllers: controllers.slice(1) },
    { accessToken: TOKEN },
  ].map((changes) =>
    cluster.api(1, { kind: "format", document: { ...cluster.document, ...changes } }),
  );
  expect(messages).toMatchObject([
    { message: "Controller 1 cannot be formatted with the node id 2." },
    { message: "Controller 1 is not among the controllers to format." },
    { message: expect.stringContaining("it must include the administrator User:admin") },
  ]);
  expect(cluster.status(1).document).toBeNull();
});
