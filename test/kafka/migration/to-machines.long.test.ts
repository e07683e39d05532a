/**
 * The routes to self-hosted controllers, with the commands and properties that
 * `quorate migrate check` prints.
 */

import {
  appendFileSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { propertiesText } from "../../../src/state/java/java-properties.ts";
import { Authority } from "../../harness/certificates.ts";
import { HostedController } from "../../harness/controllers.ts";
import { type Broker, createBroker, internalTopics } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { randomKafkaId } from "../../harness/kafka/kafka-id.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { ToolSession } from "../../harness/kafka/tool-session.ts";
import { MAIN, runUntil } from "../../support/command.ts";
import { SOON } from "./moving-cluster.ts";
import { commandWith, Operator, type PrintedStep, stepWith, underLoad } from "./printed-route.ts";

type Properties = Readonly<Record<string, string>>;

interface Layout {
  readonly version: string;
  readonly clusterId: string;
  /** The nodes have the ids from 1 on. The first ones are combined, and the others only brokers. */
  readonly counts: {
    readonly combined: number;
    readonly nodes: number;
    readonly newVoters: number;
  };
  readonly isStatic: boolean;
  /** Whether the first node is only a controller. The ids then begin with 0. */
  readonly isDedicated?: boolean;
  readonly listener: string;
  readonly protocol: "SSL" | "SASL_PLAINTEXT" | "SASL_SSL";
  readonly mechanism?: "PLAIN" | "SCRAM-SHA-512";
}

const JAAS = {
  PLAIN: `org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" user_node="secret";`,
  "SCRAM-SHA-512": `org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="secret";`,
};
/** For a busy machine. */
const TIMEOUTS = {
  "broker.session.timeout.ms": "30000",
  "controller.quorum.fetch.timeout.ms": "8000",
  "controller.quorum.request.timeout.ms": "8000",
  "initial.broker.registration.timeout.ms": "240000",
};
const TEST_TIMEOUT_MS = 1_200_000;
/** How often `quorate migrate check` may ask for the restart of a controller. */
const MAX_RESTARTS = 6;

/** The properties of the controller listener, for nodes and for tools. */
function securityOf({ listener, protocol, mechanism }: Layout, folder: string): Properties {
  const authority = new Authority(join(folder, "certificates"));
  return {
    "listener.security.protocol.map": `${listener}:${protocol},PLAINTEXT:PLAINTEXT`,
    "security.protocol": protocol,
    ...(protocol.endsWith("SSL") && authority.properties(authority.issue("node"))),
    ...(protocol === "SSL" && { "ssl.client.auth": "required" }),
    ...(mechanism && {
      "sasl.enabled.mechanisms": mechanism,
      "sasl.mechanism.controller.protocol": mechanism,
      [`listener.name.${listener}.${mechanism}.sasl.jaas.config`.toLowerCase()]: JAAS[mechanism],
      "sasl.mechanism": mechanism,
      "sasl.jaas.config": JAAS[mechanism],
    }),
  };
}

async function createNodes(
  layout: Layout,
  folder: string,
  ports: readonly number[],
  security: Properties,
) {
  const { version, clusterId, counts, isStatic, listener, mechanism } = layout;
  const firstId = layout.isDedicated ? 0 : 1;
  const voters = ports.map((port, i) => `${firstId + i}@127.0.0.1:${port}`);
  const initial = voters.map((voter) => `${voter}:${randomKafkaId()}`).join();
  const nodes: Broker[] = [];
  for (let nodeId = firstId; nodes.length < counts.nodes; nodeId++) {
    const port = ports[nodes.length];
    const formatArgs = [
      ...(isStatic || port === undefined ? [] : ["--initial-controllers", initial]),
      ...(mechanism === "SCRAM-SHA-512"
        ? ["--add-scram", `${mechanism}=[name=node,password=secret]`]
        : []),
    ];
    const controllers = isStatic ? "" : ports.map((one) => `127.0.0.1:${one}`).join();
    const properties = {
      ...security,
      ...TIMEOUTS,
      ...internalTopics(counts.nodes - 1 + firstId),
      ...(isStatic && { "controller.quorum.voters": voters.join() }),
      "controller.listener.names": listener,
    };
    const node = await createBroker({
      version,
      clusterId,
      nodeId,
      folder,
      controllers,
      formatArgs,
      properties,
    });
    const listeners = `PLAINTEXT://${node.bootstrap},${listener}://127.0.0.1:${port}`;
    if (port !== undefined)
      node.configure({
        "process.roles": "broker,controller",
        listeners,
        "advertised.listeners": listeners,
      });
    if (nodeId === 0) {
      const own = `${listener}://127.0.0.1:${port}`;
      node.configure({
        "process.roles": "controller",
        listeners: own,
        "advertised.listeners": own,
      });
    }
    nodes.push(node);
  }
  return nodes;
}

/** Starts the nodes and the clients, and returns the actions of an operator. */
async function startCluster(layout: Layout) {
  const folder = makeTestFolder("to-machines");
  const ports = await freePorts(layout.counts.combined);
  const security = securityOf(layout, folder.path);
  const nodes = await createNodes(layout, folder.path, ports, security);
  const added: HostedController[] = [];
  for (let id = 3000; added.length < layout.counts.newVoters; id++)
    added.push(new HostedController(id, join(folder.path, `quorate-${id}`), await freePorts(2)));
  onTestFinished(async ({ task }) => {
    await Promise.all([
      ...nodes.map((node) => node.kill()),
      ...added.map((one) => one.stop("SIGKILL")),
    ]);
    if (task.result?.state !== "fail") return folder.remove();
    for (const one of added) writeFileSync(`${one.file}.log`, one.lines.join("\n"));
  });
  await Promise.all(nodes.map((node) => node.start()));
  await Promise.all(nodes.map((node) => node.waitRunning(240_000)));
  const brokers = nodes.slice(layout.isDedicated ? 1 : 0);
  const session = await ClientSession.start({
    brokers: brokers.map((one) => one.bootstrap).join(),
  });
  onTestFinished(() => session.close());
  const tools = await ToolSession.start();
  onTestFinished(() => tools.close());
  const size = { partitions: 3, replicationFactor: brokers.length };
  await session.createTopic("orders", size);
  const operator = new Operator(folder.path, tools);
  writeFileSync(join(folder.path, "client.properties"), propertiesText(Object.entries(security)));
  const formerVoters = nodes.slice(0, layout.counts.combined);
  const check = [
    `--bootstrap-controller ${ports.map((port) => `127.0.0.1:${port}`)} --command-config client.properties`,
    ...(added.length > 0
      ? [`--controllers ${added.map(({ id, address }) => `${id}@${address}`)}`]
      : []),
    ...formerVoters.map(({ name }) => `${name}/server.properties`),
  ].join(" ");
  return {
    folder: folder.path,
    formerVoters,
    added,
    session,
    operator,
    node: (id: number): Broker => nodes.find(({ nodeId }) => nodeId === id)!,
    /**
     * On a busy machine the registration of an Apache controller can time out, and the check then
     * asks for a restart.
     */
    async check() {
      for (let restarts = 0; ; restarts++) {
        const route = await operator.check(check);
        const [, id] = /The controllers (\d+).* have not registered/.exec(route.head) ?? [];
        const node = nodes.find(({ nodeId }) => String(nodeId) === id);
        if (node === undefined) return route;
        expect(restarts, route.head).toBeLessThan(MAX_RESTARTS);
        await node.stop(180_000);
        await node.start();
        await node.waitRunning(240_000);
      }
    },
    writeProperties(controller: HostedController, { properties }: PrintedStep): void {
      const own = { "log.dirs": controller.directory, "quorate.http.listener": controller.baseUrl };
      writeFileSync(
        controller.file,
        propertiesText(Object.entries({ ...security, ...TIMEOUTS, ...own, ...properties })),
      );
      symlinkSync(controller.file, join(folder.path, `controller-${controller.id}.properties`));
    },
    async restart(node: Broker, { sentence, properties }: PrintedStep): Promise<void> {
      await node.stop(180_000);
      const [, obsoleteFile] = /delete its file (\S+)\./.exec(sentence) ?? [];
      if (obsoleteFile !== undefined) rmSync(join(node.dataFolder, obsoleteFile));
      const listeners = `PLAINTEXT://${node.bootstrap}`;
      if (properties["process.roles"] === "broker")
        node.configure({ listeners, "advertised.listeners": listeners });
      node.configure({ "controller.quorum.voters": null, ...properties });
      await node.start();
      await node.waitRunning(240_000);
      const isrSizes = async () =>
        (await session.describeTopic("orders")).partitions.map(({ isr }) => isr.length);
      await expect.poll(isrSizes, SOON).toEqual(Array(3).fill(nodes.length));
    },
    async expectMoved(): Promise<void> {
      await session.createTopic("after", size);
      const token = readFileSync(added[0]!.tokenFile, "utf8");
      const client = new QuorateClient({ url: added[0]!.baseUrl, token });
      const { voters } = (await client.quorum.get()).value;
      expect(voters.map(({ replica_id: id }) => id).sort()).toEqual(added.map(({ id }) => id));
      expect((await client.topics.get("after")).value.replication_factor).toBe(nodes.length);
      expect((await session.cluster()).nodes).toEqual(nodes.map(({ nodeId }) => nodeId));
    },
  };
}

async function addVoters(cluster: Awaited<ReturnType<typeof startCluster>>): Promise<void> {
  const { operator, added, formerVoters } = cluster;
  const { title, steps } = await cluster.check();
  expect(title).toBe("add Quorate voters, and restart the nodes one at a time as brokers.");
  const additions = added.map((controller) => ({
    controller,
    step: stepWith(steps, `write controller-${controller.id}.properties`),
  }));
  const preparation = stepWith(steps, "Restart the nodes");
  const removals = formerVoters.map((node) => ({
    node,
    step: stepWith(steps, `Remove voter ${node.nodeId}.`),
  }));
  expect(steps).toEqual([
    ...additions.map(({ step }) => step),
    preparation,
    ...removals.map(({ step }) => step),
  ]);
  /**
   * Apache refuses a change until the controller has caught up, and one that times out can still be
   * committed.
   */
  const changeVoters = async (command: string, repeated: RegExp): Promise<void> => {
    const outcome = async () => {
      const { status, stdout, stderr } = await operator.run(command);
      return status === 0 || repeated.test(stdout + stderr) ? "done" : stdout + stderr;
    };
    await expect.poll(outcome, { timeout: 240_000, interval: 1000 }).toBe("done");
  };
  await underLoad(cluster.session, async () => {
    for (const { controller, step } of additions) {
      cluster.writeProperties(controller, step);
      await operator.succeed(commandWith(step, "quorate format"));
      await controller.start();
      await changeVoters(commandWith(step, "add-controller"), /DuplicateVoter/);
    }
    for (const id of preparation.sentence.match(/\d+/g)!)
      await cluster.restart(cluster.node(Number(id)), preparation);
    for (const { node, step } of removals) {
      await changeVoters(commandWith(step, "remove-controller"), /VoterNotFound/);
      await cluster.restart(node, step);
    }
    await cluster.expectMoved();
  });
}

test(
  "a combined node and a broker of 3.9.2 with a dynamic quorum and client certificates move while they serve messages",
  async () => {
    const counts = { combined: 1, nodes: 2, newVoters: 3 };
    const layout = { version: "3.9.2", clusterId: randomKafkaId(), counts, isStatic: false };
    await addVoters(await startCluster({ ...layout, listener: "CONTROLLER", protocol: "SSL" }));
  },
  TEST_TIMEOUT_MS,
);

test(
  "three combined nodes of 4.3.1 with a static quorum and SASL/PLAIN move while they serve messages",
  async () => {
    const counts = { combined: 3, nodes: 3, newVoters: 3 };
    const layout = { version: "4.3.1", clusterId: "my-cluster", counts, isStatic: true };
    const cluster = await startCluster({
      ...layout,
      listener: "QUORUM",
      protocol: "SASL_PLAINTEXT",
      mechanism: "PLAIN",
    });
    const { steps } = await cluster.check();
    const upgrade = commandWith(stepWith(steps, "Move the voters into the log"), "kraft.version=1");
    // Apache refuses it until each voter has reported its directory id.
    await expect.poll(() => cluster.operator.run(upgrade), SOON).toMatchObject({ status: 0 });
    await addVoters(cluster);
  },
  TEST_TIMEOUT_MS,
);

test(
  "a combined node of 4.0.2 with a static quorum and SASL_SSL/SCRAM moves with a stop",
  async () => {
    const counts = { combined: 1, nodes: 1, newVoters: 1 };
    const layout = {
      version: "4.0.2",
      clusterId: "MkU3OEVBNTcwNTJENDM2Qk",
      counts,
      isStatic: true,
    };
    const cluster = await startCluster({
      ...layout,
      listener: "CONTROLLER",
      protocol: "SASL_SSL",
      mechanism: "SCRAM-SHA-512",
    });
    const { title, steps } = await cluster.check();
    expect(title).toMatch(/^stop and import\. The nodes 1 serve no messages/);
    const node = cluster.node(1);
    const controller = cluster.added[0]!;
    const configuration = stepWith(steps, "write controller-3000.properties");
    const transfer = stepWith(steps, "Stop all controllers");
    const controllerStart = stepWith(steps, "Move each imported/controller-<id>");
    const brokerStart = stepWith(steps, "Start the nodes 1");
    expect(steps).toEqual([configuration, transfer, controllerStart, brokerStart]);
    await underLoad(cluster.session, async () => {
      cluster.writeProperties(controller, configuration);
      await node.stop();
      symlinkSync(node.dataFolder, join(cluster.folder, "controller-1"));
      await cluster.operator.succeed(commandWith(transfer, "quorate migrate import"));
      renameSync(join(cluster.folder, "imported/controller-3000"), controller.directory);
      await controller.start();
      await cluster.restart(node, brokerStart);
      await cluster.expectMoved();
    });
  },
  TEST_TIMEOUT_MS,
);

test(
  "a dedicated controller of 4.0.2 with SASL_SSL/SCRAM and its own listener name is replaced while broker 1 keeps running",
  async () => {
    const counts = { combined: 1, nodes: 2, newVoters: 0 };
    const cluster = await startCluster({
      version: "4.0.2",
      clusterId: "my-cluster",
      counts,
      isStatic: true,
      isDedicated: true,
      listener: "CTRL",
      protocol: "SASL_SSL",
      mechanism: "SCRAM-SHA-512",
    });
    const { operator, session, folder } = cluster;
    const controller = cluster.node(0);
    const broker = cluster.node(1);
    const { title, steps } = await cluster.check();
    expect(title).toMatch(/^replace the controllers one at a time/);
    const replacement = stepWith(steps, "Stop controller 0");
    const adopt = commandWith(replacement, "--adopt");
    const describe = commandWith(replacement, "describe --replication");
    const [httpPort] = await freePorts(1);
    const { pid } = broker;
    await underLoad(session, async () => {
      await controller.stop();
      const file = join(folder, "broker-0/server.properties");
      appendFileSync(file, `quorate.http.listener=http://127.0.0.1:${httpPort}\n`);
      await runUntil([MAIN, ...operator.argumentsOf(adopt)], "controller-started", {
        cwd: folder,
      });
      await expect
        .poll(async () => (await operator.run(describe)).stdout, SOON)
        .toMatch(/^0\s.*Leader\s+1\s.*Observer/m);
      await session.createTopic("after", { partitions: 1, replicationFactor: 1 });
    });
    await expect.poll(() => session.listTopics()).toEqual(["after", "orders"]);
    expect(broker.pid).toBe(pid);
  },
  TEST_TIMEOUT_MS,
);
