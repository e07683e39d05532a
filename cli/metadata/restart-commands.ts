// `quorate broker ok-to-stop` and `quorate broker maintenance`, which help to restart brokers
// without failing producers. Each command is a list of stages, such as reserving a broker and
// waiting for its leaderships to move. With `--wait`, `runAttempts` repeats a stage until it
// passes.

import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import type { StopQuery } from "../../client/areas/brokers.ts";
import { NOT_POSSIBLE_YET } from "../../client/areas/quorum.ts";
import { messageOf } from "../../client/http/quorate-error.ts";
import { isTemporary, suggestsWrongUrl } from "../../client/http/verdict.ts";
import type { KafkaStopCheck, QuorateClient } from "../../client/quorate-client.ts";
import { brokerList, capitalized, counted } from "../../client/sentences/words.ts";
import { explain } from "../../host/output/explain.ts";
import { ASSUMED_MIN_ISR_NOTE } from "../../src/state/brokers/leader-min-isr.ts";
import { brokerIdOf, integerOf } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { CommandError, ExitStatus, requestErrorOf, usageError } from "../command/exit-status.ts";
import { changeOutput, listOutput, note, type Output } from "../command/output.ts";
import { drainingReason, recoveringReason } from "./maintenance-waits.ts";

/** The brokers must not stop now, or `--timeout` has passed. */
const NOT_YET_STATUS = 2;
const UNAVOIDABLE_STATUS = 3;
const POLL_MS = 500;
const MIN_ISR_EFFECT =
  "Below min ISR, acks=all fails, and consumers cannot read new acks=1 messages. If __consumer_offsets is affected, consumer groups stop too.";
const MAX_PRINTED = 20;

interface RestartOptions {
  readonly rack?: string;
  readonly holder?: string;
  readonly allowUnavoidable?: boolean;
  readonly force?: boolean;
  readonly wait?: boolean;
  /** In seconds. */
  readonly timeout?: number;
}

/** The result of one attempt, with the exit status of the command if it ends there. */
interface Attempt extends Output {
  readonly status: 0 | typeof NOT_YET_STATUS | typeof UNAVOIDABLE_STATUS;
  /**
   * A failed request's message. Unlike the printed line it has no request ID, so repeats are equal.
   */
  readonly errorMessage?: string;
}

export function addRestartCommands(broker: Command): void {
  const unavoidable = [
    "--allow-unavoidable",
    "ignore partitions that have too few replicas to ever survive the stop, such as those with one replica",
  ] as const;
  const timeout = [
    "--timeout <seconds>",
    "with --wait: give up after this time (default: never)",
    integerOf,
  ] as const;
  addClientCommand(
    broker,
    "ok-to-stop",
    "check whether brokers can stop without taking a partition offline or below " +
      "min.insync.replicas",
  )
    .argument(
      "[id...]",
      "node ids of the brokers that would stop together",
      (text, ids: number[] = []) => [...ids, brokerIdOf(text)],
    )
    .option("--rack <name>", "check all brokers of this rack")
    .option(...unavoidable)
    .option("--wait", "wait until the brokers can stop")
    .option(...timeout)
    .action(run(okToStop));
  const maintenance = broker.command("maintenance").description("reserve a broker for a restart");
  addClientCommand(
    maintenance,
    "enable",
    "prepare a restart: check that the broker can stop, reserve it, and move partition leaders off it",
  )
    .argument("<id>", "node id of the broker", brokerIdOf)
    .option(
      "--holder <name>",
      "a unique name for your reservation, so that a retry recognizes it (default: random)",
    )
    .option(...unavoidable)
    .option("--force", "skip the check, for example to move partition leaders off a failing broker")
    .option("--wait", "wait until the broker is reserved and safe to stop")
    .option(...timeout)
    .action(run(enableMaintenance));
  addClientCommand(
    maintenance,
    "disable",
    "finish a restart: once the broker is in sync, release it and move partition leaders back",
  )
    .argument("<id>", "node id of the broker", brokerIdOf)
    .option("--holder <name>", "only end the maintenance if it was enabled with this --holder")
    .option("--force", "end the maintenance even if the broker is not in sync")
    .option("--wait", "wait until the maintenance has ended")
    .option(...timeout)
    .action(run(disableMaintenance));
}

async function okToStop(
  client: QuorateClient,
  ids: readonly number[],
  options: RestartOptions,
): Promise<Output> {
  const { rack, allowUnavoidable } = options;
  if ((ids.length === 0) === (rack === undefined))
    throw usageError("Pass either broker ids or --rack, but not both.");
  const query = { brokers: rack === undefined ? ids : undefined, rack, allowUnavoidable };
  const startedMs = performance.now();
  return runAttempts(options, [() => checkSince(client, query, startedMs)]);
}

