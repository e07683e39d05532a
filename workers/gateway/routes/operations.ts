/**
 * Routes that start, describe and control the operation that moves replicas. A cluster runs one at
 * a time.
 */

import * as v from "valibot";
import type { RequestedChange } from "../../../src/controller/call-data/operations.ts";
import { MAX_ACTIVE_MOVES } from "../../../src/state/operations/move-steps.ts";
import { APACHE_ADVICE } from "../../../src/state/operations/operation.ts";
import { RISKS } from "../../../src/state/planning/plan.ts";
import { badRequest } from "../http/kafka-error.ts";
import { newUuid } from "../http/kafka-uuid.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { assignmentOf, brokerIds, goalOf, topicNames } from "../routing/goals.ts";
import { boolean, fields, int32, integer, listOf, oneOf, text, uuid } from "../routing/input.ts";
import { operationJson } from "../routing/operation-presentation.ts";
import { consistencyQuery } from "../routing/parameters.ts";
import {
  ALTER_CLUSTER,
  DESCRIBE_CLUSTER,
  type Route,
  route,
  UNKNOWN_BROKER,
  UNKNOWN_PARTITION,
} from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import { GOALS, OPERATION_SCHEMAS } from "../schemas/operation-schemas.ts";
import { BROKERS } from "./brokers.ts";
import { withoutDuplicatePartitions } from "./reassignments.ts";

const OPERATIONS = `${CLUSTER}/operations`;
const MAX_ASSIGNMENTS = 10_000;

/** What the declarations of all changes of an operation have in common. */
const OPERATION_CHANGE = {
  tag: "Operations",
  permission: ALTER_CLUSTER,
  readReplicaAdvice: APACHE_ADVICE,
} as const;

const CHANGED = {
  200: { description: "The operation after the change.", schema: OPERATION_SCHEMAS.KafkaOperation },
};

const rate = v.pipe(
  integer(0, Number.MAX_SAFE_INTEGER),
  v.description(
    "The replication throttle of each broker; 0 for none. An operation starts with 50 MiB/s by default.",
  ),
);

async function change(
  { links, quorumClient }: Call<unknown, unknown, unknown>,
  requested: RequestedChange,
) {
  const { operation } = await quorumClient.call("change-operation", { change: requested });
  return operationJson(links, operation);
}

const list = route({
  method: "GET",
  path: OPERATIONS,
  operationId: "listOperations",
  client: null,
  tag: "Operations",
  summary: "Describe the current operation, or else the last one",
  query: consistencyQuery,
  responses: {
    200: {
      description: "A list with one operation, or an empty list if none has ever been started.",
      schema: OPERATION_SCHEMAS.KafkaOperationList,
    },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { operation } = await call.quorumClient.read({ what: "operation" });
    const data = operation === null ? [] : [operationJson(call.links, operation)];
    return call.ok(call.links.list("KafkaOperationList", [], "operations", data));
  },
});

