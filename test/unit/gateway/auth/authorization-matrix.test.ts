/**
 * Authorization of every endpoint: refused without a token, without the permission of the route and
 * with a similar permission; allowed with the required one. Runs on complete controllers, with
 * and without Kafka's authorizer.
 */
import { beforeAll, describe, expect, test } from "vitest";
import { ROUTES } from "../../../../workers/gateway/route-table.ts";
import { EXAMPLES, type Example } from "../every-operation.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";
import { requestOf, routeOf } from "../operation.ts";

const TESTER = "User:tester";
let gateway: LiveGateway;
let testerToken: string;
let address = 0;

interface Grant {
  readonly operation: string;
  readonly resource_type: string;
  readonly resource_name: string;
}

type Right = Exclude<(typeof ROUTES)[number]["permission"], "token" | null>;

/** The resource of the example, for endpoints that authorize each resource separately. */
const EACH: Readonly<Record<string, string>> = {
  TOPIC: "orders",
  GROUP: "g",
};

function grantOf({ operation, resourceType, resource }: Right, example: Example): Grant {
  const named = { ...example.params, ...example.query, ...(example.body as object | undefined) };
  const name = (): string => {
    if (resource === "cluster") return "kafka-cluster";
    if (resource === "each") return EACH[resourceType] ?? "";
    return String((named as Record<string, unknown>)[resource.name]);
  };
  return { operation, resource_type: resourceType, resource_name: name() };
}

/** For each ACL operation a similar one that does not imply it. */
const NEIGHBOURS: Readonly<Record<string, string>> = {
  DESCRIBE: "DESCRIBE_CONFIGS",
  DESCRIBE_CONFIGS: "DESCRIBE",
  ALTER: "ALTER_CONFIGS",
  ALTER_CONFIGS: "DESCRIBE_CONFIGS",
  CREATE: "ALTER",
  DELETE: "ALTER",
  CLUSTER_ACTION: "ALTER",
  READ: "DESCRIBE",
  WRITE: "READ",
  CREATE_TOKENS: "DESCRIBE_TOKENS",
};

/**
 * Permissions that differ from the required one in one respect: the operation, the resource or the
 * principal.
 */
function neighboursOf(grant: Grant): (Grant & { readonly principal?: string })[] {
  const operation = NEIGHBOURS[grant.operation];
  if (operation === undefined) throw new Error(`no neighbour of ${grant.operation}`);
  const isCluster = grant.resource_type === "CLUSTER";
  const other = isCluster
    ? { ...grant, resource_type: "TOPIC", resource_name: "kafka-cluster" }
    : { ...grant, resource_name: `${grant.resource_name}-2` };
  return [{ ...grant, operation }, other, { ...grant, principal: "User:somebody" }];
}

function aclOf({ principal = TESTER, ...grant }: Grant & { readonly principal?: string }) {
  return { ...grant, pattern_type: "LITERAL", principal, host: "*", permission: "ALLOW" };
}

/** Calls `run` while the tester has exactly these permissions. */
async function having(
  grants: readonly (Grant & { readonly principal?: string })[],
  run: () => Promise<void>,
): Promise<void> {
  const acls = grants.map(aclOf);
  const created = await gateway.ask("POST", "/acls:batch", { data: acls });
  expect(created.status).toBe(201);
  await run();
  for (const acl of acls) {
    const filter = new URLSearchParams(acl);
    expect((await gateway.ask("DELETE", `/acls?${filter}`)).status).toBe(200);
  }
}

interface Answered {
  readonly status: number;
  readonly text: string;
  readonly requestId: string;
}

/**
 * Sends an example, each time from another address, so that the limit on failed authentications is
 * not reached.
 */
async function send(example: Example, token: string | null): Promise<Answered> {
  const { target, init } = requestOf(gateway, example);
  address += 1;
  const headers: Record<string, string> = {
    ...(init.headers as Record<string, string>),
    "CF-Connecting-IP": `10.0.${address >> 8}.${address & 255}`,
    Authorization: token === null ? "" : `Bearer ${token}`,
  };
  if (token === null) delete headers.Authorization;
  const before = gateway.token;
  gateway.token = null;
  const response = await gateway.raw(target, { ...init, headers });
  gateway.token = before;
  const isStream = response.headers.get("Content-Type")?.startsWith("text/event-stream") ?? false;
  const text = isStream ? "" : await response.text();
  if (isStream) await response.body?.cancel();
  return {
    status: response.status,
    text,
    requestId: response.headers.get("X-Request-Id") ?? "",
  };
}

