/**
 * The commands as a user runs them, against real quorums. The last test checks that each has run
 * with `--json`.
 */

import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { commandsOf, fullNameOf } from "../../../cli/command/command-tree.ts";
import { createProgram } from "../../../cli/program.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { MAIN } from "../../harness/command.ts";
import { ROOT, runUntil, startArguments, testFolder } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";
import { openTerminal } from "../../support/terminal.ts";

const AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
const ACLS = ["--property", AUTHORIZER, "--property", "super.users=User:ANONYMOUS;User:admin"];
/** Only the commands change leaders, also on a busy machine. */
const DEMO = [
  "--demo",
  "--property=auto.leader.rebalance.enable=false",
  "--property=broker.session.timeout.ms=20000",
];

/** It runs Wrangler. test/docs covers it without `--json`. */
const NOT_RUN = ["dev"];
const linesWithJson: string[] = [];

function session(env: Readonly<Record<string, string>>, cwd = testFolder()) {
  const options = {
    cwd,
    env: { ...process.env, NODE_NO_WARNINGS: "1", ...env },
  };
  const run = (line: string) =>
    new Promise<{ status: unknown; stdout: string; stderr: string }>((resolve) => {
      execFile(process.execPath, [MAIN, ...line.split(" ")], options, (error, stdout, stderr) =>
        resolve({ status: error?.code ?? 0, stdout: stdout.trim(), stderr: stderr.trim() }),
      );
    });
  const parse = (line: string, text: string) => {
    linesWithJson.push(line);
    return text.split("\n").flatMap((one) => (one === "" ? [] : [JSON.parse(one)]));
  };
  return {
    cwd,
    run,
    /** Returns the objects of the standard output. */
    async json(line: string, statuses = [0]) {
      const { status, stdout, stderr } = await run(`${line} --json`);
      expect(statuses, stderr).toContain(status);
      return parse(line, stdout);
    },
    /** Starts a server, and returns the objects of its log up to `ready`. */
    async log(line: string, ready: string) {
      const server = await runUntil([MAIN, ...line.split(" "), "--json"], ready, options);
      await server.stop();
      return parse(line, server.output());
    },
    terminal: (line: string) => openTerminal(`cd ${cwd}; ${process.execPath} ${MAIN} ${line}`, env),
  };
}

async function startQuorum(...options: string[]) {
  const { args, url, data, kafkaPort } = await startArguments("--json", ...options);
  const running = await runUntil([MAIN, ...args.slice(1)], "Ctrl-C");
  linesWithJson.push("start");
  const client = new QuorateClient({ url });
  return { ...session({ QUORATE_URL: url }), url, data, kafkaPort, running, client };
}

test("policies are set, listed, checked and deleted, and a topic is protected", async () => {
  const { run, json } = await startQuorum(...DEMO);
  await json("topic create t");
  expect(await json("topic protect t")).toMatchObject([{ is_protected: true }]);
  expect(await run("topic delete t --yes")).toMatchObject({
    status: 65,
    stderr: expect.stringContaining("run `quorate topic unprotect t`"),
  });
  expect(await run("policy set p --prefix= --max-topics 0")).toMatchObject({ status: 64 });
  const rules =
    "--partitions 2.. --replication-factor 1..1 --config cleanup.policy=compact --config cleanup.policy=delete --config retention.ms=..-1";
  await json(`policy set p --topic t ${rules}`);
  expect((await run("policy list")).stdout).toContain(rules);
  expect(await json("policy list")).toHaveLength(2);
  expect(await json("policy check", [2])).toMatchObject([
    { topic_name: "t", problem: "partitions=1 is below the minimum of 2" },
  ]);
  await json("policy set p --topic t --deletion-protection");
  expect(await run("policy set p --topic t --partitions 1..")).toMatchObject({
    status: 64,
    stderr: expect.stringContaining("This replaces the deletion protection of t. Add --yes"),
  });
  await json("policy set p --topic t --partitions 1.. --yes");
  await json("policy delete p --yes");
  expect(await run("policy delete p")).toMatchObject({ status: 66 });
  expect(await json("topic unprotect t")).toMatchObject([{ is_protected: false }]);
  await json("topic delete t --yes");
});

