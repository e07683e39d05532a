// The options shared by the commands that move replicas, such as `quorate rebalance`.

import { type Command, InvalidArgumentError } from "commander";
import { MAX_ACTIVE_MOVES } from "../../src/state/operations/move-steps.ts";
import { RISKS } from "../../src/state/planning/plan.ts";
import { addNames, brokerIdOf, countUpTo } from "../command/arguments.ts";
import { usageError } from "../command/exit-status.ts";
import type { SizeOptions } from "../sizes/cluster-sizes.ts";

/**
 * The risk that a plan was not checked against disk sizes. It is the CLI's own, not the
 * controller's.
 */
export const UNKNOWN_SIZES = "unknown-sizes";
const ALL_RISKS = [...RISKS, UNKNOWN_SIZES] as const;
type AcceptedRisk = (typeof ALL_RISKS)[number];

/** How full a plan may make a disk. The rest is left for what producers write during the moves. */
export const DEFAULT_DISK_PERCENT = 85;

export interface ExecuteOptions extends SizeOptions {
  readonly execute?: boolean;
  readonly accept?: readonly AcceptedRisk[];
  readonly maxDiskPercent?: number;
  readonly wait?: boolean;
  readonly rate?: number;
  readonly movesPerBroker?: number;
}

export interface PlanOptions extends ExecuteOptions {
  readonly save?: string;
  readonly topics?: readonly string[];
  readonly excludeTopics?: readonly string[];
  readonly to?: readonly number[];
}

const UNIT_BYTES = new Map([
  ["b", 1],
  ["kb", 1e3],
  ["mb", 1e6],
  ["gb", 1e9],
  ["tb", 1e12],
  ["kib", 2 ** 10],
  ["mib", 2 ** 20],
  ["gib", 2 ** 30],
  ["tib", 2 ** 40],
]);

export const RATE_HELP = "how much each broker may copy per second, such as 100MiB, or unlimited";

/**
 * Parses a rate into bytes per second, or 0 for "unlimited". We require a unit, because a bare "50"
 * would mean 50 bytes, and the moves would never finish.
 */
export function rateOf(text: string): number {
  if (text === "unlimited") return 0;
  return bytesOf(text.replace(/\/s$/i, ""), "500KiB, 100MiB or 1GB, or unlimited");
}

function bytesOf(text: string, examples: string): number {
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?) ?([a-z]+)$/.exec(text.toLowerCase()) ?? [];
  const bytes = Math.round(Number(amount) * (UNIT_BYTES.get(unit) ?? 0));
  if (Number.isSafeInteger(bytes) && bytes > 0) return bytes;
  throw new InvalidArgumentError(`Expected a positive size with a unit, such as ${examples}.`);
}

function addRisks(text: string, before: readonly AcceptedRisk[] = []): AcceptedRisk[] {
  const names = text.split(",").map((word) => ALL_RISKS.find((name) => name === word));
  if (names.every((name) => name !== undefined)) return [...new Set([...before, ...names])];
  throw new InvalidArgumentError(`Allowed: ${ALL_RISKS.join(", ")}.`);
}

export function addIds(text: string, before: readonly number[] = []): number[] {
  return [...new Set([...before, ...text.split(",").map(brokerIdOf)])];
}

export function withCommandConfig(command: Command): Command {
  return command.option(
    "--command-config <file>",
    "client properties for brokers that require TLS or SASL",
  );
}

export function withExecuteOptions(command: Command): Command {
  return withCommandConfig(command)
    .option(
      "--sizes <file>",
      "read replica sizes from this output of kafka-log-dirs.sh instead of asking the brokers",
    )
    .option(
      "--disk-size <size>",
      "with --sizes: the capacity of each log directory, such as 2TB",
      (text) => bytesOf(text, "500GiB or 4TB"),
    )
    .option(
      "--max-disk-percent <percent>",
      `refuse a plan that fills a disk beyond this percentage (default: ${DEFAULT_DISK_PERCENT})`,
      countUpTo(100),
    )
    .option("--execute", "start the moves; without it the command only prints the plan")
    .option(
      "--accept <risks>",
      `start despite these risks, which the plan explains (separated by commas): ${ALL_RISKS.join(", ")}`,
      addRisks,
    )
    .option("--wait", "show the progress until the operation has ended")
    .option("--rate <size>", `${RATE_HELP} (default: 50MiB)`, rateOf)
    .option(
      "--moves-per-broker <count>",
      "how many partitions may move from or to one broker at a time (default: 5)",
      countUpTo(MAX_ACTIVE_MOVES),
    )
    .hook("preAction", () => {
      const { wait, execute } = command.opts<ExecuteOptions>();
      if (wait && !execute)
        throw usageError(
          "--wait needs --execute. To wait for a running operation, use `quorate reassignment list --wait`.",
        );
    });
}

export function withPlanOptions(command: Command): Command {
  return withExecuteOptions(command)
    .option("--to <id,...>", "the only brokers that may get new replicas", addIds)
    .option("--save <file>", "write the moves to a file for kafka-reassign-partitions.sh");
}

/** For the commands that can change several topics. */
export function withTopicOptions(command: Command): Command {
  return withPlanOptions(command)
    .option("--topics <name,...>", "change only these topics", addNames)
    .option("--exclude-topics <name,...>", "do not change these topics", addNames);
}

/** The fields of a request that limit a plan. */
export function scopeOf({ topics, excludeTopics, to }: PlanOptions) {
  return {
    ...(topics && { topics }),
    ...(excludeTopics && { exclude_topics: excludeTopics }),
    ...(to && { to_broker_ids: to }),
  };
}
