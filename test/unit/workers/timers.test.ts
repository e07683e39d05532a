/** The timers of a controller and of the gateway, on a model of the hosted platform's clock. */

import { describe, expect, test } from "vitest";
import type { PeerCall } from "../../../src/controller/quorum/peers/peer-messages.ts";
import { realTimers, wait } from "../../../workers/bindings/timers.ts";
import { Peers } from "../../../workers/controller/peers/peers.ts";
import { ControllerTimer } from "../../../workers/controller/platform/controller-timer.ts";
import { createTimerAndLog } from "../../../workers/controller/platform/paced-log.ts";
import { HostedClock } from "./hosted-clock.ts";

const NEVER = Number.POSITIVE_INFINITY;

/** `next` is called at each deadline, and returns the following one. */
async function timerOf(next: (nowMs: number) => number = () => NEVER, clock = new HostedClock()) {
  const firedMs: number[] = [];
  const alarmsMs: number[] = [];
  const storage = { getAlarm: async () => null, setAlarm: (atMs: number) => alarmsMs.push(atMs) };
  const onDue = (): void => {
    const nowMs = clock.now();
    firedMs.push(nowMs);
    timer.set(next(nowMs), nowMs);
  };
  const timer = new ControllerTimer(clock.stateOf(storage), clock.now, onDue, true);
  await clock.run();
  return { clock, timer, firedMs, alarmsMs };
}

test("log lines that exceed Cloudflare's limit ring the alarm, which writes them", async () => {
  const clock = new HostedClock();
  const alarmsMs: number[] = [];
  const events: string[] = [];
  const storage = { getAlarm: async () => null, setAlarm: (atMs: number) => alarmsMs.push(atMs) };
  const context = {
    ctx: clock.stateOf(storage),
    env: {},
    log: (event: string) => events.push(event),
  };
  const { timer, log } = createTimerAndLog(context as never, clock.now, () => undefined);
  await clock.run();
  for (const event of ["first", "second"]) log(event, { text: "x".repeat(150_000) });
  expect([events, alarmsMs]).toEqual([["first", "log-delayed"], [Date.now() + 1]]);
  timer.onAlarm();
  expect(events.slice(2)).toEqual(["second", "log-caught-up"]);
});

test.each([
  [1000.25, 1001],
  [1031.75, 1032],
  [1500, 1500],
])("a deadline at %d ms fires once, at %i ms", async (deadlineMs, atMs) => {
  const { clock, timer, firedMs } = await timerOf();
  timer.set(deadlineMs, 1000);
  await clock.run();
  expect(firedMs).toEqual([atMs]);
});

describe.for([false, true])("if a wait continues inside its timer: %s", (waitsInTimer) => {
  test.each([0, 2])(
    "the clock keeps up with steps of 15 ms that follow each other after %i ms",
    async (pauseMs) => {
      const clock = new HostedClock({ waitsInTimer });
      const { timer, firedMs } = await timerOf((nowMs) => {
        clock.realMs += 15;
        return firedMs.length < 4 ? nowMs + pauseMs : NEVER;
      }, clock);
      timer.set(0, 1000);
      await clock.run();
      expect(firedMs).toEqual([0, 1, 2, 3].map((step) => 1000 + step * (15 + pauseMs)));
    },
  );

  test("a stall shows as one gap, and counts as a delay of the timer", async () => {
    const clock = new HostedClock({ waitsInTimer });
    const { timer, firedMs } = await timerOf(
      (nowMs) => (nowMs < 16_000 ? nowMs + 500 : NEVER),
      clock,
    );
    timer.set(1500, 1000);
    clock.realMs = 16_000;
    await clock.run();
    expect([firedMs, timer.delayMs]).toEqual([[16_000], 14_500]);
  });
});

test("further events do not put an overdue deadline behind newer timers", async () => {
  const { clock, timer, firedMs } = await timerOf();
  timer.set(0, 1000);
  setTimeout(() => firedMs.push(-1), 0);
  timer.set(0, 1000);
  await clock.run();
  expect(firedMs).toEqual([1000, -1]);
});

test("an overdue deadline replaces a timer that is not due yet", async () => {
  const { clock, timer, firedMs } = await timerOf();
  timer.set(2000, 1000);
  timer.set(0, 1000);
  await clock.run();
  expect(firedMs).toEqual([1000]);
});

test("a deadline that was postponed fires at its new time, and one that was cleared does not fire", async () => {
  const { clock, timer, firedMs } = await timerOf();
  timer.set(0, 1000);
  timer.set(NEVER, 1000);
  await clock.run();
  timer.set(1100, 1000);
  timer.set(1200.5, 1000);
  await clock.run();
  expect(firedMs).toEqual([1201]);
});

test("the time that the timer has reached stands still while the timer does not fire", async () => {
  const storage = { getAlarm: async () => null, setAlarm: () => undefined };
  const clock = new HostedClock();
  const timer = new ControllerTimer(
    clock.stateOf(storage),
    () => clock.realMs,
    () => undefined,
    true,
  );
  timer.set(1500, 1000);
  expect(timer.reachedMs).toBe(1000);
  clock.realMs = 9000;
  expect(timer.reachedMs).toBe(1500);
  await clock.run();
  expect(timer.reachedMs).toBe(9000);
});

test("a sleeping controller has no timer, and one alarm before the platform would evict it", async () => {
  const { clock, timer, firedMs, alarmsMs } = await timerOf();
  timer.set(1500, 1000);
  timer.set(1500, 1000, true);
  clock.realMs = 1200;
  timer.set(1700, 1200, true);
  expect([clock.pendingCount, alarmsMs]).toEqual([0, [61_000, 10_000]]);
  clock.realMs = 10_000;
  timer.onAlarm();
  expect(firedMs).toEqual([10_000]);
});

test("an alarm that has not fired a minute after its time is set again", async () => {
  const { clock, timer, alarmsMs } = await timerOf();
  for (const nowMs of [1000, 69_999, 70_000]) {
    setTimeout(() => timer.set(nowMs + 500, nowMs, true), nowMs - Date.now());
    await clock.run();
  }
  expect(alarmsMs).toEqual([10_000, 79_000]);
});

test("calls that are refused together ring the alarm once", async () => {
  const { timer, alarmsMs } = await timerOf();
  timer.set(1500, 1000);
  timer.ringAlarm();
  timer.ringAlarm();
  expect(alarmsMs).toEqual([61_000, 1001]);
});

test("a request to a peer times out once, also after a fraction of a millisecond", async () => {
  const clock = new HostedClock();
  const failedMs: number[] = [];
  const transport = { call: () => undefined, onTimeout: () => undefined };
  const peers = new Peers({
    transport,
    nowMs: clock.now,
    onEvent: () => failedMs.push(clock.now()),
  });
  peers.call({ correlationId: 1, timeoutMs: 62.5 } as PeerCall, 1000);
  peers.call({ correlationId: 2, timeoutMs: 100.25 } as PeerCall, 1000);
  await clock.run();
  expect(failedMs).toEqual([1063, 1101]);
});

test("a wait of the gateway lasts at least its delay", async () => {
  const clock = new HostedClock();
  const endMs = wait(realTimers, 0.25).then(clock.now);
  await clock.run();
  expect(await endMs).toBe(1001);
});
