import { expect, it } from "vitest";
import { EventLog } from "../../../../src/controller/engine/reporting/event-log.ts";

it("returns the lines once, grouped by kind of event", () => {
  const log = new EventLog();
  log.add("role-changed", { role: "follower" });
  log.add("broker-fenced", { brokerId: 3 });
  log.add("role-changed", { role: "leader" });
  expect(log.take()).toEqual([
    { event: "role-changed", fields: { role: "follower" } },
    { event: "role-changed", fields: { role: "leader" } },
    { event: "broker-fenced", fields: { brokerId: 3 } },
  ]);
  expect(log.take()).toEqual([]);
});

it("replaces the lines above the limit of a kind with their number", () => {
  const log = new EventLog();
  for (let brokerId = 0; brokerId < 130; brokerId++) log.add("broker-fenced", { brokerId });
  log.add("role-changed", { role: "leader" });
  const lines = log.take();
  expect(lines).toHaveLength(102);
  expect(lines[100]).toEqual({ event: "broker-fenced", fields: { omitted: 30 } });
  expect(lines[101]).toEqual({ event: "role-changed", fields: { role: "leader" } });
});
