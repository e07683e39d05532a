/** What a host or a bridge concludes from TCP connections to the listeners of a broker. */

import { expect, test } from "vitest";
import { ListenerChecker } from "../../../host/network/listener-checker.ts";
import { ListenerHistory, ROUTINE_MS } from "../../../src/state/brokers/listener-history.ts";
import { openListener } from "../../harness/network/open-listener.ts";

function checkerOf(...addresses: { host: string; port: number }[]) {
  const checker = new ListenerChecker();
  return async (isSuspected: boolean, epoch = 5) =>
    (await checker.check({ brokerId: 11, epoch, addresses, isSuspected })).state;
}

test.each(["127.0.0.1", "localhost"])(
  "listeners at %s prove the end of a process when all that have accepted refuse",
  async (host) => {
    const [first, second, never] = [
      await openListener(),
      await openListener(),
      await openListener(),
    ];
    never.close();
    const check = checkerOf(...[first, second, never].map(({ port }) => ({ host, port })));
    expect([await check(false), await check(true)]).toEqual(["open", "open"]);
    first.close();
    expect(await check(true)).toBe("unknown");
    second.close();
    expect([await check(true), await check(true, 6)]).toEqual(["closed", "unknown"]);
  },
);

test("an address that has always refused, or is invalid, proves nothing", async () => {
  const listener = await openListener();
  listener.close();
  const check = checkerOf(
    listener,
    { host: "127.0.0.1", port: 0 },
    { host: "127.0.0.1", port: -1 },
  );
  expect([await check(false), await check(true)]).toEqual(["unknown", "unknown"]);
});

test("a listener that has refused a routine check proves nothing", async () => {
  const listener = await openListener();
  const check = checkerOf(listener);
  await check(false);
  listener.close();
  expect([await check(false), await check(true)]).toEqual(["unknown", "unknown"]);
});

test.each([
  ["refused", 2 * ROUTINE_MS - 1, "closed"],
  ["refused", 2 * ROUTINE_MS, "unknown"],
  ["failed", 1, "unknown"],
] as const)(
  "a connection that has %s %i ms after the last success means %s",
  (outcome, ms, state) => {
    const history = new ListenerHistory();
    history.add(["accepted"], false, 0);
    expect(history.add([outcome], true, ms)).toBe(state);
  },
);
