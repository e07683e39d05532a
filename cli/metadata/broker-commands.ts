// `quorate broker`: lists, describes and unregisters brokers.

import type { Command } from "commander";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { brokerState, counted, duration } from "../../src/client/sentences/words.ts";
import { integerOf } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { changeOutput, type Output } from "../command/output.ts";
import { brokerTable } from "../command/status.ts";
import { addDecommissionCommands } from "../operations/decommission-commands.ts";

export function addBrokerCommands(program: Command): void {
  const broker = program.command("broker").description("list, describe and unregister brokers");
  addClientCommand(broker, "list", "list the registered brokers").action(
    run(async (client) => brokerTable(await client.brokers.list().all())),
  );
  addClientCommand(broker, "describe", "show the registration of a broker, and its last heartbeat")
    .argument("<id>", "node id of the broker", integerOf)
    .action(run(describeBroker));
  addDecommissionCommands(broker);
  addClientCommand(broker, "unregister", "remove the registration of a broker that is gone")
    .argument("<id>", "node id of the broker", integerOf)
    .addOption(yesOption())
    .action(run(unregisterBroker));
}

async function describeBroker(client: QuorateClient, id: number): Promise<Output> {
  const { value } = await client.brokers.get(id, { includeHeartbeatAge: true });
  const { heartbeat_age_ms: ageMs = null } = value;
  const lines = [
    `Broker          ${id}`,
    `State           ${brokerState(value)}`,
    `Last heartbeat  ${ageMs === null ? "no session" : `${duration(ageMs)} ago`}`,
    `Epoch           ${value.broker_epoch}`,
    `Rack            ${value.rack ?? "-"}`,
    ...value.listeners.map(
      (one) => `Listener        ${one.name}://${one.host}:${one.port} (${one.security_protocol})`,
    ),
    ...value.log_dirs.map((directory) => `Log directory   ${directory}`),
    ...value.features.map(
      (one) => `Supports        ${one.name} ${one.min_version} to ${one.max_version}`,
    ),
  ];
  return { value, lines };
}

async function unregisterBroker(client: QuorateClient, id: number, options: ConfirmOptions) {
  if (!options.yes) {
    const { value } = await client.brokers.get(id);
    const replicas = counted((await client.brokers.listReplicas(id).all()).length, "replica");
    await confirm(
      options,
      `This unregisters broker ${id}, which is ${brokerState(value)} and has ${replicas}. Replicas are not moved to other brokers.`,
    );
  }
  await client.brokers.unregister(id);
  return changeOutput(`Unregistered broker ${id}.`, { broker_id: id });
}
