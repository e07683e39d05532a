// `quorate broker`: lists, describes and unregisters brokers.

import type { Command } from "commander";
import { QuorateError } from "../../client/http/quorate-error.ts";
import type { KafkaPartition, QuorateClient } from "../../client/quorate-client.ts";
import {
  brokerDiskSentences,
  brokerStateWithDisks,
  restartAdvice,
} from "../../client/sentences/disks.ts";
import { explainFencing, FENCING_FORGOTTEN } from "../../client/sentences/history.ts";
import { brokerState, counted, duration } from "../../client/sentences/words.ts";
import { listed } from "../../src/base/name-list.ts";
import { brokerIdOf } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { timeText } from "../command/moment.ts";
import { changeOutput, type Output } from "../command/output.ts";
import { brokerTable } from "../inspection/status.ts";
import { addDecommissionCommands } from "../operations/decommission-commands.ts";
import { addRestartCommands } from "./restart-commands.ts";

export function addBrokerCommands(program: Command): void {
  const broker = program
    .command("broker")
    .description("list brokers, prepare their restart, and remove them");
  addClientCommand(broker, "list", "list the registered brokers").action(run(listBrokers));
  addClientCommand(broker, "describe", "show the state, replicas and registration of a broker")
    .argument("<id>", "node id of the broker", brokerIdOf)
    .action(run(describeBroker));
  addDecommissionCommands(broker);
  addRestartCommands(broker);
  addClientCommand(
    broker,
    "unregister",
    "remove a stopped broker from the cluster; does not move its replicas",
  )
    .argument("<id>", "node id of the broker", brokerIdOf)
    .addOption(yesOption())
    .action(run(unregisterBroker));
}

async function listBrokers(client: QuorateClient): Promise<Output> {
  const brokers = await client.brokers.list({ includeHeartbeatAge: true }).all();
  const { value: operation } = await client.operations.current();
  const notes = (operation?.leaving_broker_ids ?? []).map(
    (id) => `Broker ${id} gets no new replicas, because of its decommission.`,
  );
  notes.push(...brokers.flatMap((broker) => brokerDiskSentences(broker, undefined)));
  return { ...brokerTable(brokers), notes };
}

async function describeBroker(client: QuorateClient, id: number): Promise<Output> {
  const { value } = await client.brokers.get(id, { includeHeartbeatAge: true });
  const { heartbeat_age_ms: ageMs = null, maintenance } = value;
  const { brokers: counts } = (await client.brokers.countReplicas({ brokerId: id })).value;
  const fencing = value.is_fenced ? await readFencing(client, id) : undefined;
  const lines = [
    `Broker          ${id}`,
    `State           ${brokerStateWithDisks(value)}`,
    ...(fencing?.timestamp_ms ? [`Fenced since    ${timeText(fencing.timestamp_ms)}`] : []),
    ...(fencing ? [`Reason          ${fencing.reason}`] : []),
    ...(maintenance ? [`Maintenance     ${maintenance.state}, for ${maintenance.holder}`] : []),
    `Last heartbeat  ${ageMs === null ? "no session" : `${duration(ageMs)} ago`}`,
    `Epoch           ${value.broker_epoch}`,
    `Rack            ${value.rack ?? "-"}`,
    ...counts.flatMap((one) => [
      `Replicas        ${one.replicas}, ${one.out_of_sync_replicas} out of sync`,
      `Leaderships     ${one.leaders}; preferred leader of ${one.preferred_leaders}`,
    ]),
    ...value.listeners.map(
      (one) => `Listener        ${one.name}://${one.host}:${one.port} (${one.security_protocol})`,
    ),
    ...value.log_dirs.map((directory) => `Log directory   ${directory}`),
    ...brokerDiskSentences(value, counts[0]).map((text) => `Disk problem    ${text}`),
    ...value.features.map(
      (one) => `Supports        ${one.name} ${one.min_version} to ${one.max_version}`,
    ),
  ];
  return { value: { ...value, ...counts[0], fencing }, lines };
}

/** When and why a fenced broker was fenced, as far as its history tells. */
async function readFencing(client: QuorateClient, id: number) {
  try {
    for await (const entry of client.history.ofBroker(id)) {
      const reason = explainFencing(entry);
      if (reason !== null) return { reason, timestamp_ms: entry.batch?.timestamp_ms ?? null };
    }
    return { reason: FENCING_FORGOTTEN, timestamp_ms: null };
  } catch (error) {
    // The history needs more permissions than the rest of the description.
    if (!(error instanceof QuorateError)) throw error;
    return { reason: `The history could not be read. ${error.message}`, timestamp_ms: null };
  }
}

