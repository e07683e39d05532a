/**
 * The Helm chart on a Kubernetes node, with TLS, an authorizer, a stock broker and a client that
 * writes. The tests build on each other.
 */

import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { Authority } from "../harness/certificates.ts";
import { IMAGE } from "../harness/containers/images.ts";
import {
  apply,
  NODE_ADDRESS,
  STORAGE_CLASS,
  startKubernetes,
} from "../harness/containers/kubernetes.ts";
import type { Sandbox } from "../harness/containers/sandbox.ts";
import { toolRelease } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { ROOT } from "../support/command.ts";
import type { Write } from "./writer.ts";

const CHART = join(ROOT, "ops/chart");
const CLUSTER_ID = "bT0vXk3pQ8yJc1mR5uHw2A";
const HOST = "quorate.default.svc.cluster.local";
const PODS = ["quorate-3000", "quorate-3001", "quorate-3002"];
const PATIENT = { timeout: 600_000, interval: 5000 };
const [repository, tag] = IMAGE.split(":");
const VALUES = {
  clusterId: CLUSTER_ID,
  bootstrapTokenSecret: "bootstrap",
  image: { repository, tag, pullPolicy: "Never" },
  tls: { secret: "tls" },
  storage: { className: STORAGE_CLASS },
  antiAffinity: "preferred",
  // Four pods fit on two cores.
  resources: { requests: { cpu: "500m" } },
  properties: {
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "super.users": "User:admin;User:CN=quorate;User:CN=broker",
  },
};

const folder = makeTestFolder("kubernetes");
const authority = new Authority(join(folder.path, "certificates"));
let node: Sandbox;
let token: string;

const kubectl = (...args: string[]) => node.run(["kubectl", ...args]);
const helm = (command: string, ...args: string[]) =>
  node.run([
    "helm",
    command,
    "quorate",
    CHART,
    `--values=${node.write("values.json", VALUES)}`,
    ...args,
  ]);
const upgrade = (values: string) => helm("upgrade", "--reuse-values", `--set=${values}`);
const quorate = (...args: string[]) =>
  kubectl("exec", PODS[0]!, "--", "env", `QUORATE_TOKEN=${token}`, "quorate", ...args);
const linesOf = (name: string) =>
  readFileSync(join(folder.path, name), "utf8").split("\n").slice(0, -1);
const writes = (): Write[] => linesOf("env.log").map((line) => JSON.parse(line));

function secret(name: string, stringData: Record<string, string>) {
  return { apiVersion: "v1", kind: "Secret", metadata: { name }, stringData };
}

/** `path` is below the cluster, or a whole URL. */
async function get(path: string) {
  const url = URL.canParse(path)
    ? path
    : `https://${HOST}:8080/kafka/v3/clusters/${CLUSTER_ID}${path}`;
  const retries = [
    "--max-time",
    "60",
    "--retry",
    "100",
    "--retry-delay",
    "5",
    "--retry-all-errors",
  ];
  const options = ["-sSf", ...retries, "--cacert", authority.path, "--oauth2-bearer", token];
  return JSON.parse(await node.run(["curl", ...options, url]));
}

async function eventsOf(pod: string, name: string): Promise<{ isNew?: boolean }[]> {
  const lines = (await kubectl("logs", pod)).split("\n");
  return lines
    .filter((line) => line.startsWith(`{"event":"${name}"`))
    .map((line) => JSON.parse(line));
}

async function expectReady(...pods: string[]): Promise<void> {
  const states = () =>
    kubectl("get", "pods", ...pods, "--output=jsonpath={..containerStatuses[*].ready}");
  await expect.poll(states, PATIENT).toBe(pods.map(() => "true").join(" "));
}

