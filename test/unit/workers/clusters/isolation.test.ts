/** The clusters of one deployment share no secret, no Durable Object and no cache. */

import { expect, test } from "vitest";
import { clusterEnv } from "../../../../workers/bindings/cluster-env.ts";
import { accessOf } from "../../../../workers/gateway/auth/access.ts";
import { firstTokenSecret } from "../../../../workers/gateway/auth/bootstrap.ts";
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
