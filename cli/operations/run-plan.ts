// What `broker decommission`, `rebalance` and `topic alter --replication-factor` share: they print a plan, save it, and start it.

import { writeFileSync } from "node:fs";
import type {
  KafkaReassignmentPlan,
  PlanGoal,
  QuorateClient,
  StartOperationRequest,
} from "../../client/quorate-client.ts";
import { hasEnded, operationTitle, rateText } from "../../client/sentences/operations.ts";
import { counted } from "../../client/sentences/words.ts";
import { showProgress } from "../../host/output/progress.ts";
import { CommandError, ExitStatus } from "../command/exit-status.ts";
import { isJson, note, type Output, report } from "../command/output.ts";
import { assignmentFile } from "./assignment-file.ts";
import { planLines } from "./operation-lines.ts";
import { type ExecuteOptions, type PlanOptions, scopeOf } from "./operation-options.ts";
import { waitForOperation } from "./wait-for-operation.ts";

export const NOT_STARTED = "Nothing was changed. Add --execute to start.";

/** The JSON form of the result is the plan, or with `--execute` the operation. */
export async function runPlan(
  client: QuorateClient,
  purpose: PlanGoal,
  options: PlanOptions,
): Promise<Output> {
  const { save, execute } = options;
  const goal = { ...purpose, ...scopeOf(options) };
  showProgress("Planning");
  const plan = await readPlan(client, goal, save !== undefined || (isJson() && !execute));
  if (!isJson() || execute) for (const line of planLines(plan)) report(line);
  if (save !== undefined) savePlan(plan, save);
  if (execute) return startOperation(client, goal, options);
  const { value: current } = await client.operations.current();
  const isExtension = goal.goal === "decommission" && current?.goal === goal.goal;
  if (isExtension && (current.state === "running" || current.state === "paused"))
    note(`The plan includes the ${operationTitle(current)}, which --execute would extend.`);
  else if (current !== null && !hasEnded(current))
    note(
      `Warning: the ${operationTitle(current)} has not ended, and a cluster runs one operation at a time.`,
    );
  const isEmpty = plan.move_count + plan.blocked_count === 0;
  return { value: plan, lines: [isEmpty ? "No partition needs to change." : NOT_STARTED] };
}

export async function startOperation(
  client: QuorateClient,
  goal: StartOperationRequest,
  { accept, rate, movesPerBroker, wait }: ExecuteOptions,
): Promise<Output> {
  const { value } = await client.operations.start({
    ...goal,
    accept,
    rate_bytes_per_second: rate,
    max_moves_per_broker: movesPerBroker,
  });
  report(`Started the ${operationTitle(value)}. Rate: ${rateText(value.rate_bytes_per_second)}.`);
  report("It continues without this command. See `quorate reassignment list`.");
  return wait ? waitForOperation(client, value) : { value, lines: [] };
}

/** Without `needsMoves`, only the summary is complete. */
async function readPlan(
  client: QuorateClient,
  goal: PlanGoal,
  needsMoves: boolean,
): Promise<KafkaReassignmentPlan> {
  const { value, offset } = await client.operations.plan(goal, { pageSize: 1 }).first();
  if (!needsMoves) return value;
  const data = await client.operations.plan(goal, { atOffset: offset ?? undefined }).all();
  return { ...value, metadata: { ...value.metadata, next: null }, data };
}

function savePlan({ data, move_count }: KafkaReassignmentPlan, path: string): void {
  if (data.length < move_count) {
    throw new CommandError(
      `The file would lack ${counted(move_count - data.length, "partition")}. Saving the plan requires DESCRIBE permission on all of its topics. Nothing was changed.`,
      ExitStatus.DENIED,
    );
  }
  const { lines } = assignmentFile(data.map((move) => ({ ...move, replicas: move.to_replicas })));
  writeFileSync(path, `${lines.join("\n")}\n`);
  report(
    `Saved ${counted(data.length, "partition")} to ${path}, for kafka-reassign-partitions.sh or \`quorate reassignment apply\`.`,
  );
}
