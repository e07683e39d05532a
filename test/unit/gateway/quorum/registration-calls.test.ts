/** A registration without `log_dirs` or `observed_offset` normally needs one call to the leader. */

import { beforeEach, expect, test } from "vitest";
import { LiveGateway } from "../live-gateway.ts";

const listeners = [{ name: "HTTP", host: "127.0.0.1", port: 9101 }];
const DISK = "fJ5meXQlQN6US-B_wfkK5w";
const NEW_DISK = "gJ5meXQlQN6US-B_wfkK5w";
const incarnation_id = "7c9e6679-7425-40de-944b-e07fc1f90ae7";

let gateway: LiveGateway;
beforeEach(async () => {
  gateway = LiveGateway.formatted();
  await gateway.get("/brokers");
});

/** Returns the response, and the kinds of the calls that it took. */
async function register(more = {}) {
  const first = gateway.requests.length;
  const { body } = await gateway.ask("POST", "/brokers", { broker_id: 11, listeners, ...more });
  return { ...body, calls: gateway.requests.slice(first).map(({ kind }) => kind) };
}
const registered = async () => (await gateway.get("/brokers/11")).body;

test.each([{}, { log_dirs: [DISK] }])(
  "a new broker and its next process each register in one call: %o",
  async (fields) => {
    const first = await register(fields);
    const next = await register(fields);
    expect([first.calls, next.calls]).toEqual([["write"], ["write"]]);
    expect(next.log_dirs).toEqual(first.log_dirs);
    expect(next.broker_epoch).toBeGreaterThan(first.broker_epoch);
  },
);

test.each([{}, { incarnation_id }])(
  "a broker that leaves out log_dirs keeps the directory that it has: %o",
  async (fields) => {
    await register({ ...fields, log_dirs: [DISK] });
    expect(await register(fields)).toMatchObject({
      log_dirs: [DISK],
      calls: ["write"],
    });
    expect((await registered()).log_dirs).toEqual([DISK]);
  },
);

test("a broker with a new disk replaces its previous registration", async () => {
  await register({ log_dirs: [DISK] });
  const { broker_epoch, calls } = await register({ log_dirs: [NEW_DISK] });
  expect(calls).toEqual(["write"]);
  expect(await registered()).toMatchObject({ broker_epoch, log_dirs: [NEW_DISK] });
});

test("a call that arrives after the next process has registered does not evict it", async () => {
  await register();
  let late: unknown;
  gateway.intercept = () => {
    late = gateway.requests.at(-1);
    gateway.intercept = null;
    return { kind: "refused", error: "INVALID_REQUEST", message: "The process has crashed." };
  };
  await register();
  const { broker_epoch } = await register();
  const { cluster } = gateway;
  expect(cluster.api(cluster.leader(), late as never)).toMatchObject({
    error: "DUPLICATE_BROKER_REGISTRATION",
  });
  expect((await registered()).broker_epoch).toBe(broker_epoch);
});

test("a registration that another gateway has made since this one's last reply is replaced too", async () => {
  const first = await register();
  const { cluster, requests } = gateway;
  const { idempotency: _, ...write } = requests.at(-1) as { idempotency: unknown; body: object };
  const body = { ...write.body, incarnationId: NEW_DISK };
  cluster.api(cluster.leader(), {
    ...write,
    body,
    sameLogDirsOffset: first.broker_epoch + 9,
  } as never);
  const { broker_epoch, calls } = await register();
  expect(calls).toEqual(["write", "authenticate", "write"]);
  expect((await registered()).broker_epoch).toBe(broker_epoch);
});

test("the next process registers in one call at a metadata.version without directories", async () => {
  gateway = LiveGateway.formatted(11, { metadataVersion: 14 });
  const first = await register();
  const next = await register();
  expect([next.calls, next.log_dirs]).toEqual([["write"], first.log_dirs]);
  expect((await registered()).broker_epoch).toBe(next.broker_epoch);
});

test("a controller that ignores keepsLogDirs does not change the broker's directories", async () => {
  await register({ log_dirs: [DISK] });
  gateway.intercept = (_, request, id) =>
    gateway.cluster.api(id, { ...request, keepsLogDirs: undefined } as never);
  expect((await register()).error_code).toBe(40904);
  expect((await registered()).log_dirs).toEqual([DISK]);
});