/** The writer continues, none of its changes has failed, and the quorum has all of them. */
async function expectAllWrites(): Promise<void> {
  const before = writes().length;
  await expect.poll(() => writes().length, PATIENT).toBeGreaterThan(before + 5);
  const written = writes();
  expect(written.filter(({ error }) => error !== null)).toEqual([]);
  const stored = new Set<string>();
  for (let next: string | null = "/client-quotas"; next !== null;) {
    const { data, metadata } = await get(next);
    for (const { entity } of data) stored.add(entity.user);
    next = metadata.next;
  }
  expect(written.filter(({ user }) => !stored.has(user))).toEqual([]);
  await expect
    .poll(() => get("/brokers"), PATIENT)
    .toMatchObject({ data: [{ broker_id: 1, is_fenced: false }] });
}

/** With the properties that the chart has printed. */
async function startBroker(notes: string): Promise<void> {
  const printed = notes.match(/(?<=^ {2})controller\..*/gm) ?? [];
  const own = propertiesText(
    Object.entries({
      "process.roles": "broker",
      "node.id": "1",
      "initial.broker.registration.timeout.ms": "600000",
      "log.dirs": join(folder.path, "broker"),
      listeners: `PLAINTEXT://${NODE_ADDRESS}:9092`,
      "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
      ...authority.properties(authority.issue("broker")),
    }),
  );
  const file = node.write("broker.properties", [...printed, own].join("\n"));
  const java = [
    "java",
    "-Xmx384m",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-cp",
    (await toolRelease()).classpath,
  ] as const;
  await node.run([
    ...java,
    "kafka.tools.StorageTool",
    "format",
    `--cluster-id=${CLUSTER_ID}`,
    `--config=${file}`,
  ]);
  node.start([...java, "kafka.Kafka", file]);
}

beforeAll(async () => {
  node = await startKubernetes(folder.path);
  await kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted");
  const { storePath } = authority.issue("quorate", {
    hosts: [HOST, "*.quorate-nodes.default.svc.cluster.local"],
  });
  await apply(
    node,
    secret("bootstrap", { token: randomBytes(32).toString("hex") }),
    secret("tls", {
      "tls-combined.pem": readFileSync(storePath, "utf8"),
      "ca.crt": readFileSync(authority.path, "utf8"),
    }),
  );
});

beforeEach(({ task, onTestFailed }) => {
  const first = token === undefined ? 0 : writes().length;
  onTestFailed(async () => {
    process.stderr.write(await kubectl("describe", "pods"));
    process.stderr.write(
      await kubectl("logs", "--selector=app.kubernetes.io/name=quorate", "--prefix", "--tail=30"),
    );
  });
  return () => {
    const durations =
      token === undefined
        ? []
        : writes()
            .slice(first)
            .map(({ durationMs }) => durationMs);
    process.stdout.write(
      `${durations.length} writes, the longest ${Math.max(0, ...durations)} ms: ${task.name}\n`,
    );
  };
});

afterAll(async () => {
  await node?.close();
  folder.remove();
});

test("the schema refuses invalid values, and the API server accepts the defaults", async () => {
  for (const value of [
    "replicas=2",
    "clusterId=",
    "replica=3",
    "properties.listeners=a",
    "backup.enabled=true",
  ])
    await expect(helm("template", `--set=${value}`)).rejects.toThrow(
      "values don't meet the specifications",
    );
  await expect(helm("template", "--set=tls.secret=")).rejects.toThrow("Set tls.secret");
  await expect(helm("template", "--set=tls.enabled=false")).rejects.toThrow("Remove one of them");
  const defaults = await helm(
    "template",
    "--set=tls.secret=,tls.enabled=false,antiAffinity=required,replicas=5",
  );
  await node.run(
    ["kubectl", "apply", "--dry-run=server", "--validate=strict", "--filename=-"],
    defaults,
  );
  const monitor = await helm(
    "template",
    "--set=serviceMonitor.enabled=true,serviceMonitor.tokenSecret=a",
    "--show-only=templates/service-monitor.yaml",
  );
  expect(monitor).toContain(`serverName: ${HOST}`);
});

