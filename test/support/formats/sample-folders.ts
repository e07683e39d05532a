/**
 * The three kinds of data folder: how to run a build on each, what to store in it, and how to read
 * that back. The recording and the tests share this, so they differ only in the build.
 */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { freePortRange } from "../../../host/ports.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";

export const FOLDER_KINDS = ["quorate-start", "metadata-directory", "npm-start"] as const;
export type FolderKind = (typeof FOLDER_KINDS)[number];

/** A cluster keeps its Kafka ports, so these lie below the range of `freePortRange`. */
const KAFKA_PORTS = { "quorate-start": 9593, "metadata-directory": 9596, "npm-start": 9597 };
/** A run holds this port while it uses those, so that runs on one machine take turns. */
const TURN_PORT = 9592;
const START_MS = 90_000;
const BOOTSTRAP_TOKEN = "the-bootstrap-token-of-a-sample-folder";
export const PROPERTIES = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:admin;User:ANONYMOUS",
  "delete.topic.enable": "false",
  // The history must not expire, however old the sample gets.
  "metadata.max.retention.ms": "-1",
};

export const READ_ORDERS = {
  resource_type: "TOPIC",
  resource_name: "orders",
  pattern_type: "LITERAL",
  principal: "User:alice",
  operation: "READ",
} as const;

export interface SampleRun {
  readonly kind: FolderKind;
  /** The root of a checkout. */
  readonly build: string;
  /** The script of its `quorate` command. */
  readonly program: string;
  /** The working directory. The data folder is `data` in it. */
  readonly cwd: string;
  /** Default: those with which the samples were recorded. */
  readonly properties?: Readonly<Record<string, string>>;
}

/** Starts a build on the folder, which it creates if necessary. */
export async function runOnFolder(run: SampleRun) {
  const { kind, program, cwd } = run;
  const httpPort = await freePortRange(1);
  const url = `http://127.0.0.1:${httpPort}`;
  const args = COMMANDS[kind]({ properties: PROPERTIES, ...run }, httpPort);
  const offline = { WRANGLER_SEND_METRICS: "false", CLOUDFLARE_CF_FETCH_ENABLED: "false" };
  const env = { ...process.env, ...offline };
  const turn = await waitUntil(`port ${TURN_PORT} is free`, START_MS, takeTurn);
  const child = spawn(process.execPath, [program, ...args], { cwd, env });
  const exited = once(child, "exit");
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  const stop = async (): Promise<void> => {
    child.kill();
    await exited;
    turn.close();
  };
  await waitUntil("the cluster is ready", START_MS, async () => {
    if (child.exitCode !== null) return true;
    if (kind !== "metadata-directory") return output.includes("Press Ctrl-C");
    return (await fetch(`${url}/readyz`).catch(() => null))?.ok === true;
  }).catch(stop);
  if (child.exitCode !== null || child.killed) {
    await stop();
    throw new Error(`Cannot start: ${output}`);
  }
  const tokenFiles = ["admin.token", "local-token", "quorate/local-token"];
  const tokenFile = tokenFiles.map((name) => join(cwd, "data", name)).find(existsSync);
  const token = tokenFile === undefined ? "" : readFileSync(tokenFile, "utf8").trim();
  return {
    client: new QuorateClient({ url, ...(token !== "" && { token }) }),
    owner: kind === "npm-start" ? new QuorateClient({ url, token: BOOTSTRAP_TOKEN }) : null,
    stop,
  };
}

function takeTurn(): Promise<Server | null> {
  const server = createServer().listen(TURN_PORT, "127.0.0.1").unref();
  return once(server, "listening").then(
    () => server,
    () => null,
  );
}

type Running = Awaited<ReturnType<typeof runOnFolder>>;

