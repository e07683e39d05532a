/** The semaphore behind the gateway's limits: its capacity, its leases and its queue. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { realTimers, type Timers } from "../../../../workers/bindings/timers.ts";
import { type Rank, Semaphore } from "../../../../workers/gateway/http/semaphore.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const LEASE_MS = 60_000;

const offset = (value: number, group = "cluster"): Rank => ({ group, value });

/** A semaphore whose only permit is taken. The first letter of a request's name is its owner. */
function busySemaphore(timers: Timers = realTimers) {
  const semaphore = new Semaphore(1, LEASE_MS, timers);
  const first = semaphore.tryAcquire(1)!;
  const granted: string[] = [];
  const refused: string[] = [];
  const request = async (name: string, rank: Rank | null = null, maxWaitMs = 5000) => {
    const permit = await semaphore.acquire(name.charAt(0), 1, maxWaitMs, rank);
    (permit === null ? refused : granted).push(name);
    if (permit !== null) semaphore.release(permit);
  };
  /** Releases the permit, and returns the requests in the order in which they get it. */
  const order = async (): Promise<string> => {
    semaphore.release(first);
    await vi.advanceTimersByTimeAsync(0);
    return granted.join(" ");
  };
  return { semaphore, first, granted, refused, request, order };
}

test("a permit of any amount is granted while some capacity is free, and is released only once", () => {
  const semaphore = new Semaphore(10, LEASE_MS, realTimers);
  const small = semaphore.tryAcquire(9)!;
  const large = semaphore.tryAcquire(100)!;
  for (let times = 0; times < 20; times++) semaphore.release(small);
  expect(semaphore.tryAcquire(1)).toBeNull();
  semaphore.release(large);
  expect(semaphore.tryAcquire(1)).toEqual({ owner: "", amount: 1 });
});

test("a changed amount counts once the permit is renewed", () => {
  const semaphore = new Semaphore(10, LEASE_MS, realTimers);
  const permit = semaphore.tryAcquire(10)!;
  permit.amount = 9;
  expect(semaphore.tryAcquire(1)).toBeNull();
  semaphore.renew(permit);
  expect([semaphore.tryAcquire(1)?.amount, semaphore.tryAcquire(1)]).toEqual([1, null]);
});

test("an owner at its own limit delays nobody else, and loses only its own expired lease", async () => {
  const semaphore = new Semaphore(10, LEASE_MS, realTimers, 2);
  const revoked: string[] = [];
  for (const owner of ["a", "b"])
    semaphore.tryAcquire(2, owner)!.onRevoked = () => revoked.push(owner);
  const granted = vi.fn();
  void semaphore.acquire("b", 1, 2 * LEASE_MS).then(granted);
  expect(semaphore.tryAcquire(1, "c")).toEqual({ owner: "c", amount: 1 });
  await vi.advanceTimersByTimeAsync(LEASE_MS - 1);
  expect(granted.mock.calls).toEqual([]);
  await vi.advanceTimersByTimeAsync(1);
  expect([granted.mock.calls, revoked]).toEqual([[[{ owner: "b", amount: 1 }]], ["b"]]);
});

test("an owner at its own limit does not hold up those that wait behind it", async () => {
  const semaphore = new Semaphore(2, LEASE_MS, realTimers, 1);
  semaphore.tryAcquire(1, "a");
  const other = semaphore.tryAcquire(1, "b")!;
  const granted: string[] = [];
  for (const owner of ["a", "c"]) void semaphore.acquire(owner, 1).then(() => granted.push(owner));
  semaphore.release(other);
  await vi.advanceTimersByTimeAsync(0);
  expect(granted).toEqual(["c"]);
});

test("a lease expires after its last renewal, and is revoked only for another request", async () => {
  const { semaphore, first } = busySemaphore();
  first.onRevoked = vi.fn();
  await vi.advanceTimersByTimeAsync(2 * LEASE_MS);
  semaphore.renew(first);
  await vi.advanceTimersByTimeAsync(LEASE_MS - 1);
  expect(semaphore.tryAcquire(1)).toBeNull();
  expect(first.onRevoked).toHaveBeenCalledTimes(0);
  await vi.advanceTimersByTimeAsync(1);
  const second = semaphore.tryAcquire(1)!;
  expect(first.onRevoked).toHaveBeenCalledTimes(1);
  // A renewal counts the revoked permit again.
  semaphore.renew(first);
  semaphore.release(second);
  expect(semaphore.tryAcquire(1)).toBeNull();
});

