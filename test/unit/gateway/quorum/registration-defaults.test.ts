/** The defaults of a registration, when the request is delayed or repeated. */

import { expect, onTestFinished, test, vi } from "vitest";
import type { Env } from "../../../../workers/bindings/env.ts";
import { createFetchHandler } from "../../../../workers/gateway/entry/serve.ts";
import { muteLog } from "../../workers/object-state.ts";
import { LiveGateway } from "../live-gateway.ts";

const broker = { broker_id: 11, listeners: [{ name: "HTTP", host: "127.0.0.1", port: 9101 }] };
const DISK = "fJ5meXQlQN6US-B_wfkK5w";
const SUCCESSOR = "gJ5meXQlQN6US-B_wfkK5w";

test("a registration whose call is delayed does not go on to evict the next process", async () => {
  const gateway = LiveGateway.formatted();
  await gateway.get("/brokers");
  const { cluster } = gateway;
  // The call vanishes, and the next process registers through another gateway before its retry.
  vi.spyOn(gateway, "call").mockImplementationOnce((id, request) => {
    const { idempotency: _, ...write } = request as { idempotency: unknown; body: object };
    cluster.api(id, { ...write, body: { ...write.body, incarnationId: SUCCESSOR } } as never);
    return new Promise(() => {});
  });
  expect((await gateway.ask("POST", "/brokers", broker)).body.error_code).toBe(40904);
  expect((await gateway.get("/brokers/11")).body.incarnation_id).toBe(SUCCESSOR);
});

test("a live broker with a new disk registers at its second try if every call is slow", async () => {
  const gateway = LiveGateway.formatted();
  await gateway.ask("POST", "/brokers", broker);
  const { cluster, requests } = gateway;
  const { idempotency: _, ...write } = requests.at(-1) as { idempotency: unknown; body: object };
  const body = { ...write.body, incarnationId: SUCCESSOR };
  cluster.api(cluster.leader(), { ...write, body, sameLogDirsOffset: 1000 } as never);
  const register = async () => {
    vi.spyOn(gateway, "call").mockReturnValueOnce(new Promise(() => {}));
    return (await gateway.ask("POST", "/brokers", { ...broker, log_dirs: [DISK] })).status;
  };
  expect([await register(), await register()]).toEqual([409, 201]);
});

test("an Idempotency-Key does not keep a gateway with an old offset from replacing a registration", async () => {
  const gateway = LiveGateway.formatted();
  await gateway.ask("POST", "/brokers", broker);
  const { cluster, requests } = gateway;
  const { idempotency: _, ...write } = requests.at(-1) as { idempotency: unknown; body: object };
  const body = { ...write.body, incarnationId: SUCCESSOR };
  cluster.api(cluster.leader(), { ...write, body, sameLogDirsOffset: 1000 } as never);
  const { status } = await gateway.ask("POST", "/brokers", broker, { "Idempotency-Key": "k" });
  expect(status).toBe(201);
});

test("a repeated Idempotency-Key gets the directories that the broker has kept", async () => {
  const gateway = LiveGateway.formatted();
  await gateway.ask("POST", "/brokers", { ...broker, log_dirs: [DISK] });
  const send = () => gateway.ask("POST", "/brokers", broker, { "Idempotency-Key": "k" });
  const { body } = await send();
  expect(body.log_dirs).toEqual([DISK]);
  expect((await send()).body).toEqual(body);
});

test.each([{}, { log_dirs: [DISK] }])(
  "a repeated Idempotency-Key gets its first response after a successor has changed the disk: %o",
  async (predecessor) => {
    const gateway = LiveGateway.formatted();
    await gateway.ask("POST", "/brokers", { ...broker, ...predecessor });
    const send = () => gateway.ask("POST", "/brokers", broker, { "Idempotency-Key": "k" });
    const { body } = await send();
    await gateway.ask("POST", "/brokers", { ...broker, log_dirs: [SUCCESSOR] });
    gateway.kill(gateway.cluster.leader());
    expect((await send()).body).toEqual(body);
    expect((await gateway.get("/brokers/11")).body.log_dirs).toEqual([SUCCESSOR]);
  },
);

test.each([
  { waitMs: 1000, status: 201, rack: "waiting" },
  { waitMs: 1001, status: 409, rack: "successor" },
])(
  "a registration that waits $waitMs ms for the gateway's controller gets $status",
  async ({ waitMs, status, rack }) => {
    muteLog();
    const other = LiveGateway.formatted();
    const now = vi.spyOn(Date, "now").mockReturnValue(other.cluster.nowMs);
    onTestFinished(() => now.mockRestore());
    const running = Promise.withResolvers<boolean>();
    const serve = createFetchHandler(() => null, {
      hasRegistry: false,
      waitUntil: () => {},
      transportOf: () => other,
      isRunning: () => running.promise,
    });
    const request = new Request(`http://localhost${other.clusterPath}/brokers`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ ...broker, rack: "waiting" }),
    });
    const env = { CONTROLLER_PROPERTIES: { "quorate.http.authentication.required": "false" } };
    const response = serve(request, env as unknown as Env, {} as ExecutionContext);
    await other.ask("POST", "/brokers", { ...broker, rack: "successor" });
    now.mockReturnValue(Date.now() + waitMs);
    running.resolve(true);
    expect((await response).status).toBe(status);
    expect((await other.get("/brokers/11")).body.rack).toBe(rack);
  },
);
