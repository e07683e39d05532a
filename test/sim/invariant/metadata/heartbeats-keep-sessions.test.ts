/** A broker whose heartbeats arrive in time must not be fenced. */

import { beforeEach, expect, test } from "vitest";
import { broken, committed, record, view } from "../histories.ts";
import { HeartbeatsKeepSessions } from "./heartbeats-keep-sessions.ts";

let invariant: HeartbeatsKeepSessions;

beforeEach(() => {
  invariant = new HeartbeatsKeepSessions();
  invariant.onReplica(view({ id: 1, role: "leader" }));
});

function heartbeat(clockMs: number): void {
  const controller = { controllerId: 1, instance: 1 };
  invariant.onHeartbeat({ brokerId: 101, brokerEpoch: 7n, ...controller, clockMs });
}

function fence(timestampMs: number): void {
  const data = { brokerId: 101, brokerEpoch: 7n, fenced: 1 };
  invariant.onCommitted(committed([record("brokerRegistrationChange", data)], { timestampMs }));
}

test("a broker may be fenced a whole session after its last heartbeat", () => {
  for (const atMs of [0, 2000, 4000]) heartbeat(atMs);
  fence(13_000);
});

test("a heartbeat after the end of the session does not count", () => {
  for (const atMs of [0, 2000, 11_000]) heartbeat(atMs);
  fence(11_500);
});

test("a session is measured by the clock of the leader, not by the time of the quorum", () => {
  invariant = new HeartbeatsKeepSessions();
  invariant.onReplica(view({ id: 1, role: "leader", quorumOffsetMs: -8000 }));
  for (const atMs of [0, 2000, 4000]) heartbeat(atMs);
  fence(5000);
});

test("a controlled shutdown ends the session at once", () => {
  for (const atMs of [0, 2000, 4000]) heartbeat(atMs);
  invariant.onControlledShutdown(101);
  fence(5000);
});

test("a fencing within a session after a heartbeat is reported", () => {
  for (const atMs of [0, 2000, 4000]) heartbeat(atMs);
  expect(broken(() => fence(12_999))).toEqual([
    "heartbeats-keep-sessions",
    "1/1 fences broker 101 at offset 0, 8999 ms after a heartbeat",
  ]);
});

test("only the incarnation whose process has ended may be fenced early", () => {
  for (const atMs of [0, 2000, 4000]) heartbeat(atMs);
  invariant.onBrokerEnded(101, 6n);
  expect(() => fence(5000)).toThrow("1000 ms after a heartbeat");
  invariant.onBrokerEnded(101, 7n);
  fence(5000);
});
