// `quorate broker decommission` and `quorate broker recommission`.

import type { Command } from "commander";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { brokerList, capitalized } from "../../client/sentences/words.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { CommandError, ExitStatus } from "../command/exit-status.ts";
import { changeOutput, type Output } from "../command/output.ts";
import { addIds, type PlanOptions, withTopicOptions } from "./operation-options.ts";
import { runPlan } from "./run-plan.ts";

export function addDecommissionCommands(broker: Command): void {
  const add = (name: string, description: string) =>
    addClientCommand(broker, name, description).argument(
      "<id...>",
      "node ids of the brokers",
      addIds,
    );
  withTopicOptions(
    add(
      "decommission",
      "move all replicas off brokers so that they can be retired; also works for dead brokers",
    ),
  ).action(
    run((client, ids: number[], options: PlanOptions) =>
      runPlan(client, { goal: "decommission", broker_ids: ids }, options),
    ),
  );
  add("recommission", "allow new replicas on decommissioned brokers again").action(
    run(recommission),
  );
}

async function recommission(client: QuorateClient, ids: readonly number[]): Promise<Output> {
  const { value: operation } = await client.operations.current();
  const other = ids.find((id) => !operation?.leaving_broker_ids.includes(id));
  if (other !== undefined)
    throw new CommandError(
      `Broker ${other} is not decommissioned. Nothing was changed.`,
      ExitStatus.REFUSED,
    );
  await client.brokers.recommission(ids);
  return changeOutput(
    `${capitalized(brokerList(ids))} can get replicas again. \`quorate rebalance\` moves some there.`,
    { broker_ids: ids },
  );
}
