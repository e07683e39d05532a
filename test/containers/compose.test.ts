/** The image under podman, and the example of `docker compose`. */

import { realpathSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { compressedLayerSizes, IMAGE, IMAGE_ARCHIVE } from "../harness/containers/images.ts";
import { programPath, requirePrograms } from "../harness/containers/programs.ts";
import { Sandbox } from "../harness/containers/sandbox.ts";
import { toolRelease } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { ROOT, testFolder } from "../support/command.ts";

/**
 * Detects files that do not belong in the image. The base image takes 80 MB, and Quorate with
 * workerd 57 MB.
 */
const MAX_COMPRESSED_BYTES = 147_000_000;
const PATIENT = { timeout: 300_000, interval: 2000 };
const CONTROLLERS = ["controller-3000", "controller-3001", "controller-3002"];
const BROKERS = ["broker-1", "broker-2", "broker-3"];
/** As with Docker, which mounts no temporary folder. */
const READ_ONLY = ["--read-only", "--read-only-tmpfs=false"];
const SOCKET = "unix:///run/podman.sock";
const JAVA = "/tmp/java -Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '/opt/libs/*'";
/** crun refuses cgroups of both versions, and runc cannot raise limits. */
const CONFIGURATION = `[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
log_driver = "k8s-file"
[network]
network_backend = "netavark"
network_config_dir = "/var/lib/networks"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"`;

const folder = makeTestFolder("podman");
let sandbox: Sandbox;

const podman = (...args: string[]) => sandbox.run(["podman", ...args]);
const compose = (...args: string[]) => {
  const files = [join(ROOT, "examples/compose/compose.yaml"), join(folder.path, "brokers.json")];
  return sandbox.run(["docker-compose", ...files.map((file) => `--file=${file}`), ...args]);
};
const shell = (service: string, script: string) =>
  podman("exec", `quorate-${service}-1`, "sh", "-ec", script);

async function eventsOf(container: string, name: string): Promise<unknown[]> {
  const lines = (await podman("logs", container)).split("\n");
  return lines
    .filter((line) => line.startsWith(`{"event":"${name}"`))
    .map((line) => JSON.parse(line));
}

/** Without systemd, podman runs the health check of an image only on request. */
async function expectHealthy(...containers: string[]): Promise<void> {
  for (const container of containers)
    await expect.poll(() => podman("healthcheck", "run", container), PATIENT).toBe("");
}

beforeAll(async () => {
  requirePrograms("podman", "runc", "iptables", "docker-compose", "java", "curl");
  sandbox = await Sandbox.create(folder.path, {
    CONTAINERS_CONF: join(folder.path, "containers.conf"),
    DOCKER_HOST: SOCKET,
    DOCKER_CONFIG: folder.path,
    QUORATE_IMAGE: IMAGE,
    KAFKA_IMAGE: IMAGE,
  });
  sandbox.write("containers.conf", CONFIGURATION);
  sandbox.write("config.json", {});
  await podman("load", `--input=${IMAGE_ARCHIVE}`);
  sandbox.start(["podman", "system", "service", "--time=0", SOCKET]);
});

afterAll(async () => {
  await sandbox?.close();
  folder.remove();
});

/**
 * Takes the place of the image `apache/kafka`: the JDK of this machine, Kafka's jars, and the class
 * with which that image reads its variables.
 */
async function replaceBrokerImage(): Promise<void> {
  const home = join(realpathSync(programPath("java")!), "../..");
  const settings = join(realpathSync(join(home, "conf/security/java.security")), "../..");
  const script = `mkdir -p /tmp/config; ln -sf ${home}/bin/java /tmp/java
    ${JAVA} kafka.docker.KafkaDockerWrapper setup -D /tmp/none -M /tmp/none -F /tmp/config || test -e /var/lib/kafka/data/meta.properties
    exec ${JAVA} $$KAFKA_OPTS kafka.Kafka /tmp/config/server.properties`;
  const broker = {
    entrypoint: ["sh", "-ec", script],
    volumes: [
      ...[home, settings].map((path) => `${path}:${path}:ro`),
      `${realpathSync((await toolRelease()).libs)}:/opt/libs:ro`,
    ],
  };
  sandbox.write("brokers.json", {
    services: Object.fromEntries(BROKERS.map((name) => [name, broker])),
  });
}

test("the image has at most 147 MB compressed", async () => {
  const sizes = await compressedLayerSizes(testFolder());
  process.stdout.write(`Compressed layers in bytes: ${sizes.join(", ")}\n`);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(MAX_COMPRESSED_BYTES);
});

test("the example forms a quorum that brokers join, and replaces a killed controller with and without its volume", async () => {
  await replaceBrokerImage();
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") process.stderr.write(await compose("logs", "--tail=40"));
    await compose("down", "--volumes", "--timeout=0");
  });
  const containers = CONTROLLERS.map((service) => `quorate-${service}-1`);
  await expect.poll(() => compose("ps"), PATIENT).toContain("NAME");
  await compose("up", "--detach", ...CONTROLLERS);
  await expectHealthy(...containers);
  expect(await shell("controller-3000", "id -u; touch /var/lib/kafka/file 2>&1 || true")).toMatch(
    /^1000\n.*Read-only file system$/,
  );
  await compose("up", "--detach");

  const token = await shell("controller-3000", "quorate token first --cluster-id $CLUSTER_ID");
  const get = async (path: string) => {
    const url = `http://127.0.0.1:8080/kafka/v3/clusters/bT0vXk3pQ8yJc1mR5uHw2A${path}`;
    return JSON.parse(await sandbox.run(["curl", "-sSf", `-HAuthorization: Bearer ${token}`, url]));
  };
  await expect
    .poll(() => get("/brokers"), PATIENT)
    .toMatchObject({
      data: [11, 12, 13].map((id) => ({ broker_id: id, is_fenced: false })),
    });
  expect(await shell("broker-1", "cat /proc/1/cmdline")).toContain("-Dsun.net.inetaddr.ttl=1");
  const tool = (name: string, args: string) =>
    `${JAVA} org.apache.kafka.tools.${name} --bootstrap-server broker-1:19092 ${args}`;
  const createTopic = (name: string) =>
    shell("broker-1", tool("TopicCommand", `--create --topic ${name}`));
  await shell("broker-1", `echo first | ${tool("ConsoleProducer", "--topic orders")}`);

  const leader = `controller-${(await get("/quorum")).leader_id}`;
  const container = `quorate-${leader}-1`;
  await compose("kill", leader);
  await compose("rm", "--force", "--stop", leader);
  await createTopic("while-killed");
  await compose("up", "--detach", leader);
  await expectHealthy(...containers);
  expect(await eventsOf(container, "directory-formatted")).toEqual([]);

  await compose("kill", leader);
  await compose("rm", "--force", "--stop", leader);
  await podman("volume", "rm", `quorate_${leader}`);
  await compose("up", "--detach", leader);
  await expectHealthy(...containers);
  // The controller can catch up before its host has asked the others whether the cluster exists.
  await expect.poll(() => eventsOf(container, "storage-lost"), PATIENT).toHaveLength(1);
  expect(await eventsOf(container, "first-start-decided")).toMatchObject([{ isNew: false }]);

  // Only with the recovered controller can the quorum continue now.
  const other = CONTROLLERS.findLast((service) => service !== leader)!;
  await compose("stop", "--timeout=120", other);
  expect(await podman("inspect", "--format={{.State.ExitCode}}", `quorate-${other}-1`)).toBe("0");
  await createTopic("with-recovered");
  const topics = ["orders", "while-killed", "with-recovered"];
  expect(await get("/topics")).toMatchObject({
    data: topics.map((name) => ({ topic_name: name })),
  });
  // A broker lists its own copy of the metadata, which can lag behind the quorum.
  await expect
    .poll(() => shell("broker-1", tool("TopicCommand", "--list")), PATIENT)
    .toBe(topics.join("\n"));
  const consumer = tool(
    "consumer.ConsoleConsumer",
    "--topic orders --partition 0 --offset earliest --max-messages 1",
  );
  expect(await shell("broker-1", consumer)).toMatch(/^first$/m);
});

