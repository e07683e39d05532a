// `--wait`: shows the progress of an operation until it has ended.

import { setTimeout as sleep } from "node:timers/promises";
import type { KafkaOperation, QuorateClient } from "../../client/quorate-client.ts";
import { hasEnded, operationProgress, operationTitle } from "../../client/sentences/operations.ts";
import { explain } from "../../host/output/explain.ts";
import { hasProgress, showProgress } from "../../host/output/progress.ts";
import { ExitStatus, exitStatusOf } from "../command/exit-status.ts";
import { note, type Output, report } from "../command/output.ts";
import type { SizeOptions } from "../sizes/cluster-sizes.ts";
import {
  type Copy,
  copiesBetween,
  copyLines,
  type Sample,
  takeSample,
} from "../sizes/copy-progress.ts";
import { obstacleLines } from "./operation-lines.ts";

const POLL_MS = 500;
const SAMPLE_MS = 10_000;
const MAX_OUTAGE_MS = 300_000;
const CANCELLED_STATUS = 2;

/** Also waits while the operation is paused or blocked. Sets the exit status if it is cancelled. */
export async function waitForOperation(
  client: QuorateClient,
  started: KafkaOperation,
  options: SizeOptions,
): Promise<Output> {
  let operation = started;
  let printed: readonly string[] = [];
  const meter = new CopyMeter(client, options);
  while (!hasEnded(operation)) {
    const [remaining, ...advice] = await meter.lines(operation);
    const progress = operation.remaining_moves === null ? "Planning" : operationProgress(operation);
    const status = remaining === undefined ? [progress] : [progress, remaining];
    const lines = [...(hasProgress() ? [] : status), ...advice, ...obstacleLines(operation)];
    for (const line of lines) if (!printed.includes(line)) report(line);
    printed = lines;
    showProgress(status.join(". "));
    const current = await poll(client);
    if (current?.operation_id !== started.operation_id)
      throw new Error(
        `The result of the ${operationTitle(started)} is unknown, because another operation has started since. Repeat the command without --execute to see what remains.`,
      );
    operation = current;
  }
  if (operation.state === "cancelled") process.exitCode = CANCELLED_STATUS;
  return { value: operation, lines: resultLines(operation) };
}

/** Measures the copies every few seconds. */
class CopyMeter {
  readonly #client: QuorateClient;
  readonly #options: SizeOptions;
  #sample: Sample | null = null;
  #copies: Copy[] = [];
  #dueMs: number;
  #hasSizes = false;

  constructor(client: QuorateClient, options: SizeOptions) {
    this.#client = client;
    this.#options = options;
    this.#dueMs = options.sizes === undefined ? 0 : Number.POSITIVE_INFINITY;
  }

  async lines(operation: KafkaOperation): Promise<string[]> {
    if (operation.moves.length === 0) return [];
    if (performance.now() >= this.#dueMs) await this.#measure();
    return copyLines(this.#copies, operation);
  }

  async #measure(): Promise<void> {
    const sample = await takeSample(this.#client, this.#options).catch((error: unknown) => {
      if (exitStatusOf(error) === ExitStatus.UNAVAILABLE) return null;
      throw error;
    });
    this.#copies = sample === null ? [] : copiesBetween(this.#sample, sample);
    this.#sample = sample;
    this.#dueMs = performance.now() + SAMPLE_MS;
    this.#hasSizes ||= sample !== null && sample.logDirs.size > 0;
    if (this.#hasSizes || sample === null || sample.gaps.length === 0) return;
    // Stop measuring, because retries would only fill the brokers' logs with failed logins.
    this.#dueMs = Number.POSITIVE_INFINITY;
    note("Cannot show how many bytes remain. The operation is not affected.");
    for (const gap of sample.gaps) note(gap);
  }
}

/**
 * Reads the operation after a pause. It can run for hours, so we retry through elections and
 * restarts.
 */
async function poll(client: QuorateClient): Promise<KafkaOperation | null> {
  const endMs = performance.now() + MAX_OUTAGE_MS;
  for (let attempt = 0; ; attempt++) {
    await sleep(POLL_MS);
    try {
      return (await client.operations.current()).value;
    } catch (error) {
      if (exitStatusOf(error) !== ExitStatus.UNAVAILABLE || performance.now() > endMs) throw error;
      if (attempt === 0) note(`Cannot read the progress, retrying. ${explain(error)}`);
    }
  }
}

function resultLines(operation: KafkaOperation): string[] {
  const { state, broker_ids, leaving_broker_ids } = operation;
  const emptyIds =
    state === "completed" ? broker_ids.filter((id) => leaving_broker_ids.includes(id)) : [];
  return [
    `The ${operationTitle(operation)} is ${state}: ${operationProgress(operation)}.`,
    ...emptyIds.map((id) =>
      operation.is_limited_to_topics
        ? `Broker ${id} keeps its replicas of the other topics. Before you stop it, decommission it without --topics and --exclude-topics.`
        : `Broker ${id} is empty and safe to stop. Once it has stopped, run \`quorate broker unregister ${id}\`.`,
    ),
  ];
}
