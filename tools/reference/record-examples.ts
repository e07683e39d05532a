/**
 * Prints the examples of the OpenAPI document. It sends the example requests of the tests to a
 * cluster in virtual time, and keeps the first success of each operation. If an operation gets no
 * useful example, it says why and exits with 1. It runs as a process of its own, because it
 * replaces the clock and the random source.
 */

import { createHash } from "node:crypto";
import { Prng } from "../../src/base/prng.ts";
import { EXAMPLES, type Example } from "../../test/unit/gateway/every-operation.ts";
import {
  BOOTSTRAP_TOKEN,
  LiveGateway,
  WITH_AUTHORIZER,
} from "../../test/unit/gateway/live-gateway.ts";
import { readSome, requestOf } from "../../test/unit/gateway/operation.ts";
import { defaultControllerIds } from "../../workers/bindings/placement.ts";
import { AUTHENTICATION_REQUIRED } from "../../workers/gateway/auth/access.ts";
import type { RecordedExample } from "../../workers/gateway/docs/openapi.ts";
import { DEPLOYMENT_ROUTES } from "../../workers/gateway/registry/deployment-routes.ts";
import { clientCall } from "../client-methods.ts";
import { apiDocument, endpointsOf } from "../openapi-types.ts";
import { exampleProblem } from "./example-problem.ts";
import { WRITTEN_EXAMPLES } from "./written-examples.ts";

const ORIGIN = "http://127.0.0.1:8080";
const STREAM_LINES = 3;
const IDS = defaultControllerIds();
const CONTROLLERS = IDS.map((id, index) => ({ id, host: "127.0.0.1", port: 9093 + index }));
const WITH_BOOTSTRAP_TOKEN = { Authorization: `Bearer ${BOOTSTRAP_TOKEN}` };

const recorded = new Map(Object.entries(WRITTEN_EXAMPLES));
/** Many requests are meant to fail, so a failure matters only if its operation never succeeds. */
const failures: { readonly operationId: string; readonly line: string }[] = [];

function newGateway(): LiveGateway {
  const properties = {
    ...WITH_AUTHORIZER,
    "super.users": "User:admin",
    [AUTHENTICATION_REQUIRED]: "true",
  };
  const gateway = new LiveGateway(21, {
    controllers: IDS,
    properties,
    bootstrapToken: BOOTSTRAP_TOKEN,
  });
  Date.now = () => gateway.cluster.nowMs;
  return gateway;
}

/** Returns a gateway with a new cluster, and with the access token of the cluster's creator. */
async function newCluster(): Promise<LiveGateway> {
  const gateway = newGateway();
  const { clusterId: cluster_id } = gateway.cluster.document;
  const body = { cluster_id, metadata_version: 33, controllers: CONTROLLERS };
  const example = { operationId: "createCluster", body, headers: WITH_BOOTSTRAP_TOKEN };
  gateway.token = (await record(gateway, example)).access_token;
  return gateway;
}

/** Returns the whole body of a JSON response. */
// biome-ignore lint/suspicious/noExplicitAny: later requests use any field of it.
async function record(gateway: LiveGateway, example: Example): Promise<any> {
  const { target, init } = requestOf(gateway, example);
  const sent = await gateway.raw(ORIGIN + target, init);
  const response = await contentOf(sent);
  const { operationId } = example;
  if (!sent.ok) {
    const line = `${init.method} ${target} failed with ${sent.status}: ${JSON.stringify(response)}`;
    failures.push({ operationId, line });
  } else if (!recorded.has(operationId)) {
    const shown = { target, body: example.body, status: sent.status };
    recorded.set(operationId, { ...shown, response: shortened(response) });
  }
  return response;
}

async function contentOf(response: Response): Promise<unknown> {
  const type = response.headers.get("Content-Type") ?? "";
  if (type.startsWith("application/json")) return response.json();
  if (type === "" || type === "application/octet-stream") return response.body?.cancel();
  const separator = type === "text/event-stream" ? "\n\n" : "\n";
  const text = await readSome(response, (start) => start.split(separator).length > STREAM_LINES);
  return text.split(separator).slice(0, STREAM_LINES).join(separator) + separator;
}

/** Keeps the first item of each list of objects. */
function shortened(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return typeof value[0] === "object" ? [shortened(value[0])] : value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, shortened(inner)]));
}

/**
 * Creates what the example requests need, and then sends them. The first part also gives us the
 * examples that fail in the tests, because a success needs a value from an earlier response or a
 * quiet cluster.
 */