test("topics and configs are created, changed and deleted", async () => {
  const { run, json, cwd, client } = await startQuorum(...DEMO);
  expect(await run("topic create t --dry-run")).toMatchObject({
    status: 0,
    stdout: "Would create topic t with 1 partition and replication factor 1.",
  });
  expect(
    await json("topic create t --partitions 3 --replication-factor 2 --config retention.ms=5000"),
  ).toMatchObject([{ topic_name: "t", partitions_count: 3, replication_factor: 2 }]);
  expect(await json("topic alter t --partitions 4")).toMatchObject([{ partitions_count: 4 }]);
  expect((await json("topic describe t"))[0].partitions).toHaveLength(4);
  expect(await json("topic list --prefix pa")).toMatchObject([
    { topic_name: "page-views" },
    { topic_name: "payments" },
  ]);

  await json("config set cleanup.policy=compact,delete segment.ms=60000 --topic t");
  await json("config reset segment.ms --topic t");
  expect((await run("config list --topic t")).stdout.split("\n")).toEqual([
    "CONFIG          VALUE           SOURCE",
    "cleanup.policy  compact,delete  DYNAMIC_TOPIC_CONFIG",
    "retention.ms    5000 (5 s)      DYNAMIC_TOPIC_CONFIG",
  ]);
  expect(await json("config get retention.ms --topic t")).toMatchObject([{ value: "5000" }]);
  for (const [resource, name, value] of [
    ["--broker-defaults", "log.retention.ms", "7000"],
    ["--group g", "consumer.session.timeout.ms", "50000"],
    ["--client-metrics m", "interval.ms", "2000"],
  ]) {
    await json(`config set ${name}=${value} ${resource}`);
    const initial = resource === "--broker-defaults" ? [{ name: "min.insync.replicas" }] : [];
    expect(await json(`config list ${resource}`)).toMatchObject([{ name, value }, ...initial]);
  }
  const secret = "listener.name.ssl.ssl.key.password";
  expect(await run(`config set ${secret}=hunter2 --broker 11`)).toMatchObject({
    status: 64,
    stderr: expect.not.stringContaining("hunter2"),
  });
  writeFileSync(join(cwd, "secrets"), "plugin.key=hunter2\n");
  expect((await run("config set --file secrets --broker 11")).stderr).toContain(
    "Warning: Kafka defines no broker config plugin.key.",
  );
  expect((await run("config list --broker 11")).stdout).toContain("plugin.key  [hidden]");

  expect(await run("topic delete t")).toEqual({
    status: 64,
    stdout: "",
    stderr:
      "This deletes topic t with its 4 partitions and all messages. Add --yes to confirm. Nothing was changed.",
  });
  expect((await run("topic create t")).status).toBe(65);
  await json("topic delete t --yes");
  const missing = await run("topic describe t --json");
  expect([missing.status, missing.stdout, JSON.parse(missing.stderr)]).toEqual([
    66,
    "",
    {
      message: expect.stringMatching(/^The topic does not exist\./),
      exit_status: 66,
      error_code: 40403,
      request_id: expect.any(String),
    },
  ]);
  expect(await client.topics.list().all()).toHaveLength(5);
});

test("replicas, leaders, brokers and features are changed", async () => {
  const { run, json, data, client } = await startQuorum(...DEMO);
  await client.topics.create({
    topic_name: "t",
    replicas_assignments: { 0: [11, 12], 1: [11, 12] },
    configs: [{ name: "min.insync.replicas", value: "1" }],
  });
  expect((await run("reassignment start t 0 --replicas 12")).stderr).toContain(
    "lowers the replication factor of t/0 from 2 to 1.",
  );
  await json("reassignment start t 0 --replicas 12,11");
  expect(await json("election preferred t")).toMatchObject([{ partition_id: 0, error: null }]);
  expect((await client.partitions.get("t", 0)).value.leader_id).toBe(12);

  expect(await json("broker ok-to-stop --rack zone-b --wait")).toMatchObject([
    { broker_ids: [12], is_ok: true },
  ]);
  await json("broker maintenance enable 12 --wait");
  expect((await client.partitions.get("t", 0)).value.leader_id).toBe(11);
  await json("broker maintenance disable 12 --wait");
  expect((await client.partitions.get("t", 0)).value.leader_id).toBe(12);

  await json(`demo silence 13 --data ${data}`);
  await expect.poll(async () => (await client.brokers.get(13)).value.is_fenced).toBe(true);
  await json("reassignment start t 1 --replicas 13,11");
  expect(await json("reassignment list")).toContainEqual(
    expect.objectContaining({ topic_name: "t", adding_replicas: [13], removing_replicas: [12] }),
  );
  expect(await run("election preferred t 1")).toMatchObject({
    status: 2,
    stdout: expect.stringContaining("the preferred replica is not active"),
  });
  await json("reassignment cancel t 1");
  expect(await json("partition list --state offline")).toEqual([]);
  expect(await json("election unclean t --yes")).toEqual([]);
  expect(await json("broker describe 13")).toMatchObject([{ is_fenced: true, rack: "zone-c" }]);
  await json("broker unregister 13 --yes");
  expect(await json("broker list")).toMatchObject([{ broker_id: 11 }, { broker_id: 12 }]);

  const levelOf = async (name: string) => (await client.features.get(name)).value.finalized_level;
  await json("feature upgrade metadata.version 4.1 --dry-run");
  expect((await run("feature upgrade metadata.version 4.1")).status).toBe(64);
  expect(await levelOf("metadata.version")).toBe(25);
  await json("feature upgrade metadata.version 4.1 --yes");
  expect((await run("feature upgrade group.version 0 --yes")).stderr).toBe(
    "group.version has level 1. Use `quorate feature downgrade`.",
  );
  await json("feature downgrade group.version 0 --yes");
  expect([await levelOf("metadata.version"), await levelOf("group.version")]).toEqual([27, 0]);
  expect(await json("feature list")).toHaveLength(7);
  await json(`demo revive 13 --data ${data}`);
});

