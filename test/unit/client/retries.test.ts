/** The client's retries, timeouts and errors. Time is virtual. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { QuorateError } from "../../../client/http/quorate-error.ts";
import { FakeGateway, failure, json, lost, nothing, silent, stream } from "./fake-gateway.ts";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
});

afterEach(() => {
  vi.useRealTimers();
});

/** Advances virtual time until a call has settled. */
async function settled<T>(call: Promise<T>): Promise<T> {
  let isOver = false;
  const watched = call.finally(() => {
    isOver = true;
  });
  watched.catch(() => undefined);
  while (!isOver) await vi.advanceTimersByTimeAsync(1);
  return watched;
}

async function failed(call: Promise<unknown>): Promise<QuorateError> {
  const error: unknown = await settled(call).then(
    () => null,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(QuorateError);
  return error as QuorateError;
}

const TOPIC = { topic_name: "t" };

test.each([
  ["the gateway is unreachable", lost],
  ["the gateway finds no leader", failure(503, 50003)],
  ["the principal exceeds its request rate", failure(429, 42902)],
  ["the gateway has an internal error", failure(500, 50002)],
  ["a proxy responds with 502", failure(502, 502)],
  ["a body stalls, and ignores the abort", stream(["{"], { after: "silence" })],
])("the client retries a change with the same idempotency key when %s", async (_, problem) => {
  const gateway = new FakeGateway().give(problem, problem, json(TOPIC, { status: 201 }));
  const { value } = await settled(gateway.client().topics.create(TOPIC));
  expect(value).toEqual(TOPIC);
  expect(gateway.seen).toHaveLength(3);
  const keys = new Set(gateway.seen.map(({ headers }) => headers.get("Idempotency-Key")));
  expect(keys.size).toBe(1);
  expect([...keys][0]).toMatch(/^[0-9a-f]{32}$/);
  expect(gateway.seen.map(({ body }) => body)).toEqual([TOPIC, TOPIC, TOPIC]);
});

test("each change gets a new idempotency key unless the caller passes one; reads have none", async () => {
  const gateway = new FakeGateway().give(json(TOPIC));
  const { topics } = gateway.client();
  await topics.create(TOPIC);
  await topics.create(TOPIC);
  await topics.create(TOPIC, { idempotencyKey: "mine" });
  await topics.get("t");
  const keys = gateway.seen.map(({ headers }) => headers.get("Idempotency-Key"));
  expect(keys[0]).not.toBe(keys[1]);
  expect(keys.slice(2)).toEqual(["mine", null]);
});

test.each([400, 401, 403, 404, 409, 412, 413, 422, 501])(
  "the client does not retry after status %i",
  async (status) => {
    const gateway = new FakeGateway().give(failure(status, status));
    const error = await failed(gateway.client().topics.create(TOPIC));
    expect(error).toMatchObject({ status, errorCode: status, requestId: "request-1" });
    expect(gateway.seen).toHaveLength(1);
  },
);

test("a retry that is due only after the deadline is not sent, and the last error stays", async () => {
  const gateway = new FakeGateway().give(failure(503, 50003), silent);
  const call = gateway.client().topics.create(TOPIC);
  await vi.advanceTimersByTimeAsync(10);
  // No promise runs meanwhile, as in a suspended process.
  vi.advanceTimersByTime(60_000);
  expect((await failed(call)).errorCode).toBe(50003);
  expect(gateway.seen).toHaveLength(1);
});

test("the backoff doubles up to 2 s with 50 % jitter", async () => {
  const gateway = new FakeGateway().give(lost);
  const error = await failed(gateway.client().topics.get("t"));
  expect(error).toMatchObject({ status: null, errorCode: null, isOutcomeUnknown: false });
  expect(error.message).toBe("Cannot reach http://gateway.test: connect ECONNREFUSED");
  const waits = gateway.seen
    .slice(1)
    .map(({ atMs }, index) => atMs - (gateway.seen[index]?.atMs ?? 0));
  const ceilings = [100, 200, 400, 800, 1600, 2000, 2000, 2000, 2000];
  expect(waits).toHaveLength(ceilings.length);
  for (const [index, ceiling] of ceilings.entries()) {
    expect(waits[index]).toBeGreaterThanOrEqual(ceiling / 2);
    expect(waits[index]).toBeLessThanOrEqual(ceiling + 2);
  }
});

test("the client waits for Retry-After unless that exceeds the timeout of the call", async () => {
  const asked = { "Retry-After": "3" };
  const gateway = new FakeGateway().give(failure(429, 42902, asked), json(TOPIC));
  await settled(gateway.client().topics.get("t"));
  expect(gateway.seen[1]?.atMs).toBeGreaterThanOrEqual(3050);
  expect(gateway.seen[1]?.atMs).toBeLessThanOrEqual(3101);

  const later = new FakeGateway().give(failure(429, 42902, { "Retry-After": "60" }));
  const error = await failed(later.client().topics.get("t"));
  expect(error).toMatchObject({ status: 429, errorCode: 42902, retryAfterMs: 60_000 });
  expect(later.seen).toHaveLength(1);
});

test("timeoutMs and maxTries limit the attempts of a call", async () => {
  const gateway = new FakeGateway().give(lost);
  await failed(gateway.client({ timeoutMs: 1000 }).topics.get("t"));
  expect(gateway.seen.at(-1)?.atMs).toBeLessThan(1000);
  expect(gateway.seen.length).toBeGreaterThan(3);
  const once = new FakeGateway().give(lost);
  await failed(once.client({ maxTries: 1 }).topics.get("t"));
  expect(once.seen).toHaveLength(1);
});

test("an attempt without a response times out and is retried", async () => {
  const gateway = new FakeGateway().give(silent, json(TOPIC));
  await settled(gateway.client().topics.get("t"));
  expect(gateway.seen[1]?.atMs).toBeGreaterThanOrEqual(10_000);
  expect(gateway.seen[1]?.atMs).toBeLessThan(10_200);
  const late = new FakeGateway().give(silent);
  const error = await failed(late.client({ timeoutMs: 500 }).topics.create(TOPIC));
  expect(error.message).toMatch(/^Cannot reach http:\/\/gateway.test: no response within \d+ ms$/);
  expect(error.isOutcomeUnknown).toBe(true);
});

test("the client retries when the response body breaks off", async () => {
  const broken = () =>
    new Response(
      new ReadableStream({
        pull(controller) {
          controller.error(new TypeError("terminated"));
        },
      }),
    );
  const gateway = new FakeGateway().give(broken, json(TOPIC));
  expect((await settled(gateway.client().topics.get("t"))).value).toEqual(TOPIC);
});

test("creating and rotating an access token is retried only after a 429", async () => {
  const shown = json({ access_token: "kr_x" }, { status: 201 });
  for (const problem of [lost, failure(503, 50003), failure(502, 502)]) {
    const gateway = new FakeGateway().give(problem, shown);
    const { accessTokens } = gateway.client();
    expect((await failed(accessTokens.create())).isOutcomeUnknown).toBe(true);
    expect(gateway.seen).toHaveLength(1);
    const again = new FakeGateway().give(problem, shown);
    expect((await failed(again.client().accessTokens.rotate("a"))).isOutcomeUnknown).toBe(true);
    expect(again.seen).toHaveLength(1);
  }
  const gateway = new FakeGateway().give(failure(429, 42902), shown);
  await settled(gateway.client().accessTokens.create());
  expect(gateway.seen).toHaveLength(2);
  expect(gateway.seen[0]?.headers.has("Idempotency-Key")).toBe(false);
});

test("creating the cluster is retried after a 503, but not after a lost response", async () => {
  const created = json({ cluster_id: "c" }, { status: 201 });
  const gateway = new FakeGateway().give(failure(503, 50003), created);
  expect((await settled(gateway.client().cluster.create({ controllers: [] }))).value).toEqual({
    cluster_id: "c",
  });
  const unreachable = new FakeGateway().give(lost, created);
  const error = await failed(unreachable.client().cluster.create({ controllers: [] }));
  expect(error.isOutcomeUnknown).toBe(true);
  expect(unreachable.seen).toHaveLength(1);
});

test("revoking an access token succeeds when the token is gone after a lost response", async () => {
  const gateway = new FakeGateway().give(lost, failure(404, 404));
  expect((await settled(gateway.client().accessTokens.revoke("abcdefghijkl"))).value).toBe(null);
  const absent = new FakeGateway().give(failure(404, 404));
  expect((await failed(absent.client().accessTokens.revoke("abcdefghijkl"))).status).toBe(404);

  const token = `kr_abcdefghijkl_${"s".repeat(43)}`;
  const own = new FakeGateway().give(lost, failure(401, 40101));
  await settled(own.client({ token }).accessTokens.revoke("abcdefghijkl"));
  const other = new FakeGateway().give(lost, failure(401, 40101));
  const error = await failed(other.client({ token }).accessTokens.revoke("lkjihgfedcba"));
  expect(error).toMatchObject({ status: 401, isOutcomeUnknown: true });
});

test.each([401, 404])(
  "a proxy's page with the status %i does not count as a revocation after a lost response",
  async (status) => {
    const gateway = new FakeGateway().give(lost, () => new Response("<html></html>", { status }));
    const { accessTokens } = gateway.client({ token: `kr_abcdefghijkl_${"s".repeat(43)}` });
    const error = await failed(accessTokens.revoke("abcdefghijkl", { maxTries: 2 }));
    expect(error).toMatchObject({ status, isOutcomeUnknown: true });
  },
);

test("the outcome of a lost attempt stays unknown through several refusals", async () => {
  const gateway = new FakeGateway().give(lost, failure(429, 42902), failure(404, 40403));
  const error = await failed(gateway.client().topics.delete("t"));
  expect(error).toMatchObject({ status: 404, isOutcomeUnknown: true });
});

test("a replaced secret is not sent again, even after another token was refused in between", async () => {
  const replaced = failure(401, 40101, { "Quorate-Error-Reason": "replaced-secret" });
  const gateway = new FakeGateway().give(replaced, failure(401, 40101));
  const tokens = ["old", "other", "old", "other"];
  const { topics } = gateway.client({ token: () => tokens.shift()! });
  while (tokens.length > 0) await failed(topics.get("t"));
  const sent = gateway.seen.map(({ headers }) => headers.get("Authorization"));
  expect(sent).toEqual(["Bearer old", "Bearer other", "Bearer other"]);
});

test("isOutcomeUnknown stays true for errors after a lost response", async () => {
  const gateway = new FakeGateway().give(lost, failure(401, 40101));
  const error = await failed(gateway.client().topics.delete("t"));
  expect(error).toMatchObject({ status: 401, errorCode: 40101, isOutcomeUnknown: true });
  const refused = new FakeGateway().give(failure(401, 40101));
  expect((await failed(refused.client().topics.delete("t"))).isOutcomeUnknown).toBe(false);
});

test("the refusal under an Apache leader has a known outcome, unless a response was lost before", async () => {
  const refusal = json({ error_code: 50302, message: "Nothing was changed." }, { status: 503 });
  const deleting = (gateway: FakeGateway) => failed(gateway.client().topics.delete("t"));
  expect((await deleting(new FakeGateway().give(refusal))).isOutcomeUnknown).toBe(false);
  expect((await deleting(new FakeGateway().give(lost, refusal))).isOutcomeUnknown).toBe(true);
});

test("an aborted signal rejects the call with its reason, before, during and between attempts", async () => {
  const reason = new Error("enough");
  const before = new FakeGateway().give(json(TOPIC));
  const given = { signal: AbortSignal.abort(reason) };
  await expect(before.client().topics.get("t", given)).rejects.toBe(reason);
  expect(before.seen).toHaveLength(0);
  for (const [reply, expected] of [
    [silent, 1],
    [failure(429, 42902, { "Retry-After": "20" }), 1],
  ] as const) {
    const gateway = new FakeGateway().give(reply);
    const abort = new AbortController();
    const call = gateway.client().topics.get("t", { signal: abort.signal });
    const ended = expect(call).rejects.toBe(reason);
    await vi.advanceTimersByTimeAsync(5000);
    abort.abort(reason);
    await ended;
    expect(gateway.seen).toHaveLength(expected);
    expect(vi.getTimerCount()).toBe(0);
  }
});

test("a successful call leaves no timer", async () => {
  const gateway = new FakeGateway().give(json(TOPIC));
  await gateway.client().topics.get("t");
  expect(vi.getTimerCount()).toBe(0);
});

test("the error names the URL as a possible cause when the response is not from a gateway", async () => {
  const page = () => new Response("<html>Sign in</html>", { status: 200 });
  const gateway = new FakeGateway().give(page);
  const error = await failed(gateway.client().topics.get("t"));
  expect(error.message).toBe("The response is not JSON. Is this the URL of a Quorate gateway?");
  const refused = () => new Response("<html>\n  Forbidden\n</html>", { status: 403 });
  const other = new FakeGateway().give(refused);
  const facts = await failed(other.client().topics.get("t"));
  expect(facts.message).toBe("HTTP 403 <html> Forbidden </html>");
  expect(facts).toMatchObject({ status: 403, errorCode: null });
});

test("the client rejects names that URL normalization would remove, and encodes others", async () => {
  const gateway = new FakeGateway().give(nothing());
  const { topics } = gateway.client();
  for (const name of ["", ".", ".."]) {
    const error = await failed(topics.delete(name));
    expect(error.message).toBe(`Cannot send the request: topic_name is ${JSON.stringify(name)}.`);
  }
  await topics.delete("a/b?c#d é");
  expect(gateway.seen.map(({ target }) => target)).toEqual([
    "/kafka/v3/clusters/cluster-1/topics/a%2Fb%3Fc%23d%20%C3%A9",
  ]);
});

test("the client rejects an empty If-Match and values that a request cannot contain", async () => {
  const gateway = new FakeGateway().give(nothing());
  const { topics } = gateway.client();
  const deleting = (ifMatch: string) => failed(topics.delete("t", { ifMatch }));
  expect((await deleting("")).message).toBe('Cannot send the request: If-Match is "".');
  const errors = [await deleting('"a\nb"'), await failed(topics.delete("\ud800"))];
  for (const { message, isOutcomeUnknown } of errors) {
    expect(message).toMatch(/^Cannot send the request: /);
    expect(isOutcomeUnknown).toBe(false);
  }
  expect(gateway.seen).toEqual([]);
});

test("the constructor rejects invalid URLs and other protocols than HTTP", () => {
  const gateway = new FakeGateway();
  expect(() => gateway.client({ url: "gateway" })).toThrow("Invalid URL");
  expect(() => gateway.client({ url: "ftp://gateway.test" })).toThrow(
    "Cannot use the URL ftp://gateway.test: it must begin with http:// or https://.",
  );
});

test("the client sends a heartbeat without an idempotency key, and retries it", async () => {
  const gateway = new FakeGateway().give(lost, json({ is_fenced: false }));
  const beat = { broker_epoch: 1, current_metadata_offset: 1 };
  await settled(gateway.client().brokers.heartbeat(101, beat));
  expect(gateway.seen.map(({ headers }) => headers.get("Idempotency-Key"))).toEqual([null, null]);
});

test("a change whose generated key a mixed quorum refuses is sent once without a key", async () => {
  const gateway = new FakeGateway().give(failure(422, 42202), failure(503, 50003));
  expect((await failed(gateway.client().topics.create(TOPIC))).status).toBe(503);
  expect(gateway.seen.map(({ headers }) => headers.has("Idempotency-Key"))).toEqual([true, false]);
});

test("a change keeps its If-Match when it is sent again without a key", async () => {
  const gateway = new FakeGateway().give(failure(422, 42202), nothing());
  await gateway.client().topics.delete("t", { ifMatch: '"7"' });
  expect(gateway.seen.map(({ headers }) => headers.get("If-Match"))).toEqual(['"7"', '"7"']);
});

test.each([
  ["the caller has chosen it", [], { idempotencyKey: "own" }],
  ["an earlier attempt may have been executed", [lost], {}],
])("a change keeps the key that a mixed quorum refuses if %s", async (_, before, options) => {
  const gateway = new FakeGateway().give(...before, failure(422, 42202));
  expect((await failed(gateway.client().topics.create(TOPIC, options))).errorCode).toBe(42202);
  expect(gateway.seen).toHaveLength(before.length + 1);
});

test("the client calls a token function for each attempt", async () => {
  const gateway = new FakeGateway().give(lost, json(TOPIC));
  const token = vi.fn().mockReturnValueOnce("old").mockResolvedValueOnce("new\n");
  await settled(gateway.client({ token }).topics.create(TOPIC));
  const sent = gateway.seen.map(({ headers }) => headers.get("Authorization"));
  expect(sent).toEqual(["Bearer old", "Bearer new"]);
});

test.each([
  ["throws", () => Promise.reject(new Error("no file")), "no file"],
  ["hangs", () => new Promise<string>(() => undefined), "no response within 50 ms"],
  ["returns two lines", () => "secret\nsecret", "it must be one line of ASCII"],
])("a call fails without a request if the token function %s", async (_, token, reason) => {
  const gateway = new FakeGateway();
  const error = await failed(gateway.client({ token, tryTimeoutMs: 50 }).topics.create(TOPIC));
  expect(error.message).toBe(`Cannot send the request: no usable access token (${reason}).`);
  expect([error.isOutcomeUnknown, gateway.seen]).toEqual([false, []]);
});

test("the outcome of a lost attempt stays unknown if the token function fails afterwards", async () => {
  const token = vi.fn().mockReturnValueOnce("old").mockRejectedValue(new Error("no file"));
  const client = new FakeGateway().give(lost).client({ token });
  expect((await failed(client.topics.create(TOPIC))).isOutcomeUnknown).toBe(true);
});

test("the outcome of a change is unknown if a proxy has cut its successful response", async () => {
  const gateway = new FakeGateway().give(async () => new Response('{"tok', { status: 201 }));
  const error = await failed(gateway.client().accessTokens.create({ principal: "User:a" }));
  expect([error.isOutcomeUnknown, gateway.seen.length]).toEqual([true, 1]);
});

test("a call reports its 503 if the retry times out, but not if the retry cannot connect", async () => {
  const callWith = (second: typeof silent) =>
    failed(
      new FakeGateway()
        .give(failure(503, 50003), second)
        .client()
        .topics.create(TOPIC, { maxTries: 2, timeoutMs: 2000 }),
    );
  expect(await callWith(silent)).toMatchObject({ status: 503, isOutcomeUnknown: true });
  expect(await callWith(lost)).toMatchObject({ status: null, isOutcomeUnknown: true });
});