const start = route({
  ...OPERATION_CHANGE,
  method: "POST",
  path: OPERATIONS,
  operationId: "startOperation",
  client: null,
  summary: "Start an operation",
  description:
    "Starts moving replicas towards a goal. For decommission, send broker_ids. For " +
    "replication-factor, send topic_name and replication_factor. For assignments, send " +
    "your own assignments. The goal repair replaces the replicas on failed disks. You must " +
    "accept each of the plan's risks. Only one operation can run at a time, but a second " +
    "decommission adds its brokers to the running decommission, which keeps its ID and any " +
    "options that you omit. Operations cannot start while the quorum has Apache voters.",
  body: fields({
    goal: oneOf(GOALS),
    broker_ids: v.optional(brokerIds),
    topics: v.optional(v.pipe(topicNames, v.description("The only topics that may change."))),
    exclude_topics: v.optional(
      v.pipe(topicNames, v.description("The topics that must not change.")),
    ),
    to_broker_ids: v.optional(
      v.pipe(brokerIds, v.description("The only brokers that may get new replicas.")),
    ),
    accept: v.optional(
      v.pipe(
        listOf(oneOf(RISKS), RISKS.length),
        v.description("The plan's risks that you accept."),
      ),
    ),
    topic_name: v.optional(text(249)),
    replication_factor: v.optional(integer(1, 32767)),
    assignments: v.optional(
      v.pipe(
        listOf(
          fields({ topic_name: text(249), partition_id: int32, replicas: brokerIds }),
          MAX_ASSIGNMENTS,
        ),
        withoutDuplicatePartitions(),
        v.description(
          "The new replicas for each partition. If you send them with a goal other than " +
            "assignments, they replace the controller's plan. Any additional move that the goal " +
            "needs is then reported as blocked.",
        ),
      ),
    ),
    has_more_assignments: v.optional(
      v.pipe(
        boolean,
        v.description(
          "Set this if you will send more assignments in another request with the same " +
            "operation_id, up to 200,000 in total. The moves start after the last request.",
        ),
      ),
    ),
    rate_bytes_per_second: v.optional(rate),
    max_moves_per_broker: v.optional(
      v.pipe(
        integer(1, MAX_ACTIVE_MOVES),
        v.description("The concurrent moves from and to each broker. Default: 5."),
      ),
    ),
    operation_id: v.optional(
      v.pipe(
        uuid,
        v.description(
          "A Kafka UUID. If the latest operation has this id, the request only describes it, or continues its assignments. Default: a random UUID.",
        ),
      ),
    ),
    validate_only: v.optional(boolean, false),
  }),
  responses: {
    200: {
      description: "With validate_only, the operation that would be started.",
      schema: OPERATION_SCHEMAS.KafkaOperation,
    },
    202: { description: "The new operation.", schema: OPERATION_SCHEMAS.KafkaOperation },
  },
  errors: {
    ...UNKNOWN_PARTITION,
    ...UNKNOWN_BROKER,
    40002:
      "Another operation is in progress, the brokers cannot reach the goal, a risk is not accepted, a policy refuses it, or the quorum has Apache voters.",
  },
  async handle(call) {
    const { body } = call;
    if (body.has_more_assignments && body.assignments === undefined)
      throw badRequest("has_more_assignments requires assignments.");
    const operation = await change(call, {
      what: "start",
      operationId: body.operation_id ?? newUuid(),
      goal: goalOf(body),
      assignments: body.goal === "assignments" ? undefined : body.assignments?.map(assignmentOf),
      hasMore: body.has_more_assignments,
      accept: body.accept,
      rateBytesPerSecond: body.rate_bytes_per_second,
      maxMovesPerBroker: body.max_moves_per_broker,
      validateOnly: body.validate_only,
    });
    return body.validate_only ? call.ok(operation) : call.accepted(operation);
  },
});

const NO_OPERATION = { 404: "No operation is in progress." };
const CONTROL_ERRORS = {
  pause: { ...NO_OPERATION, 40002: "The operation is being cancelled." },
  resume: {
    ...NO_OPERATION,
    40002: "The operation is being cancelled, or the quorum has Apache voters.",
  },
  cancel: NO_OPERATION,
};

function controlRoute(
  what: "pause" | "resume" | "cancel",
  summary: string,
  description: string,
): Route {
  return route({
    ...OPERATION_CHANGE,
    method: "POST",
    path: `${OPERATIONS}:${what}`,
    operationId: `${what}Operation`,
    client: `operations.${what}`,
    summary,
    description,
    responses: CHANGED,
    errors: CONTROL_ERRORS[what],
    handle: async (call) => call.ok(await change(call, { what })),
  });
}

const setRate = route({
  ...OPERATION_CHANGE,
  method: "POST",
  path: `${OPERATIONS}:throttle`,
  operationId: "throttleOperation",
  client: "operations.setRate",
  summary: "Change the rate of the operation",
  body: fields({ rate_bytes_per_second: rate }),
  responses: CHANGED,
  errors: NO_OPERATION,
  async handle(call) {
    return call.ok(
      await change(call, { what: "rate", rateBytesPerSecond: call.body.rate_bytes_per_second }),
    );
  },
});

const recommission = route({
  ...OPERATION_CHANGE,
  method: "POST",
  path: `${BROKERS}:recommission`,
  operationId: "recommissionBrokers",
  client: "brokers.recommission",
  summary: "Let decommissioned brokers get replicas again",
  description: "This does not move any replicas. Start a rebalance to fill the brokers.",
  body: fields({ broker_ids: brokerIds }),
  responses: { 204: { description: "Recommissioned.", schema: null } },
  errors: {
    404: "No broker has been decommissioned.",
    40002: "An operation is still decommissioning one of the brokers.",
  },
  async handle(call) {
    await change(call, { what: "recommission", brokerIds: call.body.broker_ids });
    return call.noContent();
  },
});

export const operationRoutes: readonly Route[] = [
  list,
  start,
  controlRoute(
    "pause",
    "Pause the operation",
    "Moves in progress still finish, but no new moves start.",
  ),
  controlRoute(
    "resume",
    "Resume the operation",
    "This also works if the controller paused the operation itself.",
  ),
  controlRoute(
    "cancel",
    "Cancel the operation",
    "The moves in progress are reverted where that is safe. Finished moves stay.",
  ),
  setRate,
  recommission,
];