test("a plan of quorate follow is saved, and the cluster itself executes it", async () => {
  const { json, run, cwd, data, client, kafkaPort } = await startQuorum(...DEMO);
  await json(`demo add 16 --data ${data}`);
  await expect.poll(async () => (await client.brokers.get(16)).value.is_fenced).toBe(false);
  const port = await freeTriple();
  const follow = `follow --bootstrap-controller 127.0.0.1:${kafkaPort} --http-port ${port} --json`;
  const following = await runUntil([MAIN, ...follow.split(" ")], "follower-started", { cwd });
  const url = `http://127.0.0.1:${port}`;
  await expect.poll(async () => (await fetch(`${url}/readyz`)).status).toBe(200);
  const [plan] = await json(`broker decommission 13 --save plan --url ${url}`);
  expect(plan).toMatchObject({ copies: 18, data: { length: 18 } });
  expect(await run(`rebalance --execute --url ${url}`)).toMatchObject({
    status: 65,
    stderr: expect.stringMatching(/read replica.*kafka-reassign-partitions\.sh/),
  });
  await json(`broker ok-to-stop 13 --url ${url}`);
  await following.stop();

  await json("rebalance --execute --rate 1KiB --accept unknown-sizes");
  expect(await json("reassignment pause")).toMatchObject([{ state: "paused" }]);
  expect(await json("reassignment rate 2KiB")).toMatchObject([{ rate_bytes_per_second: 2048 }]);
  expect(await json("reassignment resume")).toMatchObject([{ state: "running" }]);
  await json("reassignment cancel");
  expect(await json("reassignment list --wait", [2])).toMatchObject([{ state: "cancelled" }]);

  expect(
    await json("reassignment apply plan --execute --wait --accept unknown-sizes"),
  ).toMatchObject([{ state: "completed" }]);
  expect(await client.brokers.listReplicas(13).all()).toEqual([]);
  expect(await json("reassignment export")).toMatchObject([
    { version: 1, partitions: { length: 21 } },
  ]);
  await json("broker decommission 13 --execute --wait");
  await json("broker recommission 13");
  expect(await json("reassignment repair")).toMatchObject([{ move_count: 0 }]);
  expect((await client.operations.current()).value?.leaving_broker_ids).toEqual([]);
});

