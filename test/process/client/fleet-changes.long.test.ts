/**
 * Changes that an operator makes while HTTP brokers are registered, under Miniflare and on
 * machines.
 */

import { expect, onTestFinished, test } from "vitest";
import { QuorateClient, type QuorateError } from "../../../client/quorate-client.ts";
import { SUPPORTED_FEATURES } from "../../../src/state/features/features.ts";
import { ADDRESS_HEADER } from "../../../workers/gateway/auth/access.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { Quorate } from "../../harness/quorate.ts";

const TOO_MANY_FAILURES = 42903;
const properties = { "broker.session.timeout.ms": "600000", [ADDRESS_HEADER]: "X-Client" };

const HOSTS = Object.entries({
  async "under Miniflare"() {
    const deployment = await deploy({ controllerCount: 3, properties });
    onTestFinished(deployment.close);
    return new QuorateClient({ url: deployment.url, token: await deployment.createCluster() });
  },
  async "on machines"() {
    const quorate = await Quorate.start({ properties });
    onTestFinished(() => quorate.close());
    return quorate.client();
  },
});

/** Registers and unfences a broker. Returns the body of its heartbeats. */
async function join({ brokers }: QuorateClient, broker_id: number) {
  const listeners = [{ name: "HTTP", host: "broker", port: 1 }];
  const { value, offset } = await brokers.register({ broker_id, listeners });
  const body = { broker_epoch: value.broker_epoch, current_metadata_offset: offset! };
  expect((await brokers.heartbeat(broker_id, body)).value.is_fenced).toBe(false);
  return body;
}

test.each(HOSTS)(
  "%s, neither a running nor a stopped broker blocks a feature upgrade",
  async (_, start) => {
    const admin = await start();
    await join(admin, 101);
    await admin.brokers.heartbeat(102, { ...(await join(admin, 102)), want_shut_down: true });
    await expect.poll(() => admin.controllers.list().all()).toHaveLength(3);
    const data = SUPPORTED_FEATURES.map((one) => ({
      feature_name: one.name,
      level: one.maxVersion,
    }));
    await admin.features.update({ data });
    const levels = (await admin.features.list().all()).map((one) => one.finalized_level);
    expect(levels).toEqual(data.map(({ level }) => level));
    await join(admin, 102);
  },
);

test.each(HOSTS)(
  "%s, retries with a replaced secret lock out no valid token at their address",
  async (_, start) => {
    const admin = await start();
    const connection = {
      url: await admin.gateway.url(),
      clusterId: await admin.cluster.id(),
      maxTries: 1,
      fetch(url: string, init: RequestInit) {
        const headers = new Headers(init.headers);
        headers.set("X-Client", "192.0.2.1");
        return fetch(url, { ...init, headers });
      },
    };
    const body = await join(admin, 101);
    const heartbeat = ({ access_token: token }: { access_token: string }) =>
      new QuorateClient({ ...connection, token }).brokers.heartbeat(101, body).then(
        () => "accepted",
        (error: QuorateError) => error.errorCode,
      );
    const { value: old } = await admin.accessTokens.create({ principal: "Broker:old" });
    const { value: other } = await admin.accessTokens.create({ principal: "Broker:other" });
    expect([await heartbeat(old), await heartbeat(other)]).toEqual(["accepted", "accepted"]);
    const { value: rotated } = await admin.accessTokens.rotate(old.token_id);
    const retry = () => Promise.all(Array.from({ length: 50 }, () => heartbeat(old)));
    await expect.poll(retry).toContain(TOO_MANY_FAILURES);
    const [refused, ...valid] = await Promise.all([retry(), heartbeat(other), heartbeat(rotated)]);
    expect(refused).not.toContain("accepted");
    expect(valid).toEqual(["accepted", "accepted"]);
  },
);
