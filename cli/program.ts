// Lists all `quorate` commands. Loading every command's module would take longer than most commands
// run, so `createProgram` imports only the module that the command line needs.

import { createRequire } from "node:module";
import type { Command } from "commander";
import { requireSupportedPlatform } from "../host/workerd/platform.ts";
import { withConventions } from "./command/command-tree.ts";
import { KafkaStyleCommand } from "./command/kafka-spellings.ts";
import { refuseRepeatedOptions } from "./command/repeated-options.ts";
import { withHelp } from "./help/help.ts";

interface CommandModule {
  /** The commands that the module adds, each with its line in `quorate --help`. */
  readonly summaries: Readonly<Record<string, string>>;
  readonly add: (to: Command) => Promise<unknown>;
}

/** A new command also needs its task and an example in `help/tasks.ts`. */
const MODULES: readonly CommandModule[] = [
  {
    summaries: { dev: "run wrangler.toml under Miniflare; this is `npm start`" },
    add: async (to) => (await import("./deploy/dev-command.ts")).addDevCommand(to),
  },
  {
    summaries: { deploy: "check the configuration for `wrangler deploy`" },
    add: async (to) => (await import("./deploy/check-command.ts")).addDeployCheckCommand(to),
  },
  {
    summaries: { "smoke-test": "check that a deployment works" },
    add: async (to) => (await import("./smoke-test/smoke-test-command.ts")).addSmokeTestCommand(to),
  },
  {
    summaries: { cluster: "create and manage the clusters of a deployment" },
    add: async (to) => (await import("./deploy/cluster-commands.ts")).addClusterCommands(to),
  },
  {
    summaries: { bridge: "connect local brokers to controllers on Cloudflare" },
    add: async (to) =>
      (await import("./bridge/bridge-command.ts")).defineBridgeCommand(to.command("bridge")),
  },
  {
    summaries: {
      status: "show the leader, controllers, faults and brokers",
      log: "print the metadata log as sentences",
      watch: "print the metadata and then each change",
      why: "explain the leader of a partition, or the voters",
      diff: "compare the metadata at two points in time",
    },
    add: async (to) =>
      (await import("./inspection/inspection-commands.ts")).addInspectionCommands(to),
  },
  {
    summaries: { doctor: "check a running cluster for risks, and suggest remedies" },
    add: async (to) => (await import("./doctor/doctor-command.ts")).addDoctorCommand(to),
  },
  {
    summaries: { verify: "check the storage of all controllers" },
    add: async (to) => (await import("./restore/verify-command.ts")).addVerifyCommand(to),
  },
  {
    summaries: {
      topic: "list, create, change and delete topics",
      partition: "find partitions that need attention",
    },
    add: async (to) => (await import("./metadata/topic-commands.ts")).addTopicCommands(to),
  },
  {
    summaries: { config: "read and change the configs of topics, brokers and groups" },
    add: async (to) => (await import("./metadata/config-commands.ts")).addConfigCommands(to),
  },
  {
    summaries: { policy: "protect topics, and limit their settings" },
    add: async (to) => (await import("./metadata/policy-commands.ts")).addPolicyCommands(to),
  },
  {
    summaries: { broker: "list brokers, prepare their restart, and remove them" },
    add: async (to) => (await import("./metadata/broker-commands.ts")).addBrokerCommands(to),
  },
  {
    summaries: {
      rebalance: "spread replicas and leaders evenly",
      reassignment: "monitor and control replica moves",
    },
    add: async (to) =>
      (await import("./operations/reassignment-commands.ts")).addReassignmentCommands(to),
  },
  {
    summaries: { election: "elect the leaders of partitions" },
    add: async (to) => (await import("./elections/election-commands.ts")).addElectionCommands(to),
  },
  {
    summaries: { feature: "list and change feature levels" },
    add: async (to) => (await import("./metadata/feature-commands.ts")).addFeatureCommands(to),
  },
  {
    summaries: {
      token: "create, list, rotate and revoke access tokens",
      acl: "grant and remove roles, list ACLs",
    },
    add: async (to) => (await import("./access/access-commands.ts")).addAccessCommands(to),
  },
  {
    summaries: { voter: "list and change voters, and transfer the leadership" },
    add: async (to) => (await import("./quorum/voter-commands.ts")).addVoterCommands(to),
  },
  {
    summaries: { snapshot: "list, create and download snapshots" },
    add: async (to) => (await import("./quorum/snapshot.ts")).addSnapshotCommands(to),
  },
  {
    summaries: {
      backup: "save the metadata of a running cluster",
      restore: "create a new quorum from a backup alone",
      recover: "create a new quorum after most controllers are lost",
    },
    add: async (to) => (await import("./restore/transfer-commands.ts")).addTransferCommands(to),
  },
  {
    summaries: { controller: "run one controller, as kafka-server-start.sh does" },
    add: async (to) => (await import("./server/controller-command.ts")).addControllerCommand(to),
  },
  {
    summaries: {
      format: "format a controller's directories, as kafka-storage.sh does",
      "random-uuid": "print a random cluster id or directory id",
    },
    add: async (to) => (await import("./server/format-commands.ts")).addFormatCommands(to),
  },
  {
    summaries: { container: "run one controller with the KAFKA_* environment variables" },
    add: async (to) => (await import("./server/container-command.ts")).addContainerCommand(to),
  },
  {
    summaries: { start: "run all controllers of a cluster as one service" },
    add: async (to) => (await import("./server/start-command.ts")).addStartCommand(to),
  },
  {
    summaries: { follow: "serve a read-only copy of a Kafka cluster's metadata" },
    add: async (to) => (await import("./server/follow-command.ts")).addFollowCommand(to),
  },
  {
    summaries: { migrate: "move a cluster from Apache's controllers, or back" },
    add: async (to) => (await import("./restore/migrate-command.ts")).addMigrateCommand(to),
  },
  {
    summaries: { demo: "control the brokers of `npm start -- --demo`" },
    add: async (to) => (await import("./server/demo-commands.ts")).addDemoCommands(to),
  },
  {
    summaries: { completion: "print the completion script for a shell" },
    add: async (to) => (await import("./help/completion.ts")).addCompletionCommand(to),
  },
];

/** The commands that run workerd. Clients and the bridge need only Node. */
const HOST_COMMANDS = ["dev", "start", "controller", "container", "follow"];

/**
 * Builds the program. Only the command named in `args` is loaded, and the others get just a name
 * and a summary. Without `args`, all commands are loaded.
 */
export async function createProgram(args?: readonly string[]): Promise<Command> {
  const program = new KafkaStyleCommand("quorate")
    .description("A KRaft controller quorum without servers")
    .version(createRequire(import.meta.url)("../package.json").version);
  // No top-level option takes a value, so the first plain word is the command.
  const chosen = args?.find((word) => !word.startsWith("-") && word !== "help") ?? "";
  const needsAll = args === undefined || chosen === "completion";
  for (const { summaries, add } of MODULES) {
    if (needsAll || Object.hasOwn(summaries, chosen)) await add(program);
    for (const [name, summary] of Object.entries(summaries)) {
      const loaded = program.commands.find((command) => command.name() === name);
      (loaded ?? program.command(name)).summary(summary);
    }
  }
  for (const command of program.commands) {
    if (HOST_COMMANDS.includes(command.name())) command.hook("preAction", requireSupportedPlatform);
  }
  refuseRepeatedOptions(program);
  return withConventions(withHelp(program));
}
