/** The clusters of one deployment share no secret, no Durable Object and no cache. */

import { expect, test } from "vitest";
import { listOf } from "../../../../workers/bindings/added-controllers.ts";
import { clusterEnv } from "../../../../workers/bindings/cluster-env.ts";
import { controllerProperties } from "../../../../workers/bindings/cluster-properties.ts";
import { deployedIds, localController } from "../../../../workers/bindings/controller-stub.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { hostFaultsOf } from "../../../../workers/bindings/host-faults.ts";
import { learnVoters } from "../../../../workers/bindings/voter-view.ts";
import { accessOf } from "../../../../workers/gateway/auth/access.ts";
import { firstTokenSecret } from "../../../../workers/gateway/auth/bootstrap.ts";
import { controllerHostOf } from "../../../../workers/gateway/transport/controller-host.ts";
import { registered } from "./records.ts";

/** The third cluster has taken over the name of the first after a purge. */
const RECORDS = [registered("a"), registered("b"), { ...registered("a"), key: "later" }];

test("the first access token depends on both the cluster and the bootstrap token", () => {
  const secrets = ["x", "y"].flatMap((letter) => {
    const deployment = { BOOTSTRAP_TOKEN: letter.repeat(32) };
    return RECORDS.map((record) => firstTokenSecret(accessOf(clusterEnv(deployment, record))));
  });
  expect(new Set(secrets).size).toBe(6);
});

const SECRET_KEY = "delegation.token.secret.key";

test.each([
  { DELEGATION_TOKEN_SECRET_KEY: "secret" },
  { CONTROLLER_PROPERTIES: { [SECRET_KEY]: "secret" } },
])("only the default cluster gets the delegation token secret of %j", (deployment) => {
  const secretOf = (name: string) =>
    controllerProperties(clusterEnv(deployment, registered(name)))[SECRET_KEY];
  expect(["default", "a", "default2"].map(secretOf)).toEqual(["secret", "", ""]);
});

test("a delegation token secret that is not text turns the tokens off, and stops nothing", () => {
  const deployment = {
    DELEGATION_TOKEN_SECRET_KEY: {} as never,
    CONTROLLER_PROPERTIES: { [SECRET_KEY]: "older" },
  };
  expect(controllerProperties(clusterEnv(deployment, registered("default")))[SECRET_KEY]).toBe("");
});

test("an empty delegation token secret turns the tokens off, even if a property still has one", () => {
  const deployment = {
    DELEGATION_TOKEN_SECRET_KEY: "",
    CONTROLLER_PROPERTIES: { [SECRET_KEY]: "older" },
  };
  expect(controllerProperties(clusterEnv(deployment, registered("default")))[SECRET_KEY]).toBe("");
});

test("a cluster's properties override those of the deployment, and reach no other cluster", () => {
  const shared = { "super.users": "User:owner", "num.partitions": "2" };
  const deployment = { CONTROLLER_PROPERTIES: { ...shared } };
  const properties = { "super.users": "User:tenant" };
  const own = clusterEnv(deployment, { ...registered("a"), properties });
  expect(controllerProperties(own)).toMatchObject({ ...shared, ...properties });
  expect(controllerProperties(clusterEnv(deployment, registered("b")))).toMatchObject(shared);
});

test("a cluster does not run on its own properties alone if those of the deployment are invalid", () => {
  const CONTROLLER_PROPERTIES = { "delete.topic.enable": "false", "num.partitions": "0" };
  const record = { ...registered("a"), properties: { "num.partitions": "2" } };
  expect(() => controllerProperties(clusterEnv({ CONTROLLER_PROPERTIES }, record))).toThrow(
    "Invalid CONTROLLER_PROPERTIES: num.partitions: expected an integer of at least 1.",
  );
});

/** In these bindings, the stub of a Durable Object is just its name. */
const NAMING = { CONTROLLER: { getByName: (name: string) => name } } as unknown as Env;

test("each cluster has its own Durable Objects and its own folder for backups", () => {
  const places = RECORDS.map((record) => {
    const env = clusterEnv(NAMING, record);
    return [localController(env, 1), listOf(env), controllerHostOf(env)?.backupFolder];
  });
  expect(places).toEqual([
    ["key_a/controller-1", "key_a/added-controllers", "a@key_a"],
    ["key_b/controller-1", "key_b/added-controllers", "b@key_b"],
    ["later/controller-1", "later/added-controllers", "a@later"],
  ]);
});

test("a name without a cluster reaches no Durable Object", () => {
  expect(() => localController(clusterEnv(NAMING, null), 1)).toThrow("no cluster");
});

test("the deletion of a controller that the registry does not know reaches no Durable Object", async () => {
  const record = registered("a");
  const REGISTRY = { getByName: () => ({ find: async () => record }) };
  const host = controllerHostOf(clusterEnv({ REGISTRY } as unknown as Env, record));
  expect(await host?.delete(9, undefined)).toEqual({ kind: "deleted", hadStorage: false });
});

test.each([
  ["key_a", ["key_a/controller-9"]],
  ["later", []],
])(
  "if the gateway has missed that the cluster with the key %s has added a controller, it erases %j",
  async (key, expected) => {
    const record = registered("a");
    const registry = {
      find: async () => ({ ...record, key, addedIds: [9] }),
      change: async () => record,
    };
    const erased: string[] = [];
    const controller = (name: string) => ({
      lifecycle: async () => ({ kind: "deleted", hadStorage: erased.push(name) > 0 }),
    });
    const env = { CONTROLLER: { getByName: controller }, REGISTRY: { getByName: () => registry } };
    await controllerHostOf(clusterEnv(env as unknown as Env, record))?.delete(9, undefined);
    expect(erased).toEqual(expected);
  },
);

test("the voters of one cluster are not taken for those of another", () => {
  const envs = RECORDS.map((record) => clusterEnv(NAMING, record));
  const endpoints = [{ id: 7, host: "localhost", port: 9093 }];
  learnVoters({ endpoints, logEnd: { epoch: 1, endOffset: 5 } }, envs[0]!);
  expect(envs.map((env) => deployedIds(env).join())).toEqual(["7", "1,2,3", "1,2,3"]);
});

test("the voters of a lagging controller do not replace newer ones", () => {
  const env = clusterEnv(NAMING, registered("lagging"));
  const idsAfter = (id: number, epoch: number, endOffset: number) => {
    learnVoters({ endpoints: [{ id, host: "h", port: 9093 }], logEnd: { epoch, endOffset } }, env);
    return deployedIds(env).join();
  };
  expect([idsAfter(4, 2, 5), idsAfter(5, 1, 9), idsAfter(6, 2, 4), idsAfter(7, 2, 6)]).toEqual([
    "4",
    "4",
    "4",
    "7",
  ]);
});

test("damage at one controller causes no repair at another, in any cluster", () => {
  const damage = { part: "snapshot", detail: "a flipped bit" } as const;
  hostFaultsOf(1, "key_a").onDamage(damage);
  const all = [hostFaultsOf(1, "key_b"), hostFaultsOf(2, "key_a"), hostFaultsOf(1, "key_a")];
  expect(all.map((faults) => faults.takeDamage())).toEqual([undefined, undefined, damage]);
});
