/**
 * A Java client that OpenAPI Generator makes of the served document works with a deployment under
 * Miniflare.
 */

import { once } from "node:events";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, get } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { type Document, endpointsOf, typeOf } from "../../../tools/openapi-types.ts";
import { runJava } from "../../harness/kafka/jvm.ts";
import { pomOf, runMaven } from "../../harness/kafka/releases.ts";
import { quorate, testFolder } from "../../support/command.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";
import { EXAMPLES } from "../../unit/gateway/every-operation.ts";

const GENERATOR = "org.openapitools:openapi-generator-cli:7.27.0";
/** Those of the pom.xml that the generator writes. */
const LIBRARIES = [
  "com.fasterxml.jackson.core:jackson-databind:2.21.8",
  "com.fasterxml.jackson.datatype:jackson-datatype-jsr310:2.21.8",
  "org.openapitools:jackson-databind-nullable:0.2.13",
  "com.google.code.findbugs:jsr305:3.0.2",
  "jakarta.annotation:jakarta.annotation-api:1.3.5",
];
/** The examples that create what the reads need. */
const CHANGES =
  `createTopic startReassignment setTopicConfig setClusterConfig setBrokerConfig setGroupConfig setClientMetricsConfig
  createAcl setScramCredential alterClientQuotas startOperation startVerification`.split(/\s+/);
const WIDE_PARTITIONS = 2100;