async function unregisterBroker(client: QuorateClient, id: number, options: ConfirmOptions) {
  const partitions = await client.brokers.listPartitions(id).all();
  const dependent = partitions.filter(({ leader_id, isr }) => leader_id === id && isr.length === 1);
  const abandoned = await keptOnlyBy(client, id, partitions.filter(isOffline));
  const [counts] = (await client.brokers.countReplicas({ brokerId: id })).value.brokers;
  const replicaCount = counts?.replicas ?? partitions.length;
  const warning = [
    ...partitionSentence(
      `Partitions in which an emptied replica can lead without it, which discards the messages on broker ${id}`,
      [...abandoned],
    ),
    ...hiddenSentence(replicaCount - partitions.length),
  ];
  if (!options.yes) {
    const { value } = await client.brokers.get(id);
    const staying = partitions.filter((one) => isOffline(one) && !abandoned.has(one));
    const sentences = [
      `This unregisters broker ${id}, which is ${brokerState(value)} and has ${counted(replicaCount, "replica")}.`,
      ...(replicaCount > 0
        ? [
            `Replicas are not moved to other brokers: \`quorate broker decommission ${id}\` does that.`,
          ]
        : []),
      ...(value.is_fenced ? [] : ["A running broker registers again only after a restart."]),
      ...partitionSentence(
        "Partitions that go offline, because no other replica is in sync",
        dependent,
      ),
      ...partitionSentence("Partitions that stay offline", staying),
      ...warning,
    ];
    await confirm(options, sentences.join(" "));
  }
  await client.brokers.unregister(id);
  // Check what really went offline, since an ELR member or an unclean election may have taken over.
  // If this read fails, use our prediction, because the broker is unregistered either way.
  const offline = await client.partitions
    .listByState("offline")
    .all()
    .then(
      (all) => all.filter((one) => one.replica_ids.includes(id)),
      () => [...dependent, ...partitions.filter(isOffline)],
    );
  const sentences = [
    `Unregistered broker ${id}.`,
    ...warning,
    ...partitionSentence("Its partitions that are offline now", offline),
  ];
  const output = changeOutput(sentences.join(" "), {
    broker_id: id,
    offline_partitions: offline.map(({ topic_name, partition_id }) => ({
      topic_name,
      partition_id,
    })),
  });
  return { ...output, notes: [restartAdvice(id)] };
}

/** No sentence if the caller may describe all of the broker's partitions. */
function hiddenSentence(count: number): string[] {
  if (count <= 0) return [];
  return [
    `You may not describe ${counted(count, "partition")} of this broker, so this command cannot check for outages or lost messages there.`,
  ];
}

/**
 * Finds the offline partitions in which every other registered replica was emptied. Only this
 * broker's registration keeps an emptied replica from becoming their leader.
 */
async function keptOnlyBy(client: QuorateClient, id: number, offline: readonly KafkaPartition[]) {
  const suspects = offline.filter(({ disk_problems }) => disk_problems !== undefined);
  const brokers = suspects.length === 0 ? [] : await client.brokers.list().all();
  const registeredIds = new Set(brokers.map(({ broker_id }) => broker_id));
  const isKeptOnlyByIt = ({ replica_ids, disk_problems = [] }: KafkaPartition) => {
    const isEmptied = (brokerId: number) =>
      disk_problems.some((one) => one.broker_id === brokerId && one.problem === "emptied");
    const others = replica_ids.filter((other) => other !== id && registeredIds.has(other));
    return !isEmptied(id) && others.length > 0 && others.every(isEmptied);
  };
  return new Set(suspects.filter(isKeptOnlyByIt));
}

function isOffline({ leader_id }: KafkaPartition): boolean {
  return leader_id < 0;
}

/** No sentence for an empty list. */
function partitionSentence(subject: string, partitions: readonly KafkaPartition[]): string[] {
  if (partitions.length === 0) return [];
  const names = partitions.map((one) => `${one.topic_name}/${one.partition_id}`);
  return [`${subject}: ${listed(names)}.`];
}
