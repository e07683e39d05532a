/** The gateway's guess of a registration's defaults, when the call is delayed or repeated. */

import { expect, test, vi } from "vitest";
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

test("a repeated Idempotency-Key gets the directories that the broker has kept", async () => {
  const gateway = LiveGateway.formatted();
  await gateway.ask("POST", "/brokers", { ...broker, log_dirs: [DISK] });
  const send = () => gateway.ask("POST", "/brokers", broker, { "Idempotency-Key": "k" });
  const { body } = await send();
  expect(body.log_dirs).toEqual([DISK]);
  expect((await send()).body).toEqual(body);
});