test("the commands that inspect, save and change a quorum print JSON", async () => {
  const { json, log, running, data, kafkaPort } = await startQuorum(...DEMO);
  expect(await json("status", [0, 2])).toMatchObject([
    { counts: { topics: 5 }, health: expect.any(String) },
  ]);
  expect(await json("status --at now")).toMatchObject([{ voter_ids: [1, 2, 3] }]);
  expect((await log("status --watch", "}\n"))[0].brokers).toHaveLength(3);
  expect((await json("doctor", [0, 2, 4]))[0].checks).not.toEqual([]);
  expect(await json("verify")).toMatchObject([{ is_intact: true }]);
  expect(await json("log --records --type TOPIC_RECORD")).toHaveLength(5);
  expect(await json("why orders 3")).toMatchObject([{ partition: { partition_id: 3 } }]);
  expect((await log("watch --topics orders", "}\n"))[0]).toMatchObject({
    change: "ADDED",
    after: { type: "FEATURE" },
  });
  expect(await json("diff now")).toBeInstanceOf(Array);
  const [{ name }] = await json("snapshot create");
  expect(await json("snapshot list")).toContainEqual(expect.objectContaining({ name }));
  expect(await json(`snapshot download ${name}`)).toMatchObject([{ path: name }]);
  expect(await json("backup file")).toMatchObject([{ path: "file" }]);
  const controllers = `--bootstrap-controller 127.0.0.1:${kafkaPort}`;
  expect(await json(`migrate check ${controllers}`, [0, 2])).toMatchObject([
    { is_blocked: expect.any(Boolean) },
  ]);
  expect(
    await log(`follow ${controllers} --http-port ${await freeTriple()}`, "follower-started"),
  ).toContainEqual(expect.objectContaining({ event: "follower-started" }));

  expect(await json("voter list")).toHaveLength(3);
  await json("voter lead 1");

  await running.stop();
  for (const line of [
    `migrate import ${data} --data new`,
    `recover --data ${data}`,
    `migrate export ${data} --output new`,
  ])
    expect(await json(`${line} --accept unverified`)).toMatchObject([
      { is_dry_run: true, access_token: null },
    ]);
  expect(await json("restore file --data new --accept unverified --execute")).toMatchObject([
    { is_dry_run: false, access_token: expect.stringMatching(/^kr_/) },
  ]);
});

test("the commands that change the voters print JSON", async () => {
  const { url } = await deploy();
  const deployment = session({ QUORATE_URL: url, BOOTSTRAP_TOKEN: DEPLOYMENT_TOKEN });
  const [{ access_token: token }] = await deployment.json("cluster create");
  const { json } = session({ QUORATE_URL: url, QUORATE_TOKEN: token });
  const voterIds = async (line: string) =>
    (await json(line))[0].voters.map(({ replica_id: id }: { replica_id: number }) => id).sort();
  await json("voter lead 1");
  expect(await json("voter remove 3", [64])).toEqual([]);
  expect(await voterIds("voter remove 3 --yes")).toEqual([1, 2]);
  expect(await voterIds("voter add 3")).toEqual([1, 2, 3]);
  expect(await voterIds("voter replace 2 --yes")).toEqual([1, 2, 3]);
});

test("a denied command names the missing permission, and exits with 77", async () => {
  const required = ["--property", "quorate.http.authentication.required=true"];
  const { url, data, run } = await startQuorum(...ACLS, ...required);
  const token = readFileSync(join(data, "admin.token"), "utf8").trim();
  const { json } = session({ QUORATE_URL: url, QUORATE_TOKEN: token });
  const [created] = await json("token create --principal User:bob");
  const bob = session({ QUORATE_URL: url, QUORATE_TOKEN: created.access_token });
  expect((await run("topic list")).status).toBe(77);
  for (const [line, permission] of [
    ["topic create t", "CREATE permission on the topic"],
    ["topic delete t --yes", "DELETE permission on the topic"],
    ["config set retention.ms=1 --topic t", "ALTER_CONFIGS permission on the topic"],
    ["election preferred", "ALTER permission on the cluster"],
    ["broker list", "DESCRIBE permission on the cluster"],
  ] as const) {
    expect(await bob.run(line)).toMatchObject({
      status: 77,
      stderr: expect.stringContaining(`Not authorized: ${permission} is required.`),
    });
  }
  const acls = await json("acl allow User:bob --monitor");
  expect(await json("acl list User:bob")).toMatchObject(acls);
  expect((await bob.run("broker list")).status).toBe(0);
  expect(await json("acl remove User:bob --monitor --yes")).toMatchObject(acls);
  const { token_id } = created;
  expect(await json(`token rotate ${token_id}`)).toMatchObject([{ token_id }]);
  expect(await json(`token revoke ${token_id} --yes`)).toEqual([{ token_id }]);
  expect(await json("token list")).toMatchObject([{ principal: "User:admin" }]);
});