async function java(
  classpath: string,
  command: readonly string[],
  input = "",
  flags: string[] = [],
): Promise<string> {
  const { exitCode, stdout, stderr } = await runJava(
    { classpath, command, flags },
    { timeoutMs: 300_000, input },
  );
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

async function download(
  folder: string,
  name: string,
  artifacts: readonly string[],
): Promise<string> {
  writeFileSync(join(folder, "pom.xml"), pomOf(artifacts));
  await runMaven(folder, join(folder, name), name);
  return globSync(join(folder, name, "*.jar")).join(":");
}

/**
 * Generates the client with default options, and compiles it with the programs of this folder.
 * Returns the class path.
 */
async function buildClient(folder: string, document: string): Promise<string> {
  const [input, sources, classes] = [
    join(folder, "openapi.json"),
    join(folder, "client"),
    join(folder, "classes"),
  ];
  writeFileSync(input, document);
  const options = ["-g", "java", "--library", "native", "-i", input, "-o", sources];
  const generator = await download(folder, "generator", [GENERATOR]);
  await java(generator, ["org.openapitools.codegen.OpenAPIGenerator", "generate", ...options]);
  const libraries = await download(folder, "libraries", LIBRARIES);
  const files = globSync([
    join(sources, "src/main/**/*.java"),
    join(import.meta.dirname, "*.java"),
  ]);
  await java(libraries, [
    "com.sun.tools.javac.Main",
    "-parameters",
    "-cp",
    libraries,
    "-d",
    classes,
    ...files,
  ]);
  return `${classes}:${libraries}`;
}

/**
 * Forwards GET requests, and keeps each response body, because a second request could get other
 * times.
 */
async function recordingProxy(target: string) {
  const bodies: Buffer[][] = [];
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    bodies.push(chunks);
    const { authorization = "", accept = "" } = request.headers;
    const forwarded = get(
      target + request.url,
      { headers: { authorization, accept } },
      (answer) => {
        answer.on("data", (chunk) => chunks.push(chunk));
        answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
      },
    );
    response.once("close", () => forwarded.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, bodies };
}

/**
 * Without what Java's types do not tell apart: a null, an empty list or map, and an absent field.
 */
function normalized(value: unknown): unknown {
  const isEmpty = (one: unknown) =>
    one === null || (typeof one === "object" && Object.keys(one).length === 0);
  return JSON.parse(JSON.stringify(value), (_, inner) => (isEmpty(inner) ? undefined : inner));
}

function sentValue(mediaType: string, body: Buffer): unknown {
  const text = body.toString();
  if (mediaType === "application/json") return JSON.parse(text);
  if (mediaType === "text/plain") return text;
  const lines =
    mediaType === "text/event-stream"
      ? text.match(/(?<=^data: ).*/gm)!.slice(0, 3)
      : text.match(/.+/g)!;
  return lines.map((line) => JSON.parse(line));
}

test("a generated Java client runs a broker, reads the failures of batches, calls every read, and downloads a backup that restores", async () => {
  const folder = testFolder();
  const { url, owner, create } = await deploy();
  const document = await (await fetch(`${url}/openapi.json`)).text();
  const operations = endpointsOf(JSON.parse(document) as Document);
  const classpath = await buildClient(folder, document);
  const properties = {
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "super.users": "User:admin",
    "broker.session.timeout.ms": "600000",
  };
  const { token, client } = await create("default", { properties });
  const clusterId = await client.cluster.id();

  expect(
    (await java(classpath, ["BrokerLife", url, token, clusterId])).trimEnd().split("\n"),
  ).toEqual([
    "behind: metadata",
    "created: leader 101, ISR [101, 102]",
    "shrunk: leader 101, ISR [101]",
    "expanded: leader 101, ISR [101, 102]",
    "producer ids: 1000",
    "shutdown waits for: [102]",
    "may stop: true",
    "stopped: leader 102, ISR [102]",
    "fenced: false",
    "returned: leader 102, ISR [102, 101]",
    "old epoch: 40903",
  ]);
  expect((await java(classpath, ["Batches", url, token, clusterId])).trimEnd().split("\n")).toEqual(
    [
      "failed ACLs: []",
      "failed ACLs: [1 40002]",
      "failed topics: []",
      "failed topics: [absent 40403]",
      "status 404: [absent, missing]",
    ],
  );

  const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
  const { broker_epoch } = (await client.brokers.register({ broker_id: 103, listeners })).value;
  await client.brokers.heartbeat(103, { broker_epoch, current_metadata_offset: broker_epoch });
  const onOneBroker = Array.from({ length: WIDE_PARTITIONS }, (_, index) => [index, [101]]);
  const wide = await client.topics.create({
    topic_name: "wide",
    replicas_assignments: Object.fromEntries(onOneBroker),
  });
  for (const { operationId, params, body } of EXAMPLES.filter((one) =>
    CHANGES.includes(one.operationId),
  )) {
    const { method, path } = operations.find((one) => one.operationId === operationId)!;
    const target = path.replaceAll(/\{(\w+)\}/g, (_, name) => String(params?.[name] ?? clusterId));
    const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
    const response = await fetch(url + target, {
      method,
      headers,
      body: JSON.stringify(body) ?? null,
    });
    expect(response.ok, await response.text()).toBe(true);
  }
  await owner.registry.register("restored", { properties });
  const { value: caller, offset } = await client.caller();
  const known = {
    cluster_id: clusterId,
    cluster_name: "default",
    token_id: caller.token_id,
    snapshot_name: (await client.snapshots.create()).value.name,
    from: wide.offset,
    to: offset,
  };

  const proxy = await recordingProxy(url);
  const reads = operations.filter(({ method }) => method === "GET");
  const inputs = reads.map(({ operationId, tags: [tag = ""], responses }) => {
    const { params, query: { page_size: _, ...query } = {} } =
      EXAMPLES.find((one) => one.operationId === operationId) ?? {};
    const named = Object.entries({ ...params, ...query, ...known });
    const itemSchema = Object.values(responses[200]?.content ?? {})[0]?.["x-item-schema"];
    const isRestore = operationId === "getRestore";
    return {
      operationId,
      api: `${tag.replace(/ (.)/, (_, letter) => letter.toUpperCase())}Api`,
      url: isRestore ? `${proxy.url}/clusters/restored` : proxy.url,
      authorization: `Basic ${btoa(`any:${isRestore || tag === "Registry" ? DEPLOYMENT_TOKEN : token}`)}`,
      arguments: Object.fromEntries(
        named.map(([name, value]) => [
          name.replaceAll(/_(.)/g, (_, letter) => letter.toUpperCase()),
          value,
        ]),
      ),
      itemType: itemSchema && typeOf(itemSchema),
    };
  });
  const output = await java(classpath, ["Reads"], JSON.stringify(inputs), [
    `-Djava.io.tmpdir=${folder}`,
  ]);
  const results = output
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  const resultOf = (id: string) => results[reads.findIndex((one) => one.operationId === id)];
  expect(
    results.map(({ status, failure }, index) => [reads[index]?.operationId, status, failure]),
  ).toEqual(reads.map(({ operationId }) => [operationId, 200, undefined]));
  for (const [index, { operationId, responses }] of reads.entries()) {
    const [mediaType] = Object.keys(responses[200]?.content ?? {});
    const [{ file, value }, sent] = [results[index], Buffer.concat(proxy.bodies[index]!)];
    if (mediaType === "application/octet-stream")
      expect.soft(readFileSync(file).equals(sent), operationId).toBe(true);
    else if (mediaType !== undefined)
      expect.soft(normalized(value), operationId).toEqual(normalized(sentValue(mediaType, sent)));
  }
  const replicas: { topic_name: string }[] = resultOf("listBrokerReplicas").value.data;
  expect(replicas.filter(({ topic_name }) => topic_name === "wide")).toHaveLength(WIDE_PARTITIONS);

  const restore = [
    "restore",
    resultOf("downloadBackup").file,
    "--url",
    url,
    "--cluster",
    "restored",
  ];
  const risks = ["--accept", "unverified,source-running", "--execute"];
  const { status, stdout, stderr } = quorate([...restore, ...risks], {
    env: { BOOTSTRAP_TOKEN: DEPLOYMENT_TOKEN },
  });
  expect(status, stderr).toBe(0);
  const restored = new QuorateClient({ url, cluster: "restored", token: stdout });
  const topicsOf = async (one: QuorateClient) =>
    (await one.topics.list().all()).map((topic) => [
      topic.topic_name,
      topic.topic_id,
      topic.partitions_count,
    ]);
  expect(await topicsOf(restored)).toEqual(await topicsOf(client));
});
