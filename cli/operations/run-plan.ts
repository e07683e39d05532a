// Gets a plan for commands such as `broker decommission` and `rebalance`, checks it against the
// brokers' disks, and prints it. `--save` writes the plan to a file, and `--execute` starts it.

import type {
  KafkaReassignmentPlan,
  PlanGoal,
  QuorateClient,
} from "../../client/quorate-client.ts";
import { hasEnded, operationTitle } from "../../client/sentences/operations.ts";
import { brokerList, counted, grouped } from "../../client/sentences/words.ts";
import { showProgress } from "../../host/output/progress.ts";
import { present } from "../../src/base/assert.ts";
import { HOLD_WARNING } from "../../src/state/planning/plan-warnings.ts";
import { CommandError, ExitStatus, usageError } from "../command/exit-status.ts";
import { isJson, note, type Output, report } from "../command/output.ts";
import { readSizes } from "../sizes/cluster-sizes.ts";
import { isUnreplicatedCopy } from "../sizes/copies.ts";
import { planBySize } from "../sizes/plan-by-size.ts";
import { writeAssignmentFile } from "./assignment-file.ts";
import { findingLines, planLines } from "./operation-lines.ts";
import { type PlanOptions, scopeOf } from "./operation-options.ts";
import {
  checkProposal,
  limitsOf,
  notStartedText,
  type Proposal,
  startOperation,
} from "./start-operation.ts";

/** The JSON form of the result is the plan, or with `--execute` the operation. */
export async function runPlan(
  client: QuorateClient,
  purpose: PlanGoal,
  options: PlanOptions,
): Promise<Output> {
  const goal = { ...purpose, ...scopeOf(options) };
  showProgress("Planning");
  let plan: KafkaReassignmentPlan | undefined;
  const data: KafkaReassignmentPlan["data"][number][] = [];
  for await (const { value } of client.operations.plan(goal).pages()) {
    plan ??= { ...value, metadata: { ...value.metadata, next: null }, data };
    data.push(...value.data);
  }
  const summary = present(plan, "a list has at least one page");
  const proposal = {
    request: goal,
    moves: data,
    hiddenCount: summary.move_count - data.length,
    ...limitsOfPlan(summary),
  };
  const shown = { value: summary, lines: planLines(summary), blockedCount: summary.blocked_count };
  return runProposal(client, proposal, shown, options);
}

/**
 * Runs `rebalance --by size`, which the CLI plans itself. We still ask the controller for a plan,
 * but only to learn the risks, the skipped partitions and which brokers can receive replicas.
 */
export async function runPlanBySize(client: QuorateClient, options: PlanOptions): Promise<Output> {
  const { to_broker_ids, ...topics } = scopeOf(options);
  showProgress("Planning");
  const listing = client.operations.plan({ goal: "rebalance", ...topics }, { pageSize: 1 });
  const { value: plan } = await listing.first();
  const { risks, receiverIds } = limitsOfPlan(plan);
  const unusable = to_broker_ids?.filter((id) => !receiverIds.includes(id)) ?? [];
  if (unusable.length > 0)
    throw usageError(
      `--to names ${brokerList(unusable)}, but only ${brokerList(receiverIds)} can get replicas now.`,
    );
  const sizes = await readSizes(client, options);
  if (sizes.logDirs.size === 0)
    throw new CommandError(
      [
        "--by size needs the sizes of the partitions, from the brokers or from a file (--sizes). Nothing was changed.",
        ...sizes.gaps,
      ].join("\n"),
      ExitStatus.REFUSED,
    );
  showProgress("Planning");
  const brokerIds = receiverIds.filter((id) => sizes.logDirs.has(id));
  const { moves, fullIds } = await planBySize(client, sizes, {
    topics: options.topics,
    excludeTopics: options.excludeTopics,
    toBrokerIds: options.to,
    ...limitsOf(options),
    brokerIds,
  });
  const otherIds = plan.brokers.map((one) => one.broker_id).filter((id) => !brokerIds.includes(id));
  const warnings = [
    otherIds.length > 0 &&
      `No replica moves to or from ${brokerList(otherIds)}. \`quorate broker list\` shows why.`,
    fullIds.length > 0 &&
      `The limit on disk use (--max-disk-percent) keeps replicas off ${brokerList(fullIds)}, so the bytes may stay uneven.`,
    moves.some(isUnreplicatedCopy) && HOLD_WARNING,
  ].filter((warning) => warning !== false);
  const { skipped_count, skipped_partitions } = plan;
  const value = {
    move_count: moves.length,
    skipped_count,
    skipped_partitions,
    risks: plan.risks,
    data: moves,
  };
  const lines = [
    `Partitions to change  ${grouped(moves.length)}`,
    ...findingLines({ ...plan, warnings }),
  ];
  const request = { goal: "rebalance", ...scopeOf(options) } as const;
  return runProposal(
    client,
    { request, moves, risks, sizes },
    { value, lines, blockedCount: 0 },
    options,
  );
}

function limitsOfPlan({ risks, brokers }: KafkaReassignmentPlan) {
  const receivers = brokers.filter(({ can_receive_replicas }) => can_receive_replicas);
  return {
    risks: risks.map(({ risk }) => risk),
    receiverIds: receivers.map(({ broker_id }) => broker_id),
  };
}

async function runProposal(
  client: QuorateClient,
  proposal: Proposal,
  shown: Output & { readonly blockedCount: number },
  options: PlanOptions,
): Promise<Output> {
  const { save, execute } = options;
  const { request: goal, moves, hiddenCount = 0 } = proposal;
  const checked = await checkProposal(client, proposal, options);
  if (!isJson() || execute) for (const line of [...shown.lines, ...checked.lines]) report(line);
  if (save !== undefined) savePlan(proposal, save);
  if (execute) return startOperation(client, checked, options);
  const { value: current } = await client.operations.current();
  const isExtension = goal.goal === "decommission" && current?.goal === goal.goal;
  if (isExtension && (current.state === "running" || current.state === "paused"))
    note(`The plan includes the ${operationTitle(current)}, which --execute would extend.`);
  else if (current !== null && !hasEnded(current))
    note(
      `Warning: the ${operationTitle(current)} has not ended, and a cluster runs one operation at a time.`,
    );
  const isEmpty = moves.length + hiddenCount + shown.blockedCount === 0;
  const value = { ...shown.value, sizes: checked.check };
  const last = isEmpty ? "No partition needs to change." : notStartedText(checked, options);
  return { value, lines: [last] };
}

function savePlan({ moves: data, hiddenCount = 0 }: Proposal, path: string): void {
  if (hiddenCount > 0) {
    throw new CommandError(
      `The file would lack ${counted(hiddenCount, "partition")}. Saving the plan requires DESCRIBE permission on all of its topics. Nothing was changed.`,
      ExitStatus.DENIED,
    );
  }
  writeAssignmentFile(
    path,
    data.map((move) => ({ ...move, replicas: move.to_replicas })),
  );
  report(
    `Saved ${counted(data.length, "partition")} to ${path}, for kafka-reassign-partitions.sh or \`quorate reassignment apply\`.`,
  );
}