async function recordCluster(): Promise<void> {
  const gateway = await newCluster();
  const send = (operationId: string, rest: Omit<Example, "operationId">) =>
    record(gateway, { operationId, ...rest });
  const followerId = IDS.find((id) => id !== gateway.cluster.leader());
  await send("transferLeadership", { body: { controller_id: followerId } });
  const registrations = [];
  for (const broker_id of [101, 102]) {
    const listeners = [{ name: "HTTP", host: `broker-${broker_id}.example.com`, port: 9100 }];
    const { broker_epoch, log_dirs } = await send("registerBroker", {
      body: { broker_id, listeners },
    });
    registrations.push({ broker_epoch, directory_id: log_dirs[0] });
    const body = { broker_epoch, current_metadata_offset: broker_epoch };
    await send("sendHeartbeat", { params: { broker_id }, body });
  }
  const [{ broker_epoch, directory_id } = {}] = registrations;
  const payments = { topic_name: "payments", replicas_assignments: { 0: [101, 102] } };
  const place = {
    topic_id: (await send("createTopic", { body: payments })).topic_id,
    partition_id: 0,
  };
  const asBroker = (operationId: string, more = {}) =>
    send(operationId, { params: { broker_id: 101 }, body: { broker_epoch, ...more } });
  const isrChange = { leader_epoch: 0, partition_epoch: 0, isr: [{ broker_id: 101 }] };
  await asBroker("changeIsrs", { partitions: [{ ...place, ...isrChange }] });
  await asBroker("assignDirectories", { partitions: [{ ...place, directory_id }] });
  await asBroker("allocateProducerIds");
  await send("deleteTopic", { params: { topic_name: "payments" } });
  gateway.cluster.run(1000);
  await gateway.makeToken("User:alice");
  for (const example of EXAMPLES) {
    const hasController = example.status === undefined && example.params?.controller_id;
    const params = { ...example.params, ...(hasController && { controller_id: IDS[0] ?? 0 }) };
    await record(gateway, { ...example, params });
  }
  const listeners = [{ name: "HTTP", host: "broker-104.example.com", port: 9100 }];
  const body = { incarnation_id: "cdd2af10-8e25-46c5-9999-412fbead1fb1" };
  await send("registerBroker", { body: { broker_id: 104, listeners, ...body } });
  await send("reportCrash", { params: { broker_id: 104 }, body });
}

async function recordRestore(): Promise<void> {
  const source = await newCluster();
  const backup = Buffer.from(
    await (await source.raw(`${source.clusterPath}/backup`)).arrayBuffer(),
  );
  const start = backup.indexOf("\n") + 1;
  const { cluster_id, end_offset, epoch, size_bytes } = JSON.parse(
    backup.toString("utf8", 0, start),
  );
  const restore_id = createHash("sha256").update(backup.subarray(start)).digest("hex");
  const target = newGateway();
  const send = (operationId: string, body?: unknown, position = 0) =>
    record(target, {
      operationId,
      params: { restore_id, position },
      body,
      headers: WITH_BOOTSTRAP_TOKEN,
    });
  const part = (from: number, to?: number) => ({
    end_offset,
    epoch,
    data: backup.toString("base64", start + from, to && start + to),
  });
  await send("getRestore");
  // The first part is short, because it becomes the example.
  await send("uploadRestorePart", part(0, 48));
  await send("uploadRestorePart", part(48), 48);
  await send("finishRestore", {
    cluster_id,
    end_offset,
    epoch,
    size_bytes,
    controllers: CONTROLLERS,
  });
}

const prng = Prng.fromNumber(1);
// The gateway varies its pause before a retry, which would shift all later timestamps.
Math.random = () => 0.5;
crypto.getRandomValues = (array) => {
  const bytes = array as Uint8Array;
  bytes.set(bytes.map(() => prng.below(256)));
  return array;
};
// The restore comes first. Its examples contain a checksum of random ids, which any earlier
// request would change.
await recordRestore();
await recordCluster();

const document = apiDocument();
for (const { operationId, responses } of endpointsOf(document)) {
  if (!Object.keys(responses).some((status) => status.startsWith("2"))) continue;
  const failed = failures.filter((one) => one.operationId === operationId).map(({ line }) => line);
  const problem = exampleProblem(recorded.get(operationId), failed);
  if (problem === null) continue;
  process.stderr.write(`Cannot record an example of ${operationId}.\n${problem}\n\n`);
  process.exitCode = 1;
}
const lines = endpointsOf(document).flatMap((endpoint) => {
  const example: RecordedExample | undefined = recorded.get(endpoint.operationId);
  const client = DEPLOYMENT_ROUTES.find((one) => one.operationId === endpoint.operationId)?.client;
  if (example === undefined) return [];
  const call = client
    ? clientCall({ ...endpoint, client }, example, document.components.schemas)
    : undefined;
  return `"${endpoint.operationId}": ${JSON.stringify({ ...example, call })}`;
});
// Scanners would report a secret that looks real.
const json = lines.join(",\n").replaceAll(/(?<=kr_[\w-]{12}_)[\w-]{43}/g, "x".repeat(43));
process.stdout.write(`{\n${json}\n}\n`);
