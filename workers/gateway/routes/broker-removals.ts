/** The routes of Confluent's REST API v3 that remove brokers. They start and describe a decommission. */

import * as v from "valibot";
import type { VisibleOperation } from "../../../src/controller/api/operations.ts";
import { badRequest, notFound } from "../http/kafka-error.ts";
import { newUuid } from "../http/kafka-uuid.ts";
import { brokerIds } from "../routing/goals.ts";
import { booleanText, fields } from "../routing/input.ts";
import { brokerId, consistencyQuery } from "../routing/parameters.ts";
import type { Links, Step } from "../routing/presentation.ts";
import { DESCRIBE_CLUSTER, type Route, route, UNKNOWN_BROKER } from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import { OPERATION_SCHEMAS } from "../schemas/operation-schemas.ts";
import { BROKER, BROKERS } from "./brokers.ts";
import { OPERATION_CHANGE } from "./operations.ts";

const TASK_TYPE = "remove-broker";

/** The status of a task, and that of its reassignments. */
const STATUSES = {
  running: ["IN_PROGRESS", "IN_PROGRESS"],
  paused: ["IN_PROGRESS", "IN_PROGRESS"],
  cancelling: ["IN_PROGRESS", "CANCELED"],
  completed: ["SUCCESS", "COMPLETED"],
  cancelled: ["FAILED", "CANCELED"],
} as const;

const REMOVAL = {
  ...OPERATION_CHANGE,
  description:
    "Starts an operation that moves all replicas to other brokers. It neither stops nor unregisters a broker. To accept a risk, use POST operations.",
  errors: {
    ...UNKNOWN_BROKER,
    40002:
      "Another operation is in progress, too few brokers would remain, the plan has a risk, or the quorum has Apache voters.",
  },
  noIdempotencyReason: "use POST operations with an operation_id.",
  query: { should_shutdown: v.optional(booleanText("Only false is allowed."), "false") },
};

async function decommission(
  { query, quorumClient }: Call<unknown, { readonly should_shutdown: boolean }, unknown>,
  ids: readonly number[],
): Promise<void> {
  if (query.should_shutdown)
    throw badRequest(
      "Quorate does not stop brokers. Omit should_shutdown, and stop the broker when its task has succeeded.",
    );
  const goal = { kind: "decommission", brokerIds: ids } as const;
  await quorumClient.call("change-operation", {
    change: { what: "start", operationId: newUuid(), goal },
  });
}

function removalJson(links: Links, id: number) {
  const steps: Step[] = [["brokers", id]];
  return {
    ...links.item("KafkaBrokerRemoval", steps),
    broker_id: id,
    broker: links.related(steps),
    broker_task: links.related([...steps, ["tasks", TASK_TYPE]]),
  };
}

function taskJson(links: Links, id: number, { state, startedMs, endedMs }: VisibleOperation) {
  const steps: Step[] = [["brokers", id]];
  const [taskStatus, reassignmentStatus] = STATUSES[state];
  return {
    ...links.item("KafkaBrokerTask", [...steps, ["tasks", TASK_TYPE]]),
    broker_id: id,
    task_type: TASK_TYPE as typeof TASK_TYPE,
    task_status: taskStatus,
    shutdown_scheduled: false,
    sub_task_statuses: { partition_reassignment_status: reassignmentStatus },
    created_at: new Date(startedMs).toISOString(),
    updated_at: new Date(endedMs ?? startedMs).toISOString(),
    broker: links.related(steps),
  };
}

async function readTasks({ quorumClient, links }: Call<unknown, unknown, unknown>) {
  const { operation } = await quorumClient.read({ what: "operation" });
  // A client stops the broker when its task has succeeded, so the task must cover all topics.
  if (operation === null || operation.isLimitedToTopics) return [];
  return operation.brokerIds.map((id) => taskJson(links, id, operation));
}

const removeOne = route({
  ...REMOVAL,
  method: "DELETE",
  path: BROKER,
  operationId: "decommissionBroker",
  client: "brokers.decommission",
  summary: "Decommission a broker",
  params: { broker_id: brokerId },
  responses: { 202: { description: "Started.", schema: OPERATION_SCHEMAS.KafkaBrokerRemoval } },
  async handle(call) {
    await decommission(call, [call.params.broker_id]);
    return call.accepted(removalJson(call.links, call.params.broker_id));
  },
});

const removeMany = route({
  ...REMOVAL,
  method: "POST",
  path: `${BROKERS}:delete`,
  operationId: "decommissionBrokers",
  client: "brokers.decommissionMany",
  summary: "Decommission several brokers",
  body: fields({ broker_ids: brokerIds }),
  responses: { 202: { description: "Started.", schema: OPERATION_SCHEMAS.KafkaBrokerRemovalList } },
  async handle(call) {
    await decommission(call, call.body.broker_ids);
    const data = call.body.broker_ids.map((id) => removalJson(call.links, id));
    return call.accepted(call.links.list("KafkaBrokerRemovalList", [], "brokers:delete", data));
  },
});

const listTasks = route({
  method: "GET",
  path: `${BROKERS}/-/tasks`,
  operationId: "listBrokerTasks",
  client: "brokers.listTasks",
  tag: "Operations",
  summary: "List the brokers that the latest operation decommissions",
  query: consistencyQuery,
  responses: {
    200: { description: "A task for each broker.", schema: OPERATION_SCHEMAS.KafkaBrokerTaskList },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    return call.ok(
      call.links.list("KafkaBrokerTaskList", [], "brokers/-/tasks", await readTasks(call)),
    );
  },
});

const getTask = route({
  method: "GET",
  path: `${BROKER}/tasks/${TASK_TYPE}`,
  operationId: "getBrokerTask",
  client: "brokers.getTask",
  tag: "Operations",
  summary: "Describe the decommission of a broker",
  params: { broker_id: brokerId },
  query: consistencyQuery,
  responses: {
    200: {
      description: "The task. It exists until the next operation starts.",
      schema: OPERATION_SCHEMAS.KafkaBrokerTask,
    },
  },
  errors: { 404: "The latest operation does not decommission the broker." },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const id = call.params.broker_id;
    const task = (await readTasks(call)).find(({ broker_id }) => broker_id === id);
    if (task === undefined)
      throw notFound(`The latest operation does not decommission broker ${id}.`);
    return call.ok(task);
  },
});

export const brokerRemovalRoutes: readonly Route[] = [removeOne, removeMany, listTasks, getTask];