async function enableMaintenance(
  client: QuorateClient,
  id: number,
  options: RestartOptions,
): Promise<Output> {
  const {
    holder = `${hostname()}-${randomBytes(4).toString("hex")}`,
    allowUnavoidable,
    force,
  } = options;
  const query = { brokers: [id], allowUnavoidable };
  const fields = { broker_id: id, holder };
  const startedMs = performance.now();
  let wasRefused = false;
  async function reserve(): Promise<Attempt> {
    // Trying to reserve delays other changes, so after a refusal, poll with the read-only check.
    const before = wasRefused && !force ? await check(client, query) : null;
    if (before !== null && before.status !== 0) return before;
    try {
      await client.brokers.enableMaintenance(id, {
        holder,
        allow_unavoidable: allowUnavoidable,
        force,
      });
      return attemptOf(
        0,
        `Reserved broker ${id} for ${holder}. Its leaderships are moving to other brokers.`,
        fields,
      );
    } catch (error) {
      if (requestErrorOf(error)?.errorCode !== NOT_POSSIBLE_YET) throw error;
      wasRefused = true;
      const after = force ? null : await check(client, query);
      return after !== null && after.status !== 0 ? after : failed(error, fields);
    }
  }
  async function awaitDrained(): Promise<Attempt> {
    const { maintenance } = (await client.brokers.get(id)).value;
    const state = maintenance?.holder === holder ? maintenance.state : null;
    if (state === "draining")
      return attemptOf(NOT_YET_STATUS, await drainingReason(client, id), fields);
    if (state !== "drained")
      throw new CommandError(
        `Another client has disabled the maintenance of broker ${id}. Do not stop it.`,
        ExitStatus.REFUSED,
      );
    if (force) return attemptOf(0, `Broker ${id} is in maintenance for ${holder}.`, fields);
    // Another broker may have failed since the reservation.
    const last = await checkSince(client, query, startedMs);
    return last.status === 0
      ? {
          ...last,
          ...attemptOf(0, `Broker ${id} is in maintenance for ${holder}, and can stop.`, fields),
        }
      : last;
  }
  return runAttempts(options, options.wait ? [reserve, awaitDrained] : [reserve]);
}

async function disableMaintenance(
  client: QuorateClient,
  id: number,
  options: RestartOptions,
): Promise<Output> {
  const fields = { broker_id: id };
  const pending = `Broker ${id} leaves maintenance when it runs and is in sync. Then its leaderships return.`;
  const ended = attemptOf(0, `The maintenance of broker ${id} has ended.`, fields);
  const passedOn = (other: string) =>
    attemptOf(0, `Broker ${id} is now in maintenance for another holder, ${other}.`, fields);
  let { holder } = options;
  async function release(): Promise<Attempt> {
    const { maintenance } = (
      await client.brokers.disableMaintenance(id, { holder, force: options.force })
    ).value;
    holder ??= maintenance?.holder;
    if (maintenance === undefined)
      return attemptOf(0, `Broker ${id} is not in maintenance.`, fields);
    if (maintenance.holder !== holder) return passedOn(maintenance.holder);
    return maintenance.state === "recovering" ? attemptOf(0, pending, fields) : ended;
  }
  async function awaitEnd(): Promise<Attempt> {
    const { value: broker } = await client.brokers.get(id);
    const { maintenance } = broker;
    if (maintenance === undefined) return ended;
    if (maintenance.holder !== holder) return passedOn(maintenance.holder);
    if (maintenance.state === "recovering")
      return attemptOf(NOT_YET_STATUS, await recoveringReason(client, broker), fields);
    if (maintenance.state === "returning")
      return attemptOf(NOT_YET_STATUS, `The leaderships of broker ${id} are returning.`, fields);
    return attemptOf(NOT_YET_STATUS, `${holder} has reserved broker ${id} again.`, fields);
  }
  return runAttempts(options, options.wait ? [release, awaitEnd] : [release]);
}

/**
 * Runs the stages until one fails, and sets the exit status. With `--wait` a stage is repeated
 * while waiting can help.
 */
async function runAttempts(
  { wait, timeout }: RestartOptions,
  stages: readonly (() => Promise<Attempt>)[],
): Promise<Output> {
  if (timeout !== undefined && !wait) throw usageError("--timeout needs --wait.");
  const endMs = wait ? performance.now() + 1000 * (timeout ?? Number.POSITIVE_INFINITY) : 0;
  let last = attemptOf(0, "", {});
  for (const stage of stages)
    if (last.status === 0) last = await repeatUntil(endMs, stage, { isFirst: stage === stages[0] });
  if (last.status !== 0) process.exitCode = last.status;
  return last;
}

/**
 * Repeats a stage while waiting can help, even across elections, and prints each new reason to
 * wait.
 */
