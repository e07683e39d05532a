/** The hold, with HTTP brokers whose heartbeats are in step or too rare for the session. */

import { expect, test } from "vitest";
import { HttpBrokers, type Pace } from "./http-brokers.ts";

function fleet(sessionMs: number, pace: Pace): HttpBrokers {
  const properties = {
    "broker.session.timeout.ms": String(sessionMs),
    "quorate.broker.silence.hold.ms": "900000",
  };
  return new HttpBrokers(properties, pace);
}

/** Broker 101 crashes right after a heartbeat. */
function crash(brokers: HttpBrokers): void {
  brokers.silence(101);
  brokers.sendHeartbeat(101);
}

test.each([
  [3000, 2000],
  [9000, 5000],
])(
  "with a session of %i ms and brokers that wait %i ms for updates, a crashed one is fenced when its session expires",
  (sessionMs, waitMs) => {
    // Whether a check of the sessions sees the silence between two rounds depends on their phases.
    for (const delayMs of [0, waitMs, 2 * waitMs]) {
      const brokers = fleet(sessionMs, { waitMs });
      brokers.pass(delayMs);
      crash(brokers);
      brokers.pass(sessionMs + sessionMs / 8);
      expect(brokers.fencings).toEqual(["101 session-expired"]);
    }
  },
);

test.each([
  [3000, 2000],
  [3000, 2900],
  [9000, 8000],
])(
  "with a session of %i ms and plain heartbeats every %i ms, a crashed broker is held for at most 30 s",
  (sessionMs, intervalMs) => {
    const brokers = fleet(sessionMs, { intervalMs });
    crash(brokers);
    brokers.pass(sessionMs + 30_000);
    expect(brokers.fencings).toEqual(["101 hold-ended"]);
  },
);

test("a fenced broker that keeps its session also limits the hold of the others", () => {
  const brokers = fleet(3000, { waitMs: 2000 });
  brokers.silence(101, 102, 103);
  for (let second = 0; second < 34; second++) {
    brokers.sendHeartbeat(103, { wantFence: true });
    brokers.pass(1000);
  }
  expect(brokers.fencings).toEqual(["103 requested", "101 hold-ended", "102 hold-ended"]);
});

test.each([
  [3000, { waitMs: 2000 }],
  [3000, { intervalMs: 2000 }],
  [60_000, { intervalMs: 20_000 }],
])("with a session of %i ms and the pace %o, an outage of all links fences nobody", (ms, pace) => {
  const brokers = fleet(ms, pace);
  brokers.silence(101, 102, 103);
  brokers.cluster.run(100_000);
  // A single heartbeat gets through in the middle of the outage.
  if (ms < 30_000) brokers.sendHeartbeat(102);
  brokers.cluster.run(100_000);
  for (const id of [101, 102, 103]) {
    brokers.run(id, pace);
    brokers.pass(10_000);
  }
  expect(brokers.fencings).toEqual([]);
});

test("an outage of all links that ends just before the last session expires fences nobody", () => {
  const brokers = fleet(9000, { waitMs: 2000 });
  brokers.silence(101, 102, 103);
  brokers.cluster.run(3000);
  brokers.sendHeartbeat(102);
  brokers.cluster.run(8000);
  for (const id of [102, 101, 103]) {
    brokers.run(id);
    brokers.pass(3000);
  }
  expect(brokers.fencings).toEqual([]);
});

test("the controller names the brokers whose heartbeats are too rare, until they stop", () => {
  const brokers = fleet(3000, { waitMs: 2000 });
  const slow = () => brokers.admin.result({ what: "heartbeats" }).slowIntervalsMs;
  brokers.run(101, { intervalMs: 2000 });
  brokers.run(102, { intervalMs: 1500 });
  brokers.pass(5000);
  expect(slow()).toEqual({ 101: 2000 });
  brokers.silence(101);
  brokers.pass(4000);
  expect(slow()).toEqual({});
});

test.each([
  { commitMs: 500, responseMs: 750 },
  { commitMs: 1000, responseMs: 1000 },
])(
  "with a session of 3 s, a heartbeat that waits $commitMs ms for a commit is answered after $responseMs ms",
  ({ commitMs, responseMs }) => {
    const properties = { "broker.session.timeout.ms": "3000" };
    const brokers = new HttpBrokers(properties, { waitMs: 1000 }, { controllers: 3 });
    brokers.silence(102, 103);
    brokers.cluster.distanceMs = () => commitMs / 2;
    brokers.beginUnseenChange();
    brokers.sendNextHeartbeat(101);
    brokers.pass(responseMs - 20);
    const { heartbeatCount } = brokers;
    brokers.pass(50);
    expect(brokers.heartbeatCount - heartbeatCount).toBe(1);
  },
);
