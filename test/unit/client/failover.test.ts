/**
 * A client with several addresses, of which some are down, hang or have no quorum. Time is virtual.
 */
import { Command } from "commander";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { urlOption } from "../../../cli/command/arguments.ts";
import { addClientCommand } from "../../../cli/command/client-command.ts";
import { QuorateClient, type QuorateClientOptions } from "../../../client/quorate-client.ts";
import { failure, json, lost, silent, stream } from "./fake-gateway.ts";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
});

afterEach(() => {
  expect(vi.getTimerCount()).toBe(0);
  vi.useRealTimers();
});

type Reply = (signal: AbortSignal) => Response | Promise<Response>;
type Host = { readonly probe: Reply; readonly call: Reply };

const TOPIC = { topic_name: "t" };
const READY = json({ status: "ok" });
const UP: Host = { probe: READY, call: json(TOPIC) };
const DOWN: Host = { probe: lost, call: lost };
const HANGING: Host = { probe: silent, call: silent };
const NO_QUORUM: Host = { probe: failure(503, 50003), call: failure(503, 50003) };

/**
 * A client of the hosts, which a test may replace later. `calls` has the requests other than
 * probes.
 */
function cluster(hosts: Record<string, Host>, options: Partial<QuorateClientOptions> = {}) {
  const calls: { host: string; headers: Headers; atMs: number }[] = [];
  const probes: string[] = [];
  const startedMs = performance.now();
  const client = new QuorateClient({
    url: Object.keys(hosts).map((host) => `http://${host}`),
    clusterId: "c",
    async fetch(url, { headers, signal }) {
      const { host, pathname } = new URL(url);
      const isProbe = pathname === "/readyz";
      if (isProbe) probes.push(host);
      else calls.push({ host, headers: new Headers(headers), atMs: performance.now() - startedMs });
      return (hosts[host] ?? DOWN)[isProbe ? "probe" : "call"](signal as AbortSignal);
    },
    ...options,
  });
  return { client, hosts, calls, probes };
}

/** Advances virtual time until a call has settled. Returns its value or its error. */
async function settled(call: Promise<unknown>): Promise<unknown> {
  let isOver = false;
  const outcome = call
    .catch((error: unknown) => error)
    .finally(() => {
      isOver = true;
    });
  while (!isOver) await vi.advanceTimersByTimeAsync(50);
  return outcome;
}

test.each([
  ["is down", DOWN, 0],
  ["hangs", HANGING, 200],
  ["has no quorum", NO_QUORUM, 0],
])("the client sends no request to a first address that %s", async (_, a, atMs) => {
  const { client, calls } = cluster({ a, b: UP, c: UP }, { maxTries: 1 });
  await settled(client.accessTokens.create());
  expect(calls).toMatchObject([{ host: "b", atMs }]);
  expect(await client.gateway.url()).toBe("http://b");
});

test("calls share one search, and then stay at the address that works", async () => {
  const { client, calls, probes } = cluster({ a: DOWN, b: UP, c: UP });
  await settled(Promise.all([client.topics.get("t"), client.topics.get("t")]));
  await settled(client.topics.create(TOPIC));
  expect([probes.join(), calls.map(({ host }) => host).join()]).toEqual(["a,b", "b,b,b"]);
});

test("a client with one address sends no probe", async () => {
  const { client, probes } = cluster({ a: UP });
  await settled(client.accessTokens.create());
  expect(probes).toEqual([]);
});

test.each([
  ["breaks the connection", lost],
  ["hangs", silent],
  ["loses its quorum", failure(503, 50003)],
])("a change keeps its idempotency key at the next address when the first %s", async (_, call) => {
  const { client, calls } = cluster({ a: { probe: READY, call }, b: UP }, { maxTries: 2 });
  expect(await settled(client.topics.create(TOPIC))).toMatchObject({ value: TOPIC });
  const key = calls[0]?.headers.get("Idempotency-Key");
  expect(key).toMatch(/^[0-9a-f]{32}$/);
  expect(calls.map(({ host, headers }) => [host, headers.get("Idempotency-Key")])).toEqual([
    ["a", key],
    ["b", key],
  ]);
});

test("a change without an idempotency key is never sent to a second address", async () => {
  const { client, calls } = cluster({ a: { probe: READY, call: lost }, b: UP });
  expect(await settled(client.accessTokens.create())).toMatchObject({ isOutcomeUnknown: true });
  expect(calls.map(({ host }) => host)).toEqual(["a"]);
});

