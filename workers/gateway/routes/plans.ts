/** The route that plans a decommission, a rebalance, a repair or another replication factor. */

import * as v from "valibot";
import { present } from "../../../src/base/assert.ts";
import type { Page } from "../../../src/controller/call-data/api.ts";
import type { PlanSummary } from "../../../src/controller/call-data/operations.ts";
import type { ReadOf } from "../../../src/controller/requests/reads/read-table.ts";
import { wait } from "../../bindings/timers.ts";
import { badRequest, kafkaError } from "../http/kafka-error.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { readVisible } from "../quorum/read-visible.ts";
import type { RequestState } from "../quorum/request-state.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { brokerIds, goalOf, topicNames } from "../routing/goals.ts";
import { integerText, oneOf, text } from "../routing/input.ts";
import { moveJson, planSummaryJson } from "../routing/operation-presentation.ts";
import { consistencyQuery, pageOf, pageQuery } from "../routing/parameters.ts";
import {
  DESCRIBE_CLUSTER,
  type Route,
  route,
  UNKNOWN_BROKER,
  UNKNOWN_TOPIC,
} from "../routing/route.ts";
import { OPERATION_SCHEMAS, PLAN_GOALS } from "../schemas/operation-schemas.ts";

const PAUSE_MS = 250;
/**
 * How long we wait while the controller is busy with other plans. This is longer than it keeps a
 * large plan that another client is paging through.
 */
const MAX_WAIT_MS = 45_000;

const brokerIdList = (description: string) =>
  v.pipe(
    v.string(),
    v.regex(/^\d+(,\d+)*$/, "must be broker ids, separated by commas"),
    v.description(description),
    v.transform((given) => given.split(",").map(Number)),
    brokerIds,
  );

const topicList = (description: string) =>
  v.pipe(
    v.string(),
    v.regex(/^[^,]+(,[^,]+)*$/, "must be topic names, separated by commas"),
    v.description(description),
    v.transform((given) => given.split(",")),
    topicNames,
  );

const get = route({
  method: "GET",
  path: `${CLUSTER}/reassignment-plan`,
  operationId: "getReassignmentPlan",
  client: null,
  tag: "Operations",
  summary: "Plan a decommission, a rebalance, a repair or a new replication factor",
  description:
    "Shows the moves that an operation would make, without changing anything. All pages " +
    "reflect the same offset. The totals cover all topics, but moves are listed only for " +
    "topics that you may describe.",
  query: {
    goal: v.optional(oneOf(PLAN_GOALS), "rebalance"),
    broker_ids: v.optional(brokerIdList("For decommission: broker ids, separated by commas.")),
    topics: v.optional(topicList("The only topics that may change, separated by commas.")),
    exclude_topics: v.optional(topicList("The topics that must not change, separated by commas.")),
    to_broker_ids: v.optional(
      brokerIdList("The only brokers that may get new replicas, separated by commas."),
    ),
    topic_name: v.optional(
      v.pipe(
        text(249),
        v.description(
          "For the goal replication-factor: the topic to change. Requires DESCRIBE on the topic.",
        ),
      ),
    ),
    replication_factor: v.optional(integerText(1, 32767)),
    ...pageQuery(5000),
    ...consistencyQuery,
  },
  responses: {
    200: {
      description: "The plan with a page of its moves, by topic name and partition.",
      schema: OPERATION_SCHEMAS.KafkaReassignmentPlan,
    },
  },
  errors: { ...UNKNOWN_TOPIC, ...UNKNOWN_BROKER, 40002: "The brokers cannot reach the goal." },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { request, quorumClient } = call;
    const goal = goalOf(call.query);
    let summary: PlanSummary | undefined;
    const { items, next } = await readVisible(
      request,
      pinnedPage(request, pageOf(call.query)),
      async (page) => {
        const part = await readPlan(quorumClient, { what: "plan", goal, page });
        summary = part.summary;
        return part;
      },
      ({ moves }) => moves,
    );
    const link = call.nextLink(next && `${request.asOf?.offset} ${next}`);
    const list = call.links.list(
      "KafkaReassignmentPlan",
      [],
      "reassignment-plan",
      items.map(moveJson),
      link,
    );
    return call.ok({
      ...list,
      ...planSummaryJson(present(summary, "A plan has at least one part")),
    });
  },
});

/**
 * Makes a later page use the same plan as the first, whose offset is at the start of the page
 * token. Moves from two different plans would not add up to a valid plan.
 */
function pinnedPage(request: RequestState, page: Page): Page {
  if (page.after === null) return page;
  const [, offset, after] = /^(\d{1,15}) (.+)$/.exec(page.after) ?? [];
  if (after === undefined) throw badRequest("Invalid page_token.");
  request.consistency = { kind: "at-offset", offset: Number(offset), anywhere: false };
  return { ...page, after };
}

/**
 * Repeats the read until the controller has computed all parts of the plan. Throws an HttpError.
 */
async function readPlan(quorumClient: QuorumClient, read: ReadOf<"plan">) {
  for (let waitedMs = 0; waitedMs < MAX_WAIT_MS;) {
    const result = await quorumClient.readAtLeader(read);
    if (result.progress === "done") return result;
    if (result.progress === "refused") throw kafkaError(result.error, result.message);
    if (result.progress === "computing") quorumClient.request.pinReadOffset();
    else {
      await wait(quorumClient.timers, PAUSE_MS);
      waitedMs += PAUSE_MS;
    }
  }
  throw kafkaError(
    "THROTTLING_QUOTA_EXCEEDED",
    "The controller is computing other plans. Retry later.",
  );
}

export const planRoutes: readonly Route[] = [get];