/** Expects that the request is refused, or that a list omits all of its resources. */
function expectNothing({ operationId }: Example, answered: Answered, what: string): void {
  const { permission, method } = routeOf(operationId);
  const isEach = permission !== null && permission !== "token" && permission.resource === "each";
  if (!isEach || method !== "GET") {
    expect(answered.status, `${what}: ${answered.text}`).toBe(403);
    expect(JSON.parse(answered.text)).toMatchObject({ error_code: 40301 });
    return;
  }
  const body = JSON.parse(answered.text) as { data?: unknown[] };
  expect(answered.status, `${what}: ${answered.text}`).toBe(200);
  expect(body.data, what).toEqual([]);
}

function auditOf(requestId: string): Record<string, unknown>[] {
  return gateway.cluster.logged
    .filter(({ event, fields }) => event === "audit" && fields.requestId === requestId)
    .map(({ fields }) => fields);
}

test("the authorization matrix covers every route", () => {
  const operations = ROUTES.map(({ operationId }) => operationId);
  const examples = EXAMPLES.map(({ operationId }) => operationId);
  expect(examples.toSorted()).toEqual(operations.toSorted());
});

/**
 * Requests that change no metadata of a running cluster, and routine requests of brokers, which are
 * too frequent for the audit log.
 */
const NOT_AUDITED = new Set([
  "createCluster",
  "createSnapshot",
  "startVerification",
  "uploadRestorePart",
  "finishRestore",
  "sendHeartbeat",
  "changeIsrs",
  "assignDirectories",
  "allocateProducerIds",
]);

describe.each([
  ["with an authorizer", { ...WITH_AUTHORIZER, "super.users": "User:admin" }],
  ["without an authorizer", {}],
])("%s", (_, properties) => {
  beforeAll(async () => {
    gateway = await LiveGateway.secured(83, { metadataVersion: 33, properties });
    await gateway.join(101, 102);
    testerToken = await gateway.makeToken(TESTER);
    await gateway.makeToken("User:alice");
  });

  test.each(EXAMPLES)("$operationId needs exactly its permission", expectAuthorization);
});

async function expectAuthorization(example: Example): Promise<void> {
  const { permission, secondPermission, method } = routeOf(example.operationId);
  const expected = example.status ?? 200;
  if (permission === null) {
    expect((await send(example, null)).status).toBe(expected);
    return;
  }
  const nobody = await send(example, null);
  expect(nobody.status, "without a token").toBe(401);
  const wrong = await send(
    example,
    `${testerToken.slice(0, -1)}${testerToken.endsWith("A") ? "B" : "A"}`,
  );
  expect(wrong.status, "with a wrong secret").toBe(401);
  expect(JSON.parse(wrong.text)).toMatchObject({ error_code: 40101 });
  if (permission === "token") {
    expect((await send(example, testerToken)).status).toBe(expected);
    return;
  }
  const isAudited = method !== "GET" && !NOT_AUDITED.has(example.operationId);
  const denied = await send(example, testerToken);
  expectNothing(example, denied, "without a right");
  if (denied.status === 403) {
    const named = [permission, secondPermission ?? permission].map(
      (one) => `${one.operation} permission on the ${one.resourceType.toLowerCase()}`,
    );
    expect(denied.text).toMatch(new RegExp(named.join("|")));
  }
  if (isAudited) {
    const [line, ...more] = auditOf(denied.requestId);
    expect(line).toMatchObject({ principal: TESTER, outcome: "denied" });
    expect(more).toEqual([]);
  }
  const grant = grantOf(permission, example);
  const second = secondPermission === undefined ? [] : [grantOf(secondPermission, example)];
  for (const neighbour of neighboursOf(grant)) {
    await having([neighbour, ...second], async () => {
      expectNothing(example, await send(example, testerToken), JSON.stringify(neighbour));
    });
  }
  for (const neighbour of second.flatMap(neighboursOf)) {
    await having([grant, neighbour], async () => {
      expectNothing(example, await send(example, testerToken), JSON.stringify(neighbour));
    });
  }
  await having([grant, ...second], async () => {
    const allowed = await send(example, testerToken);
    expect(allowed.status, allowed.text).toBe(expected);
    if (permission.resource === "each" && expected === 200) {
      expect((JSON.parse(allowed.text) as { data: unknown[] }).data.length).toBeGreaterThan(0);
    }
    if (expected === 207) {
      const { failures } = JSON.parse(allowed.text) as { failures: { topic_name: string }[] };
      expect(failures.map(({ topic_name: name }) => name)).toEqual(["no"]);
    }
    if (!isAudited) return;
    const [line, ...more] = auditOf(allowed.requestId);
    expect(line).toMatchObject({ principal: TESTER, requestId: allowed.requestId });
    if (expected < 207) expect(line?.outcome).not.toBe("denied");
    expect(more).toEqual([]);
  });
}