test("three pods form one quorum, which a broker joins", async () => {
  const notes = await helm("install");
  await expectReady(...PODS);
  token = await kubectl(
    "exec",
    PODS[0]!,
    "--",
    "quorate",
    "token",
    "first",
    "--cluster-id",
    CLUSTER_ID,
  );
  const variables = [
    `QUORATE_URL=https://${HOST}:8080`,
    `QUORATE_TOKEN=${token}`,
    `NODE_EXTRA_CA_CERTS=${authority.path}`,
  ];
  node.start([
    "env",
    ...variables,
    process.execPath,
    "--no-warnings",
    join(import.meta.dirname, "writer.ts"),
  ]);
  expect(await get("/quorum")).toMatchObject({
    voters: [3000, 3001, 3002].map((id) => ({ replica_id: id })),
  });
  await startBroker(notes);
  await expectAllWrites();
});

test("a rolling update stops a pod only when the previous one is ready", async () => {
  const columns =
    "{.metadata.name} {.metadata.uid} {.status.containerStatuses[0].ready} {.metadata.deletionTimestamp}";
  node.start(["kubectl", "get", "pods", "--watch", `--output=jsonpath=${columns}{"\\n"}`]);
  await expect
    .poll(() => linesOf("kubectl.log").length, PATIENT)
    .toBeGreaterThanOrEqual(PODS.length);
  // The first upgrade makes the bootstrap token optional, which restarts the pods.
  const deadline = () =>
    kubectl("get", "configmap/quorate-new-cluster", "--output=jsonpath={.data.until}");
  const installed = await deadline();
  await helm("upgrade", "--reuse-values");
  expect(await deadline()).toBe(installed);
  await kubectl("rollout", "status", "statefulset/quorate", "--timeout=20m");
  const steps = linesOf("kubectl.log").flatMap((line) => {
    const [name, uid, ready, deleted] = line.split(" ");
    return deleted || ready === "true" ? `${name} ${deleted ? "stops" : "is ready"} ${uid}` : [];
  });
  expect([...new Set(steps)].slice(PODS.length).map((step) => step.replace(/ \S+$/, ""))).toEqual(
    PODS.toReversed().flatMap((pod) => [`${pod} stops`, `${pod} is ready`]),
  );
  await expectAllWrites();
});

test("the deleted pod of the leader returns, and no other one can be evicted until then", async () => {
  const leader = `quorate-${(await get("/quorum")).leader_id}`;
  await kubectl("delete", "pod", leader, "--grace-period=1");
  await kubectl(
    "wait",
    "poddisruptionbudget/quorate",
    "--for=jsonpath={.status.disruptionsAllowed}=0",
    "--timeout=10m",
  );
  const name = PODS.find((pod) => pod !== leader);
  const eviction = JSON.stringify({
    apiVersion: "policy/v1",
    kind: "Eviction",
    metadata: { name },
  });
  const evict = [
    "kubectl",
    "create",
    `--raw=/api/v1/namespaces/default/pods/${name}/eviction`,
    "--filename=-",
  ] as const;
  await expect(node.run(evict, eviction)).rejects.toThrow("disruption budget");
  await expectReady(...PODS);
  expect(await eventsOf(leader, "directory-formatted")).toEqual([]);
  await expectAllWrites();
});

test("a pod that has lost its volume claim recovers from the others", async () => {
  await kubectl("delete", "persistentvolumeclaim", "data-quorate-3001", "--wait=false");
  await kubectl("delete", "pod", "quorate-3001");
  await expectReady(...PODS);
  await expect.poll(() => eventsOf("quorate-3001", "storage-lost"), PATIENT).toHaveLength(1);
  await expectAllWrites();
});

test("all pods start at the same time", async () => {
  await kubectl("delete", "pod", ...PODS);
  await expectReady(...PODS);
  await expectAllWrites();
});