test("the variables of an apache/kafka controller suffice, and the same image follows it", async () => {
  onTestFinished(
    async () => void (await podman("rm", "--force", "--time=0", "--volumes", "plain", "follower")),
  );
  const variables = [
    "KAFKA_NODE_ID=1",
    "KAFKA_PROCESS_ROLES=controller",
    "KAFKA_LISTENERS=CONTROLLER://:9093",
    "KAFKA_INTER_BROKER_LISTENER_NAME=PLAINTEXT",
    "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER",
    "KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093",
    "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0",
  ];
  const start = (name: string, ...args: string[]) =>
    podman("run", "--detach", "--network=host", `--name=${name}`, ...args);
  await start("plain", ...READ_ONLY, ...variables.map((variable) => `--env=${variable}`), IMAGE);
  await expectHealthy("plain");
  await start(
    "follower",
    ...READ_ONLY,
    IMAGE,
    "follow",
    "--bootstrap-controller=localhost:9093",
    "--http-port=8081",
  );
  const status = () =>
    podman("exec", "follower", "quorate", "status", "--url=http://127.0.0.1:8081");
  await expect.poll(status, PATIENT).toContain("5L6g3nShT-eMCtK--X86sw");
});

test("the same image runs the demo as any user of the group 0, and a bridge to it", async () => {
  onTestFinished(
    async () => void (await podman("rm", "--force", "--time=0", "--volumes", "demo", "bridge")),
  );
  const options = ["run", "--detach", ...READ_ONLY, "--cap-drop=all"];
  await podman(
    ...options,
    "--name=demo",
    "--publish=127.0.0.1:8080:8081",
    "--user=4711:0",
    IMAGE,
    "start",
    "--demo",
  );
  await expect.poll(() => podman("exec", "demo", "quorate", "status"), PATIENT).toMatch(/^13 /m);
  // The demo listens on loopback, and the bridge needs the same ports on another one.
  const forward =
    "net.createServer((one) => stream.pipeline(one, net.connect(8080, '127.0.0.1'), one, () => {})).listen(8081)";
  await podman("exec", "--detach", "demo", "node", "-e", forward);
  await podman(
    ...options,
    "--name=bridge",
    "--network=host",
    IMAGE,
    "bridge",
    "--url=http://127.0.0.1:8080",
  );
  await expect.poll(() => podman("logs", "bridge"), PATIENT).toContain("Press Ctrl-C");
});