test("a lease that was renewed does not protect a later one that has expired", async () => {
  const semaphore = new Semaphore(2, LEASE_MS, realTimers);
  const [renewed, stalled] = [semaphore.tryAcquire(1, "a")!, semaphore.tryAcquire(1, "b")!];
  const revoked: string[] = [];
  for (const permit of [renewed, stalled]) permit.onRevoked = () => revoked.push(permit.owner);
  await vi.advanceTimersByTimeAsync(LEASE_MS);
  semaphore.renew(renewed);
  expect([semaphore.tryAcquire(1, "c"), revoked]).toEqual([{ owner: "c", amount: 1 }, ["b"]]);
});

test("a lease also expires if the clock is set back", () => {
  let nowMs = 10 * LEASE_MS;
  const { semaphore } = busySemaphore({ ...realTimers, nowMs: () => nowMs });
  nowMs -= LEASE_MS;
  expect(semaphore.tryAcquire(1)).toEqual({ owner: "", amount: 1 });
});

test("a forced permit displaces as few of the oldest permits as possible", () => {
  const semaphore = new Semaphore(2, LEASE_MS, realTimers);
  const revoked: string[] = [];
  for (const name of ["a", "b", "c"]) semaphore.force(1).onRevoked = () => revoked.push(name);
  expect(revoked).toEqual(["a"]);
});

test("owners take turns, each with its oldest request", async () => {
  const { request, order } = busySemaphore();
  for (const name of ["a1", "a2", "a3", "b1", "c1", "b2"]) void request(name);
  expect(await order()).toBe("a1 b1 c1 a2 b2 a3");
});

test("a request is refused after its longest wait, and then takes no permit", async () => {
  const { semaphore, request, refused, order } = busySemaphore();
  void request("a");
  await vi.advanceTimersByTimeAsync(4999);
  expect(refused).toEqual([]);
  await vi.advanceTimersByTimeAsync(1);
  expect([refused, await order(), semaphore.tryAcquire(1)?.amount]).toEqual([["a"], "", 1]);
});

test("a waiting request that the platform has dropped is skipped", async () => {
  let isDropped = true;
  const after: Timers["after"] = (...args) => (isDropped ? () => {} : realTimers.after(...args));
  const { request, order } = busySemaphore({ ...realTimers, after });
  void request("a");
  isDropped = false;
  void request("b");
  await vi.advanceTimersByTimeAsync(2000);
  expect(await order()).toBe("b");
});

test("a request that was skipped because its timer was late still gets a permit", async () => {
  let pauseMs = 0;
  const nowMs = () => realTimers.nowMs() + pauseMs;
  const { request, order, granted } = busySemaphore({ ...realTimers, nowMs });
  void request("a");
  pauseMs = 2000;
  expect(await order()).toBe("");
  await vi.advanceTimersByTimeAsync(1000);
  expect(granted).toEqual(["a"]);
});

test("three requests with lower ranks go ahead of each turn, lowest first", async () => {
  const { request, order } = busySemaphore();
  for (const value of [9, 8, 5, 4, 3, 2, 1]) void request(`a${value}`, offset(value));
  expect(await order()).toBe("a1 a2 a3 a9 a4 a5 a8");
});

test("a request that goes ahead takes the free capacity, so the others keep waiting", async () => {
  const { semaphore, first } = busySemaphore();
  const holders: number[] = [];
  for (const value of [9, 2, 1])
    void semaphore.acquire("a", 1, 5000, offset(value)).then(() => holders.push(value));
  semaphore.release(first);
  await vi.advanceTimersByTimeAsync(0);
  expect(holders).toEqual([1]);
});

test.each([
  ["a lower rank", offset(1), true, "b a"],
  ["the same rank", offset(5), false, "a b"],
  ["a lower rank in another group", offset(1, "other"), false, "a b"],
  ["no rank", null, false, "a b"],
])("whether a request with %s goes ahead", async (_, rank, isAhead, expected) => {
  const { semaphore, request, order } = busySemaphore();
  void request("a", offset(5));
  void request("b", rank);
  expect([semaphore.hasWaiterBefore(offset(5)), await order()]).toEqual([isAhead, expected]);
});

test.each([
  ["the same rank", offset(5), offset(5), 9999, "a-retry a-later"],
  ["the same rank after 10 s", offset(5), offset(5), 10_000, "a-later a-retry"],
  ["another rank", offset(5), offset(6), 0, "a-later a-retry"],
  ["no rank", null, null, 0, "a-later a-retry"],
])("whether a retry with %s gets its old place", async (_, rank, retryRank, delayMs, expected) => {
  const { semaphore, first, request, order } = busySemaphore();
  void request("a-first", rank, 1000);
  await vi.advanceTimersByTimeAsync(1000 + delayMs);
  // A place that is only kept holds up nobody.
  expect(semaphore.hasWaiterBefore(offset(9))).toBe(false);
  semaphore.release(first);
  semaphore.renew(first);
  void request("a-later");
  void request("a-retry", retryRank);
  expect(await order()).toBe(expected);
});