test("other first voters are refused, and an additional replica is ready once it is a voter", async () => {
  await expect(upgrade("replicas=5")).rejects.toThrow(
    "keep 3 and 3000. To add a voter, raise additionalReplicas",
  );
  const uids = () => kubectl("get", "pods", ...PODS, "--output=jsonpath={.items[*].metadata.uid}");
  const before = await uids();
  await upgrade("additionalReplicas=1");
  await expect
    .poll(() => kubectl("exec", "quorate-3003", "--", "quorate-health", "alive"), PATIENT)
    .toContain("is not a voter");
  await expect.poll(() => quorate("voter", "add", "3003"), PATIENT).toContain("3003");
  await expectReady(...PODS, "quorate-3003");
  await expect.poll(() => quorate("voter", "remove", "3003"), PATIENT).toContain("3003");
  await upgrade("additionalReplicas=0");
  expect((await get("/quorum")).voters).toHaveLength(3);
  expect(await uids()).toBe(before);
  await expectAllWrites();
});

test("the backup job keeps the newest files", async () => {
  const spec = {
    storageClassName: STORAGE_CLASS,
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "backups" },
    spec,
  };
  await apply(node, claim, secret("backup", { token }));
  await upgrade(
    "backup.enabled=true,backup.claim=backups,backup.tokenSecret=backup,backup.count=1,backup.schedule=0 0 29 2 *",
  );
  for (const job of ["first", "second"]) {
    await kubectl("create", "job", job, "--from=cronjob/quorate-backup");
    await kubectl("wait", `job/${job}`, "--for=condition=Complete", "--timeout=10m");
  }
  const volume = await kubectl(
    "get",
    "persistentvolumeclaim",
    "backups",
    "--output=jsonpath={.spec.volumeName}",
  );
  const [, removed] = (await kubectl("logs", "job/second")).match(/removed '(.*)'/) ?? [];
  const names = readdirSync(join(folder.path, volume)).sort();
  expect(names).toEqual([
    expect.stringMatching(/^quorate-\d{8}T\d{6}Z\.backup$/),
    "quorate-newest.backup",
  ]);
  expect(removed! < names[0]!).toBe(true);
});

test("after the loss of two volume claims the new pods wait, until the survivor is recovered and adds them", async () => {
  const [survivor = "", ...lost] = PODS;
  await kubectl(
    "delete",
    "persistentvolumeclaim",
    ...lost.map((pod) => `data-${pod}`),
    "--wait=false",
  );
  await kubectl("delete", "pod", ...lost);
  const health = (pod: string) => () => kubectl("exec", pod, "--", "quorate-health", "alive");
  for (const pod of lost)
    await expect.poll(health(pod), PATIENT).toContain("waits for the other voters");
  const recover = `quorate container --print-properties >/tmp/properties &&
    quorate recover --config /tmp/properties --accept unverified,source-running --execute`;
  // The command changes nothing while the survivor still leads.
  const execute = async () => {
    token = await kubectl("exec", survivor, "--", "sh", "-c", recover);
    return token;
  };
  await expect.poll(execute, PATIENT).not.toBe("");
  for (const id of ["3001", "3002"])
    await expect.poll(() => quorate("voter", "add", id), PATIENT).toContain(id);
  await expectReady(...PODS);
  expect((await get("/client-quotas")).data).toContainEqual(
    expect.objectContaining({ entity: { user: "user-0" } }),
  );
});

test("the recovered voter has another directory id, so after the loss of its volume claim it is an observer until it is replaced", async () => {
  await kubectl("delete", "persistentvolumeclaim", "data-quorate-3000", "--wait=false");
  await kubectl("delete", "pod", "quorate-3000");
  const health = () => kubectl("exec", "quorate-3000", "--", "quorate-health", "alive");
  await expect.poll(health, PATIENT).toContain("is not a voter");
  await expect.poll(() => quorate("voter", "replace", "3000", "3000"), PATIENT).toContain("3000");
  await expectReady(...PODS);
});