async function repeatUntil(
  endMs: number,
  stage: () => Promise<Attempt>,
  { isFirst }: { readonly isFirst: boolean },
): Promise<Attempt> {
  for (let printed = ""; ;) {
    const startedMs = performance.now();
    const attempt = await stage().catch((error) => {
      const cause = requestErrorOf(error);
      const isWrongUrl = isFirst && printed === "" && suggestsWrongUrl(cause);
      const mayRepeat = (isTemporary(cause) || cause?.isOutcomeUnknown) && !isWrongUrl;
      if (!mayRepeat || performance.now() >= endMs) throw error;
      return failed(error, {});
    });
    const nowMs = performance.now();
    if (attempt.status !== NOT_YET_STATUS || nowMs >= endMs) return attempt;
    const [line = ""] = attempt.lines;
    const reason = attempt.errorMessage ?? line;
    if (reason !== printed) note(`Waiting. ${line}`);
    printed = reason;
    // Pause at least as long as the attempt took, so that slow checks cannot keep a controller
    // busy.
    await sleep(Math.min(Math.max(POLL_MS, nowMs - startedMs), endMs - nowMs));
  }
}

/**
 * Like `check`, but a success must be based on heartbeats after `sinceMs`. A broker that was killed
 * just before then is still in its ISRs, and would make the stop look safe.
 */
async function checkSince(
  client: QuorateClient,
  query: StopQuery,
  sinceMs: number,
): Promise<Attempt> {
  for (; ; await sleep(POLL_MS)) {
    const elapsedMs = performance.now() - sinceMs;
    const attempt = await check(client, query);
    if (attempt.status !== 0 || attempt.value.age_ms <= elapsedMs) return attempt;
  }
}

async function check(
  client: QuorateClient,
  query: StopQuery,
): Promise<Attempt & { readonly value: KafkaStopCheck }> {
  const { value } = await client.brokers.checkStop(query);
  const lines = [verdictOf(value), ...riskLines(value)];
  const notes = value.has_min_isr_default ? [] : [ASSUMED_MIN_ISR_NOTE];
  if (value.under_min_isr_partitions > 0) notes.unshift(MIN_ISR_EFFECT);
  if (value.unavoidable_partitions === 0 || query.allowUnavoidable)
    return { value, lines, notes, status: value.is_ok ? 0 : NOT_YET_STATUS };
  const remedy = value.broker_ids.length > 1 ? "Stop fewer brokers at a time, add" : "Add";
  notes.push(
    `Waiting does not help ${counted(value.unavoidable_partitions, "partition")} with too few other replicas. ${remedy} replicas with \`quorate topic alter <topic> --replication-factor <n> --execute\`, or accept the effect with --allow-unavoidable.`,
  );
  return { value, lines, notes, status: UNAVOIDABLE_STATUS };
}

function verdictOf(result: KafkaStopCheck): string {
  const { offline_partitions: offline, under_min_isr_partitions: under } = result;
  const subject = capitalized(brokerList(result.broker_ids));
  if (offline + under === 0) return `${subject} can stop.`;
  const effects = `${counted(offline, "partition")} would go offline, and ${under} below min ISR`;
  if (result.is_ok) return `${subject} can stop, although ${effects}.`;
  return [`${subject} must not stop: ${effects}.`, ...result.reasons].join(" ");
}

function riskLines(result: KafkaStopCheck): string[] {
  const total = result.offline_partitions + result.under_min_isr_partitions;
  if (total === 0) return [];
  const worstFirst = result.partitions.toSorted(
    (a, b) => a.remaining_isr.length - b.remaining_isr.length,
  );
  const printed = worstFirst.slice(0, MAX_PRINTED);
  const { lines } = listOutput(
    printed,
    {
      TOPIC: (one) => one.topic_name,
      PARTITION: (one) => one.partition_id,
      REPLICAS: (one) => one.replica_ids.join(),
      ISR: (one) => one.isr.join(),
      REMAINING: (one) => one.remaining_isr.join() || "-",
      "MIN ISR": (one) => one.min_isr ?? "-",
      EFFECT: (one) =>
        `${one.effect === "offline" ? "offline" : "under min ISR"}${one.is_unavoidable ? ", unavoidable" : ""}`,
    },
    "You may not describe their topics.",
  );
  const rest = total - printed.length;
  return [
    "",
    ...lines,
    ...(rest > 0
      ? [`${rest} more. --json names ${result.partitions.length} of all ${total}.`]
      : []),
  ];
}

function attemptOf(status: Attempt["status"], message: string, fields: object): Attempt {
  return { ...changeOutput(message, fields), status };
}

/** An attempt whose request has failed, and may succeed later. */
function failed(error: unknown, fields: object): Attempt {
  const errorMessage = messageOf(error);
  return { ...attemptOf(NOT_YET_STATUS, explain(error), fields), errorMessage };
}
