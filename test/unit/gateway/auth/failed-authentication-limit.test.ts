/** The limit on failed authentications per address. */
import { expect, test } from "vitest";
import {
  FailedAuthenticationLimit,
  type SharedLimit,
} from "../../../../workers/gateway/auth/failed-authentication-limit.ts";
import { HttpError } from "../../../../workers/gateway/http/kafka-error.ts";

const HOST = "192.0.2.1";

async function fail(
  failureLimit: FailedAuthenticationLimit,
  host: string,
  times: number,
  nowMs = 0,
): Promise<void> {
  for (let i = 0; i < times; i += 1) await failureLimit.recordFailure(host, nowMs, null);
}

/** The Retry-After of an address in seconds; null when it is not blocked. */
function waitOf(
  failureLimit: FailedAuthenticationLimit,
  host: string,
  nowMs: number,
): string | null {
  try {
    failureLimit.check(host, nowMs);
    return null;
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    expect([error.status, error.errorCode]).toEqual([429, 42903]);
    return error.headers["Retry-After"] ?? "";
  }
}

test("an address is blocked after 20 failed authentications within 10 seconds", async () => {
  const failureLimit = new FailedAuthenticationLimit();
  await fail(failureLimit, HOST, 19, 1000);
  expect(waitOf(failureLimit, HOST, 1000)).toBe(null);
  await fail(failureLimit, HOST, 1, 4000);
  expect(waitOf(failureLimit, HOST, 4000)).toBe("7");
  expect(waitOf(failureLimit, HOST, 10_999)).toBe("1");
  expect(waitOf(failureLimit, HOST, 11_000)).toBe(null);
  expect(waitOf(failureLimit, "192.0.2.2", 4000)).toBe(null);
});

test("failed authentications more than 10 seconds apart are not added up", async () => {
  const failureLimit = new FailedAuthenticationLimit();
  for (let nowMs = 0; nowMs < 200_000; nowMs += 1000) {
    await fail(failureLimit, HOST, 1, nowMs);
    expect(waitOf(failureLimit, HOST, nowMs)).toBe(null);
  }
});

test("addresses of the same IPv6 /64 network share a counter", async () => {
  const failureLimit = new FailedAuthenticationLimit();
  for (let i = 0; i < 20; i += 1) await fail(failureLimit, `2001:db8:0:1::${i}`, 1);
  expect(waitOf(failureLimit, "2001:db8:0:1:ffff::", 0)).toBe("10");
  expect(waitOf(failureLimit, "2001:db8:0:2::1", 0)).toBe(null);
});

test("the counters of failed authentications are bounded, and the oldest is evicted", async () => {
  const failureLimit = new FailedAuthenticationLimit();
  await fail(failureLimit, HOST, 20);
  for (let i = 0; i < 9999; i += 1) await fail(failureLimit, `host-${i}`, 1);
  expect(waitOf(failureLimit, HOST, 0)).toBe("10");
  await fail(failureLimit, "one more", 1);
  expect(failureLimit.size).toBe(10_000);
  expect(waitOf(failureLimit, HOST, 0)).toBe(null);
});

test("another failed authentication protects an address's counter from eviction", async () => {
  const failureLimit = new FailedAuthenticationLimit();
  await fail(failureLimit, HOST, 19);
  for (let i = 0; i < 9999; i += 1) await fail(failureLimit, `host-${i}`, 1);
  await fail(failureLimit, HOST, 1);
  await fail(failureLimit, "one more", 1);
  expect(failureLimit.size).toBe(10_000);
  expect(waitOf(failureLimit, HOST, 0)).toBe("10");
});

test("an exceeded shared limit blocks an address at once", async () => {
  const failureLimit = new FailedAuthenticationLimit();
  const keys: string[] = [];
  let success = true;
  const shared: SharedLimit = {
    limit: async ({ key }) => {
      keys.push(key);
      return { success };
    },
  };
  await failureLimit.recordFailure(HOST, 0, shared);
  expect(waitOf(failureLimit, HOST, 0)).toBe(null);
  success = false;
  await failureLimit.recordFailure(HOST, 0, shared);
  expect(waitOf(failureLimit, HOST, 0)).toBe("10");
  expect(keys).toEqual([HOST, HOST]);
});

test("a failing shared limit does not block requests", async () => {
  const failureLimit = new FailedAuthenticationLimit();
  const shared: SharedLimit = { limit: () => Promise.reject(new Error("no such binding")) };
  await failureLimit.recordFailure(HOST, 0, shared);
  expect(waitOf(failureLimit, HOST, 0)).toBe(null);
  for (let i = 0; i < 19; i++) await failureLimit.recordFailure(HOST, 0, shared);
  expect(waitOf(failureLimit, HOST, 0)).toBe("10");
});