test("the commands for clusters and for single machines print JSON", async () => {
  const { url } = await deploy();
  const { json, log, cwd } = session({ QUORATE_URL: url, BOOTSTRAP_TOKEN: DEPLOYMENT_TOKEN });
  const [{ access_token: token }] = await json("cluster create a --size 1 --cluster-id id");
  expect(token).toMatch(/^kr_/);
  expect(await json("cluster delete a", [64])).toEqual([]);
  expect(await json("cluster delete a --yes")).toMatchObject([{ state: "deleted" }]);
  for (const line of ["undelete a", "update a --no-expiry", "describe a", "list"])
    expect(await json(`cluster ${line}`)).toMatchObject([{ name: "a", state: "active" }]);
  expect(await json("smoke-test")).toMatchObject([{ steps: { length: 14 } }]);
  expect(await log("bridge --url http://127.0.0.1:1", "}\n")).toMatchObject([{ event: "message" }]);

  const port = await freeTriple();
  const properties = [
    "process.roles=controller",
    "node.id=1",
    "log.dirs=metadata",
    "controller.listener.names=CONTROLLER",
    `listeners=CONTROLLER://127.0.0.1:${port}`,
    `controller.quorum.bootstrap.servers=127.0.0.1:${port}`,
    `quorate.http.listener=http://127.0.0.1:${port + 1}`,
  ];
  writeFileSync(join(cwd, "file"), properties.join("\n"));
  const [{ uuid }] = await json("random-uuid");
  expect(await json(`format -c file --cluster-id=${uuid} -s`)).toMatchObject([
    { cluster_id: uuid, node_id: 1 },
  ]);
  expect(await log("controller file --log text", "controller-started")).toContainEqual(
    expect.objectContaining({ event: "controller-started" }),
  );
  expect(await json("migrate revert file")).toEqual([{ is_dry_run: true }]);
  expect(await session({ KAFKA_NODE_ID: "1" }).json("container --print-properties")).toMatchObject([
    { "node.id": "1" },
  ]);
  expect((await json("token first -t id"))[0].access_token).toMatch(/^kr_/);
  expect(await json("completion bash")).toMatchObject([{ shell: "bash" }]);
  expect(await session({}, ROOT).json("deploy check")).toEqual([
    { is_valid: true, files: ["wrangler.toml"] },
  ]);
});

test("quorate cluster create needs the bootstrap token, and prints that of the cluster", async () => {
  const { url } = await deploy();
  const create = (BOOTSTRAP_TOKEN: string) =>
    session({ QUORATE_URL: url, BOOTSTRAP_TOKEN }).run("cluster create --cluster-id id");
  expect(await create("wrong")).toMatchObject({
    status: 77,
    stderr: expect.stringContaining("Check the variable BOOTSTRAP_TOKEN"),
  });
  expect(await create(DEPLOYMENT_TOKEN)).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^kr_\S+$/),
    stderr: expect.stringMatching(/^Cluster default has the ID id/),
  });
  expect(await create(DEPLOYMENT_TOKEN)).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(/^Cluster default already exists, so this is the token/),
  });
});

test("on a terminal, a deletion asks and long operations show their progress", async () => {
  const { terminal, client, run, running } = await startQuorum(...DEMO);
  for (const [keys, status, topics] of [
    ["\n", 1, 5],
    ["\x03", 1, 5],
    ["\x04", 1, 5],
    ["y\n", 0, 4],
  ] as const) {
    const deletion = terminal("topic delete orders");
    await deletion.until("with its 6 partitions and all messages. Continue? [y/N] ");
    deletion.type(keys);
    expect((await deletion.ended()).status).toBe(status);
    expect(await client.topics.list().all()).toHaveLength(topics);
  }
  const erase = "\r\x1b[K";
  const { output: saved } = await terminal("backup file").ended();
  expect(saved).toMatch(/Downloading the backup: \d+%/);
  expect(saved).toContain(`${erase}Saved cluster`);
  expect((await run("backup file")).stderr).toBe("");
  await running.stop();
  const { output: restored } = await terminal("restore file --accept unverified --execute").ended();
  expect(restored).toMatch(/Records read: \d+.*Writing a controller: 0%/s);
  expect(restored).toContain(`${erase}Wrote all controllers`);
});

test("every command has run with --json", async () => {
  const names = commandsOf(await createProgram())
    .filter(({ commands }) => commands.length === 0)
    .map((command) => fullNameOf(command).replace("quorate ", ""));
  const hasRun = (name: string) => linesWithJson.some((line) => `${line} `.startsWith(`${name} `));
  expect(names.filter((name) => !hasRun(name))).toEqual(NOT_RUN);
});