/** Each function writes the files that its command needs, and returns the arguments. */
const COMMANDS: Record<FolderKind, (run: Required<SampleRun>, httpPort: number) => string[]> = {
  "quorate-start": ({ kind, properties }, httpPort) => [
    "start",
    "--data=data",
    `--http-port=${httpPort}`,
    `--kafka-port=${KAFKA_PORTS[kind]}`,
    ...Object.entries(properties).map(([name, value]) => `--property=${name}=${value}`),
  ],
  "metadata-directory"({ kind, program, cwd, properties }, httpPort) {
    const address = `127.0.0.1:${KAFKA_PORTS[kind]}`;
    const lines = Object.entries({
      "process.roles": "controller",
      "node.id": "3000",
      "log.dirs": "data",
      "controller.listener.names": "CONTROLLER",
      listeners: `CONTROLLER://${address}`,
      "controller.quorum.bootstrap.servers": address,
      "quorate.http.listener": `http://127.0.0.1:${httpPort}`,
      ...properties,
    }).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(join(cwd, "controller.properties"), lines.join(""));
    const format = ["--config=controller.properties", "--cluster-id=sample", "--standalone"];
    if (!existsSync(join(cwd, "data")))
      execFileSync(process.execPath, [program, "format", ...format], { cwd });
    return ["controller", "controller.properties"];
  },
  "npm-start"({ kind, build, cwd, properties }, httpPort) {
    const lines = Object.entries(properties).map(([name, value]) => `"${name}" = "${value}"\n`);
    const config = readFileSync(join(build, "wrangler.toml"), "utf8")
      // The console is not needed, and building it would write to the checkout.
      .replace(/^command = .*$/m, "")
      .replace("\n[vars]\n", '$&DELETION_GRACE_SECONDS = "999999999"\n')
      .replace("\n[vars.CONTROLLER_PROPERTIES]\n", `$&${lines.join("")}`);
    const alias = '[alias]\n"#console-files" = "./no-console.js"\n';
    writeFileSync(join(cwd, "wrangler.toml"), `${config}\n${alias}`);
    writeFileSync(join(cwd, "no-console.js"), "export default {};\n");
    writeFileSync(join(cwd, ".dev.vars"), `BOOTSTRAP_TOKEN=${BOOTSTRAP_TOKEN}\n`);
    for (const name of ["cli", "host", "ops", "tools", "workers"])
      if (!existsSync(join(cwd, name))) symlinkSync(join(build, name), join(cwd, name));
    return ["dev", "--data=data", `--http-port=${httpPort}`, `--kafka-port=${KAFKA_PORTS[kind]}`];
  },
};

/** Stores some metadata. A registry also gets a cluster in each state. */
export async function fillFolder({ client, owner }: Running): Promise<void> {
  const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 1 }];
  const { value } = await client.brokers.register({ broker_id: 1, listeners });
  const { broker_epoch } = value;
  await client.brokers.heartbeat(1, { broker_epoch, current_metadata_offset: broker_epoch });
  const configs = [{ name: "retention.ms", value: "86400000" }];
  await client.topics.create({ topic_name: "orders", partitions_count: 2, configs });
  await client.scramUsers.set("alice", "SCRAM-SHA-256", { password: "test" });
  await client.accessTokens.create({ principal: "User:alice" });
  await client.acls.create({ ...READ_ORDERS, host: "*", permission: "ALLOW" });
  // Java prints this address as 0:0:0:0:0:0:0:1.
  await client.acls.create({ ...READ_ORDERS, host: "::1", permission: "DENY" });
  if (owner === null) return;
  const properties = { "num.partitions": "3", "default.replication.factor": "2" };
  await owner.cluster.create({ name: "own", size: 1, regions: ["apac"], properties });
  await owner.cluster.create({ name: "deleted", size: 1, expires_in_seconds: 2 ** 31 - 1 });
  await owner.registry.delete("deleted");
  await owner.registry.register("empty", { size: 1, expires_in_seconds: 2 ** 31 - 1 });
}

/** What clients see of `fillFolder`, without the links, which contain the HTTP port. */
export async function readContents({ client, owner }: Running): Promise<unknown> {
  const tokens = await client.accessTokens.list().all();
  const contents = {
    topics: (await client.topics.list().all()).map(
      ({ topic_id, topic_name, partitions_count }) => ({
        topic_id,
        topic_name,
        partitions_count,
      }),
    ),
    retention: (await client.topicConfigs.get("orders", "retention.ms")).value.value,
    brokerEpoch: (await client.brokers.get(1)).value.broker_epoch,
    // The API promises no order.
    acls: (await client.acls.search().all()).sort((a, b) =>
      b.permission.localeCompare(a.permission),
    ),
    users: await client.scramUsers.list().all(),
    // Each `npm start` adds a token for the console.
    tokens: tokens.filter((token) => token.expiration_timestamp_ms === null),
    clusters: await owner?.registry.list().all(),
  };
  const isLink = (name: string): boolean => name === "metadata" || name === "url";
  return JSON.parse(JSON.stringify(contents, (name, value) => (isLink(name) ? undefined : value)));
}
