/** The log of a controller, on a model of Cloudflare's limit for each invocation. */

import { registerHooks } from "node:module";
import { expect, onTestFinished, test, vi } from "vitest";
import { observeCaches } from "../../../src/base/cache-memory.ts";
import { logJson } from "../../../src/base/log-json.ts";
import { AuditLog } from "../../../src/controller/engine/reporting/audit-log.ts";
import type { LogFields } from "../../../src/controller/engine/reporting/event-lines.ts";
import { withTime } from "../../../workers/bindings/log.ts";
import { PacedLog } from "../../../workers/controller/platform/paced-log.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import { ANONYMOUS } from "../controller/mixed/stand-ins.ts";
import { registered } from "./clusters/records.ts";

const PLATFORM = new URL("../../sim/http/platform/cloudflare-workers.ts", import.meta.url).href;
const hooks = registerHooks({
  resolve: (name, context, next) => next(name === "cloudflare:workers" ? PLATFORM : name, context),
});
const { ObjectHost } = await import("../../sim/http/platform/object-host.ts");
hooks.deregister();

class Platform {
  readonly kept: LogFields[] = [];
  #bytes = 0;
  #isAlarmSet = false;
  readonly log = new PacedLog(
    (event, fields) => {
      this.#bytes += Buffer.byteLength(JSON.stringify([withTime(logJson({ event, ...fields }))]));
      if (this.#bytes <= 256_000) this.kept.push({ event, ...fields });
    },
    () => {
      this.#isAlarmSet = true;
    },
  );

  /** Returns the number of alarms that have fired. */
  runAlarms(): number {
    let count = 0;
    for (; this.#isAlarmSet; count++) {
      this.#isAlarmSet = false;
      this.#bytes = 0;
      this.log.onAlarm();
    }
    return count;
  }

  audit(resources: readonly string[], outcome = "changed"): void {
    const audit = new AuditLog();
    const request = { principal: "User:a", host: "10.0.0.1", request: "CreateTopics", resources };
    audit.add({ request, outcome, at: { offset: 1, epoch: 1 } });
    for (const fields of audit.take()) this.log.write("audit", fields);
  }

  get resources(): unknown[] {
    return this.kept.flatMap(({ resources = [] }) => resources);
  }

  get notices(): LogFields[] {
    return this.kept.filter(({ event }) => event !== "audit");
  }
}

function topics(count: number, suffix = ""): string[] {
  return Array.from({ length: count }, (_, index) => `Topic:${index}${suffix}`);
}

test("many small requests on one connection are all logged at once, with few alarms", () => {
  const platform = new Platform();
  let alarms = 0;
  for (const topic of topics(3000)) {
    platform.audit([topic]);
    alarms += platform.runAlarms();
  }
  expect(platform.resources).toEqual(topics(3000));
  expect(platform.notices).toEqual([]);
  expect(alarms).toBeLessThan(30);
});

test.each(["x".repeat(240), "語".repeat(40)])(
  "a request with 10,000 long names is logged in full, over several alarms",
  (suffix) => {
    const platform = new Platform();
    platform.audit(topics(10_000, suffix));
    platform.log.write("broker-fenced");
    expect(platform.kept.at(-1)).toEqual({ event: "log-delayed" });
    platform.runAlarms();
    expect(platform.resources).toEqual(topics(10_000, suffix));
    expect(platform.kept.slice(-2)).toEqual([
      { event: "broker-fenced" },
      { event: "log-caught-up" },
    ]);
  },
);

test("a flood of refusals does not displace a change, and the log counts what it has dropped", () => {
  const platform = new Platform();
  for (const topic of topics(20_000)) platform.audit([topic], "denied");
  platform.audit(["Topic:orders"]);
  platform.runAlarms();
  expect(platform.resources.at(-1)).toBe("Topic:orders");
  expect(platform.notices).toEqual([
    { event: "log-delayed" },
    { event: "log-lines-dropped", count: 20_001 - platform.resources.length },
    { event: "log-caught-up" },
  ]);
});

test("a controller's Durable Object keeps the rest of a large request's lines for its alarm", async () => {
  vi.useFakeTimers();
  vi.stubGlobal("scheduler", { wait: (ms: number) => new Promise((end) => setTimeout(end, ms)) });
  const output = vi.spyOn(console, "log").mockReturnValue();
  onTestFinished(() => {
    vi.useRealTimers();
    vi.unstubAllGlobals();
    output.mockRestore();
    // On Cloudflare, the object limits all caches of its isolate, and other tests share this one.
    observeCaches(null);
  });
  const lines = () => output.mock.calls.map(([line]) => JSON.parse(line));
  const properties = {
    "quorate.http.authentication.required": "false",
    "authorizer.class.name": "",
  };
  const object = new ObjectHost(1, {}, { ...registered("a", { size: 1 }), properties }).object();
  const { document } = new Cluster({ seed: 7, controllers: 1 });
  const names = Array.from({ length: 1000 }, (_, index) => String(index).padEnd(220, "x"));
  const entries = names.map((entityName) => ({
    entity: [{ entityType: "user", entityName }],
    ops: [{ key: "producer_byte_rate", value: 1 }],
  }));
  const write = {
    kind: "write",
    sender: ANONYMOUS,
    api: "alterClientQuotas",
    body: { entries },
  } as const;
  for (const request of [{ kind: "format", document } as const, write])
    await Promise.all([object.api(request), vi.advanceTimersByTimeAsync(100)]);
  expect(lines().at(-1).event).toBe("log-delayed");
  await object.alarm();
  expect(lines().at(-1).event).toBe("log-caught-up");
  expect(lines().flatMap(({ resources = [] }) => resources)).toEqual(
    names.map((name) => `ClientQuota:user=${name}`),
  );
});
