// All commands of `quorate`.

import { createRequire } from "node:module";
import type { Command } from "commander";
import { requireSupportedPlatform } from "../host/workerd/platform.ts";
import { addAccessCommands } from "./access/access-commands.ts";
import { defineBridgeCommand } from "./bridge/bridge-command.ts";
import { withConventions } from "./command/command-tree.ts";
import { KafkaStyleCommand } from "./command/kafka-spellings.ts";
import { addDeployCheckCommand } from "./deploy/check-command.ts";
import { addClusterCommands } from "./deploy/cluster-commands.ts";
import { addDevCommand } from "./deploy/dev-command.ts";
import { addDoctorCommand } from "./doctor/doctor-command.ts";
import { addElectionCommands } from "./elections/election-commands.ts";
import { addCompletionCommand } from "./help/completion.ts";
import { withHelp } from "./help/help.ts";
import { addInspectionCommands } from "./inspection/inspection-commands.ts";
import { addBrokerCommands } from "./metadata/broker-commands.ts";
import { addConfigCommands } from "./metadata/config-commands.ts";
import { addFeatureCommands } from "./metadata/feature-commands.ts";
import { addPolicyCommands } from "./metadata/policy-commands.ts";
import { addTopicCommands } from "./metadata/topic-commands.ts";
import { addReassignmentCommands } from "./operations/reassignment-commands.ts";
import { addSnapshotCommands } from "./quorum/snapshot.ts";
import { addVoterCommands } from "./quorum/voter-commands.ts";
import { addMigrateCommand } from "./restore/migrate-command.ts";
import { addTransferCommands } from "./restore/transfer-commands.ts";
import { addVerifyCommand } from "./restore/verify-command.ts";
import { addContainerCommand } from "./server/container-command.ts";
import { addControllerCommand } from "./server/controller-command.ts";
import { addDemoCommands } from "./server/demo-commands.ts";
import { addFollowCommand } from "./server/follow-command.ts";
import { addFormatCommands } from "./server/format-commands.ts";
import { addStartCommand } from "./server/start-command.ts";
import { addSmokeTestCommand } from "./smoke-test/smoke-test-command.ts";

/** The commands that run workerd. Clients and the bridge need only Node. */
const HOST_COMMANDS = ["dev", "start", "controller", "container", "follow"];

/** A new command also needs its task and an example in `help/tasks.ts`. */
export function createProgram(): Command {
  const program = new KafkaStyleCommand("quorate")
    .description("A KRaft controller quorum without servers")
    .version(createRequire(import.meta.url)("../package.json").version);
  addStartCommand(program);
  addFormatCommands(program);
  addControllerCommand(program);
  addContainerCommand(program);
  addFollowCommand(program);
  defineBridgeCommand(program.command("bridge"));
  addClusterCommands(program);
  addInspectionCommands(program);
  addTopicCommands(program);
  addConfigCommands(program);
  addPolicyCommands(program);
  addBrokerCommands(program);
  addReassignmentCommands(program);
  addElectionCommands(program);
  addFeatureCommands(program);
  addAccessCommands(program);
  addSnapshotCommands(program);
  addVoterCommands(program);
  addDemoCommands(program);
  addDevCommand(program);
  addVerifyCommand(program);
  addDoctorCommand(program);
  addTransferCommands(program);
  addMigrateCommand(program);
  addDeployCheckCommand(program);
  addSmokeTestCommand(program);
  addCompletionCommand(program);
  for (const command of program.commands) {
    if (HOST_COMMANDS.includes(command.name())) command.hook("preAction", requireSupportedPlatform);
  }
  return withConventions(withHelp(program));
}