test("a change without an idempotency key avoids an address that has failed since the last call", async () => {
  const { client, hosts, calls } = cluster({ a: UP, b: UP });
  await settled(client.topics.get("t"));
  hosts.a = DOWN;
  await settled(client.accessTokens.create());
  expect(calls.map(({ host }) => host)).toEqual(["a", "b"]);
});

test("a refusal does not move the client to another address", async () => {
  const { client, calls } = cluster({ a: { probe: READY, call: failure(404, 40403) }, b: UP });
  await settled(client.topics.get("t"));
  await settled(client.topics.get("t"));
  expect(calls.map(({ host }) => host)).toEqual(["a", "a"]);
});

test("without a quorum the client uses a gateway that responds, rather than a proxy without one", async () => {
  const proxy = () => new Response("Bad Gateway", { status: 502 });
  const c = { ...NO_QUORUM, call: json({ data: [] }) };
  const { client, calls } = cluster({ a: HANGING, b: { probe: proxy, call: proxy }, c });
  await settled(client.quorum.listMembers().first());
  expect(calls).toMatchObject([{ host: "c", atMs: 2000 }]);
});

test("if no address responds, the error names each one, and the change is known not to be made", async () => {
  const { client, calls } = cluster({ a: DOWN, b: HANGING }, { maxTries: 2 });
  expect(await settled(client.accessTokens.create())).toMatchObject({
    message: "Cannot reach http://a: connect ECONNREFUSED; http://b: no response within 10000 ms",
    status: null,
    isOutcomeUnknown: false,
  });
  expect(calls).toEqual([]);
});

test("the timeout and the signal of a call end its wait for an address", async () => {
  const { client } = cluster({ a: HANGING, b: HANGING });
  expect(await settled(client.topics.get("t", { timeoutMs: 500 }))).toMatchObject({
    message:
      "Cannot reach http://a: no response within 500 ms; http://b: no response within 500 ms",
  });
  const stop = new AbortController();
  const call = client.topics.get("t", { signal: stop.signal });
  stop.abort("enough");
  await expect(call).rejects.toBe("enough");
  await vi.runAllTimersAsync();
});

const event = (offset: number) => `id: ${offset}\ndata: ${JSON.stringify({ offset })}\n\n`;

test.each([
  ["goes down", DOWN, "break", 1000],
  ["hangs", HANGING, "silence", 6200],
  ["loses its quorum and keeps the stream open", NO_QUORUM, "silence", 6000],
] as const)(
  "a feed continues at another address when its gateway %s",
  async (_, a, after, atMs) => {
    const { client, hosts, calls } = cluster({
      a: { probe: READY, call: stream([event(7), ": no active controller\n\n"], { after }) },
      b: { probe: READY, call: stream([event(7), event(8)], { after: "silence" }) },
    });
    const feed = client.log.feed({ from: 7 });
    expect((await feed.next()).value).toEqual({ offset: 7 });
    hosts.a = a;
    expect(await settled(feed.next())).toMatchObject({ value: { offset: 8 } });
    await feed.return();
    const [, second] = calls;
    // The first interval of 5 s has had an event.
    const expectedMs = after === "silence" ? atMs + 5000 : atMs;
    expect([calls.length, second?.host, second?.atMs]).toEqual([2, "b", expectedMs]);
    expect(second?.headers.get("Last-Event-ID")).toBe("7");
  },
);

test.each([
  ["the cluster is idle", UP],
  ["no gateway has a quorum", NO_QUORUM],
])("a feed without events keeps its stream while %s", async (_, host) => {
  const quiet = { ...host, call: stream([], { after: "silence" }) };
  const { client, calls } = cluster({ a: quiet, b: quiet });
  const stop = new AbortController();
  const next = client.log.feed({ from: 0, signal: stop.signal }).next();
  await vi.advanceTimersByTimeAsync(29_000);
  stop.abort();
  await next;
  expect(calls.map((call) => call.host)).toEqual(["a"]);
});

test("--url takes several addresses, and --cluster applies to each", () => {
  const program = new Command();
  const command = addClientCommand(program, "status", "").action(() => undefined);
  program.parse(["status", "--url", "http://a:1, wss://b/", "--cluster", "x"], { from: "user" });
  expect(command.opts().url).toBe("http://a:1/clusters/x,https://b/clusters/x");
});

test("a command that works with one deployment refuses several addresses", () => {
  expect(() => urlOption().parseArg?.("http://a,http://b", "")).toThrow(
    "This command takes only one URL.",
  );
});
