/** Creating the cluster with the bootstrap token, and the first access token. */

import { expect, test } from "vitest";
import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import { firstAccessToken, tokenIdOf } from "../../../../workers/gateway/auth/bootstrap.ts";
import {
  BOOTSTRAP_TOKEN,
  LiveGateway,
  type LiveOptions,
  WITH_AUTHORIZER,
} from "../live-gateway.ts";

const REQUIRED = { "quorate.http.authentication.required": "true" };

function unformatted(bootstrapToken: string | null = BOOTSTRAP_TOKEN): LiveGateway {
  const options: LiveOptions = { properties: REQUIRED };
  return new LiveGateway(31, bootstrapToken === null ? options : { ...options, bootstrapToken });
}

interface Created {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

function sendCreation(
  gateway: LiveGateway,
  bearer: string | null,
  extra: object = {},
  headers: Readonly<Record<string, string>> = {},
): Promise<Response> {
  const { controllers } = gateway.cluster.document;
  return gateway.raw("/kafka/v3/clusters", {
    method: "POST",
    headers: {
      "Content-Type": "application/json",
      ...(bearer === null ? {} : { Authorization: `Bearer ${bearer}` }),
      ...headers,
    },
    body: JSON.stringify({
      controllers: controllers.map(({ id, host, port }) => ({ id, host, port })),
      ...extra,
    }),
  });
}

async function create(...request: Parameters<typeof sendCreation>): Promise<Created> {
  const response = await sendCreation(...request);
  return { status: response.status, body: (await response.json()) as Created["body"] };
}

async function caller(gateway: LiveGateway, clusterId: unknown, token: unknown) {
  const headers = { Authorization: `Bearer ${token}` };
  const response = await gateway.raw(`/kafka/v3/clusters/${clusterId}/caller`, { headers });
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

test("creating the cluster with the bootstrap token returns the administrator's access token, also for a retry", async () => {
  const gateway = unformatted();
  const { status, body } = await create(gateway, BOOTSTRAP_TOKEN);
  expect(status).toBe(201);
  expect(body.access_token).toMatch(/^kr_[A-Za-z0-9_-]{12}_[A-Za-z0-9_-]{43}$/);
  const who = await caller(gateway, body.cluster_id, body.access_token);
  expect(who).toMatchObject({ status: 200, body: { principal: "User:admin" } });
  expect(await create(gateway, BOOTSTRAP_TOKEN)).toEqual({ status, body });
});

test("only the response to a repeated creation has the header Idempotency-Replayed", async () => {
  const gateway = unformatted();
  const send = async () =>
    (await sendCreation(gateway, BOOTSTRAP_TOKEN)).headers.get("Idempotency-Replayed");
  expect([await send(), await send()]).toEqual([null, "true"]);
});

test("a 401 response says in a header which kind of token is needed", async () => {
  const gateway = unformatted();
  const reasonOf = ({ status, headers }: Response) => [status, headers.get("Quorate-Error-Reason")];
  expect(reasonOf(await sendCreation(gateway, null))).toEqual([401, "bootstrap-token-required"]);
  const { body } = await create(gateway, BOOTSTRAP_TOKEN);
  const path = `/kafka/v3/clusters/${body.cluster_id}/topics`;
  const headers = { Authorization: `Bearer ${BOOTSTRAP_TOKEN}` };
  expect(reasonOf(await gateway.raw(path, { headers }))).toEqual([401, "not-an-access-token"]);
  expect(reasonOf(await gateway.raw(path, {}))).toEqual([401, null]);
});

test("a different create request for an existing cluster returns no access token", async () => {
  const gateway = unformatted();
  const { body } = await create(gateway, BOOTSTRAP_TOKEN);
  for (const extra of [
    { cluster_id: "AAAAAAAAAAAAAAAAAAAAAQ" },
    { controllers: [{ id: 1, host: "elsewhere", port: 9093 }] },
    { release: "3.9" },
  ]) {
    const other = await create(gateway, BOOTSTRAP_TOKEN, extra);
    expect([extra, other.status]).toEqual([extra, 409]);
    expect(JSON.stringify(other.body)).not.toContain("kr_");
  }
  const as = await create(gateway, String(body.access_token));
  expect([as.status, JSON.stringify(as.body)]).toEqual([409, expect.not.stringContaining("kr_")]);
});

test("a retried create returns the same access token when the reply of the last controller was lost", async () => {
  const gateway = unformatted();
  let formatted = 0;
  gateway.intercept = (call, request): ApiReply => {
    const reply = call();
    if (request.kind === "format") formatted += 1;
    if (formatted === 3) throw new Error("Network connection lost.");
    return reply;
  };
  expect((await create(gateway, BOOTSTRAP_TOKEN)).status).toBe(503);
  gateway.intercept = null;
  const { status, body } = await create(gateway, BOOTSTRAP_TOKEN);
  expect(status).toBe(201);
  expect((await caller(gateway, body.cluster_id, body.access_token)).status).toBe(200);
});

test("a retried create is a conflict after the first access token was rotated", async () => {
  const gateway = unformatted();
  const { body } = await create(gateway, BOOTSTRAP_TOKEN);
  const [clusterId, token] = [String(body.cluster_id), String(body.access_token)];
  const post = (path: string, bearer: string) =>
    gateway.raw(`/kafka/v3/clusters/${clusterId}/access-tokens${path}`, {
      method: "POST",
      headers: { "Content-Type": "application/json", Authorization: `Bearer ${bearer}` },
      body: "{}",
    });
  const spare = (await (await post("", token)).json()) as { access_token: string };
  expect((await post(`/${token.slice(3, 15)}/rotation`, spare.access_token)).status).toBe(200);
  const again = await create(gateway, BOOTSTRAP_TOKEN);
  expect([again.status, JSON.stringify(again.body)]).toEqual([
    409,
    expect.not.stringContaining("kr_"),
  ]);
});

test("a retried create is a conflict after the first access token was revoked", async () => {
  const gateway = await LiveGateway.secured();
  const tokenId = String(gateway.token).slice(3, 15);
  gateway.token = await gateway.makeToken("User:admin");
  expect((await gateway.ask("DELETE", `/access-tokens/${tokenId}`)).status).toBe(204);
  const again = await create(gateway, BOOTSTRAP_TOKEN);
  expect([again.status, again.body.message]).toEqual([
    409,
    expect.stringMatching(/^A cluster already exists/),
  ]);
});

test("a bootstrap token with characters that are invalid in a header is reported", async () => {
  for (const secret of ["a pass phrase that is long enough, with spaces", `"${BOOTSTRAP_TOKEN}"`]) {
    const { status, body } = await create(unformatted(secret), BOOTSTRAP_TOKEN);
    expect([status, body.message]).toEqual([
      401,
      expect.stringContaining("Invalid BOOTSTRAP_TOKEN: expected at least 32 letters and digits"),
    ]);
  }
});

test("a cluster cannot be created with another administrator", async () => {
  const { status, body } = await create(unformatted(), BOOTSTRAP_TOKEN, {
    admin_principal: "User:root",
  });
  expect([status, body.message]).toEqual([400, expect.stringContaining("admin_principal")]);
});

test("an interrupted create that is retried returns the same access token", async () => {
  const gateway = unformatted();
  let formatted = 0;
  gateway.intercept = (call, request): ApiReply => {
    if (request.kind !== "format") return call();
    formatted += 1;
    if (formatted > 1) throw new Error("Network connection lost.");
    return call();
  };
  expect((await create(gateway, BOOTSTRAP_TOKEN)).status).toBe(503);
  gateway.intercept = null;
  const { status, body } = await create(gateway, BOOTSTRAP_TOKEN);
  expect(status).toBe(201);
  const { token } = await firstAccessToken(BOOTSTRAP_TOKEN, String(body.cluster_id));
  expect(body.access_token).toBe(`kr_${token.tokenId}_${token.secret}`);
  expect((await caller(gateway, body.cluster_id, body.access_token)).status).toBe(200);
});

test("the bootstrap token authorizes only creating the cluster", async () => {
  const gateway = unformatted();
  const { body } = await create(gateway, BOOTSTRAP_TOKEN);
  expect((await caller(gateway, body.cluster_id, BOOTSTRAP_TOKEN)).status).toBe(401);
  const list = await gateway.raw("/kafka/v3/clusters", {
    headers: { Authorization: `Bearer ${BOOTSTRAP_TOKEN}` },
  });
  expect(list.status).toBe(401);
});

const MISSING = "The bootstrap token is required to create the cluster.";
const WRONG = "The token is not the bootstrap token of this deployment.";

test.each([
  ["no token", null, MISSING],
  ["another token", `${BOOTSTRAP_TOKEN}x`, WRONG],
  ["a truncated bootstrap token", BOOTSTRAP_TOKEN.slice(0, -1), WRONG],
])("%s does not authorize creating the cluster", async (_, bearer, problem) => {
  const gateway = unformatted();
  const { status, body } = await create(gateway, bearer);
  expect([status, body.error_code]).toEqual([401, 40101]);
  expect(body.message).toContain(problem);
  for (const id of gateway.cluster.ids) expect(gateway.cluster.status(id).document).toBe(null);
});

test("without a cluster, a create request with an access token is told to use the bootstrap token", async () => {
  const { status, body } = await create(unformatted(), `kr_${"i".repeat(12)}_${"s".repeat(43)}`);
  expect(status).toBe(401);
  expect(body.message).toContain(MISSING);
});

test.each([
  [null, "The secret BOOTSTRAP_TOKEN is not set"],
  ["x".repeat(31), "Invalid BOOTSTRAP_TOKEN: expected at least 32 letters and digits"],
])(
  "with BOOTSTRAP_TOKEN %j creating the cluster fails with instructions to set it",
  async (secret, message) => {
    const gateway = unformatted(secret);
    for (const bearer of [null, secret]) {
      const { status, body } = await create(gateway, bearer);
      expect(status).toBe(401);
      if (bearer !== null) continue;
      expect(body.message).toContain(message);
      expect(body.message).toContain("npx wrangler secret put BOOTSTRAP_TOKEN");
      expect(body.message).toMatch(/at least 32.*\.dev\.vars/);
    }
    for (const id of gateway.cluster.ids) expect(gateway.cluster.status(id).document).toBe(null);
  },
);

test("a second create request gets 409 for an administrator and 403 for other principals", async () => {
  const properties = { ...WITH_AUTHORIZER, "super.users": "User:admin" };
  const gateway = await LiveGateway.secured(31, { properties });
  const other = await gateway.makeToken("User:alice");
  expect((await create(gateway, gateway.token)).status).toBe(409);
  expect((await create(gateway, other)).status).toBe(403);
});

test("without authentication creating the cluster returns no access token", async () => {
  const gateway = new LiveGateway(31, { bootstrapToken: BOOTSTRAP_TOKEN });
  const { status, body } = await create(gateway, null);
  expect(status).toBe(201);
  expect(body).not.toHaveProperty("access_token");
});

test("creating the cluster does not support Idempotency-Key", async () => {
  const key = { "Idempotency-Key": "k" };
  const { status, body } = await create(unformatted(), BOOTSTRAP_TOKEN, {}, key);
  expect(status).toBe(400);
  expect(body.message).toContain("no cluster exists that could store it.");
});

test("token ids never begin with a dash", async () => {
  for (let first = 0; first < 256; first++) {
    expect(tokenIdOf(new Uint8Array(9).fill(first))).toMatch(/^[A-Za-z0-9_][A-Za-z0-9_-]{11}$/);
  }
  for (let cluster = 0; cluster < 200; cluster++) {
    const { token, first } = await firstAccessToken(BOOTSTRAP_TOKEN, `cluster-${cluster}`);
    expect(token.tokenId).not.toMatch(/^-/);
    expect(first.tokenId).toBe(token.tokenId);
  }
});

// A cluster stores only the hash, so a later build must derive the same token to show it again.
test("every build derives the same first access token", async () => {
  const { token, first } = await firstAccessToken(BOOTSTRAP_TOKEN, "uzkcwBgESdeZN5xUMcTqQw");
  expect([token, first.secretHash]).toEqual([
    { tokenId: "9swE2q8AttvC", secret: "YpB8lLwffzS2MeL8rlHDzHj_xHss1aV8sWcqhKWhP0M" },
    "3d0885584b6927ccb4ae836c5701035c7a64224b2cf532e8d1e1299250edbf26",
  ]);
});
