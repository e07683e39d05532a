/** Routes for restarts of brokers: the check whether they may stop, and their maintenance. */

import * as v from "valibot";
import { MAX_READY_STALENESS_MS } from "../../../src/controller/call-data/read-replica.ts";
import { MAX_NAMED_RISKS, type NamedRisk } from "../../../src/controller/call-data/read-result.ts";
import {
  MAX_HOLDER_LENGTH,
  RESTART_ADVICE,
} from "../../../src/state/brokers/decide-maintenance.ts";
import type { AbsentBroker } from "../../../src/state/brokers/stop-check.ts";
import {
  isOkToStop,
  MAX_STOP_REASONS,
  otherBrokersOf,
} from "../../../src/state/brokers/stop-check.ts";
import type { BrokerState } from "../../../src/state/model/metadata-view.ts";
import { badRequest, notFound, unavailable } from "../http/kafka-error.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { boolean, booleanText, fields, text } from "../routing/input.ts";
import { brokerId } from "../routing/parameters.ts";
import { brokerJson } from "../routing/presentation.ts";
import {
  ALTER_CLUSTER,
  DESCRIBE_CLUSTER,
  type Route,
  route,
  UNKNOWN_BROKER,
} from "../routing/route.ts";
import { CLUSTER_SCHEMAS } from "../schemas/cluster-schemas.ts";
import { RESTART_SCHEMAS } from "../schemas/restart-schemas.ts";
import { BROKER } from "./brokers.ts";

const ALLOW_UNAVOIDABLE =
  "Accept the effect on partitions that have too few other replicas, such as those with one replica.";

const brokerIds = v.pipe(
  v.string(),
  v.check((given) => /^\d{1,10}(,\d{1,10})*$/.test(given), "must be ids, separated by commas"),
  v.description("The ids of the brokers, separated by commas."),
);

const checkStop = route({
  method: "GET",
  path: `${CLUSTER}/stop-check`,
  operationId: "checkStop",
  client: null,
  tag: "Brokers",
  summary: "Check whether brokers can stop together",
  description:
    "Finds the partitions that would go offline or below min.insync.replicas. Pass either " +
    "broker_ids or rack. This does not reserve the brokers.",
  query: {
    broker_ids: v.optional(brokerIds),
    rack: v.optional(v.pipe(text(249), v.description("Checks all brokers of this rack."))),
    allow_unavoidable: v.optional(booleanText(ALLOW_UNAVOIDABLE), "false"),
  },
  responses: { 200: { description: "The result.", schema: RESTART_SCHEMAS.KafkaStopCheck } },
  errors: { 404: "A broker is not registered, or the rack has no broker." },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { quorumClient, query, request } = call;
    const { absent, heartbeatAgeMs, hasMinIsrDefault } = await quorumClient.read({
      what: "absent-brokers",
    });
    const stalenessMs = request.stalenessMs ?? 0;
    if (stalenessMs > MAX_READY_STALENESS_MS) {
      throw unavailable(
        "The copy of `quorate follow` is too old for this check. Restore its connection to the active controller.",
      );
    }
    request.pinReadOffset();
    const ids = selectedIds((await quorumClient.read({ what: "brokers" })).brokers, query);
    const { counts, risks, reasons } = await readRisks(quorumClient, ids, absent);
    return call.ok({
      ...call.links.singleton("KafkaStopCheck", `stop-check?broker_ids=${ids.join()}`),
      broker_ids: ids,
      is_ok: isOkToStop(counts, query.allow_unavoidable),
      offline_partitions: counts.offline,
      under_min_isr_partitions: counts["under-min-isr"],
      unavoidable_partitions: counts.unavoidable,
      partitions: risks.map(riskJson),
      reasons,
      absent_brokers: absent
        .filter((one) => !ids.includes(one.brokerId))
        .map((one) => ({ broker_id: one.brokerId, reason: one.reason, holder: one.holder })),
      age_ms: Math.max(heartbeatAgeMs, stalenessMs),
      has_min_isr_default: hasMinIsrDefault,
    });
  },
});

/** Throws 404 for an unknown broker or rack: a typing error must not pass the check. */
function selectedIds(
  brokers: readonly BrokerState[],
  {
    broker_ids: idsText,
    rack,
  }: { readonly broker_ids?: string | undefined; readonly rack?: string | undefined },
): number[] {
  if ((idsText === undefined) === (rack === undefined))
    throw badRequest("Exactly one of the query parameters broker_ids and rack is required.");
  const named = idsText?.split(",").map(Number) ?? [];
  const ids = brokers
    .filter((one) => one.rack === rack || named.includes(one.brokerId))
    .map((one) => one.brokerId);
  const unknown = named.find((id) => !ids.includes(id));
  if (unknown !== undefined) throw notFound(`Broker ${unknown} cannot be found.`);
  if (ids.length === 0) throw notFound(`No registered broker is in rack ${JSON.stringify(rack)}.`);
  return ids;
}

async function readRisks(
  quorumClient: QuorumClient,
  ids: readonly number[],
  absent: readonly AbsentBroker[],
) {
  const counts = { offline: 0, "under-min-isr": 0, unavoidable: 0 };
  const avoidable: NamedRisk[] = [];
  const unavoidable: NamedRisk[] = [];
  const reasons = new Set<string>();
  const parts = quorumClient.survey({
    what: "stop-risks",
    brokerIds: ids,
    ...otherBrokersOf(absent),
    from: null,
  });
  for await (const part of parts) {
    counts.offline += part.counts.offline;
    counts["under-min-isr"] += part.counts["under-min-isr"];
    counts.unavoidable += part.counts.unavoidable;
    for (const reason of part.reasons) if (reasons.size < MAX_STOP_REASONS) reasons.add(reason);
    for (const risk of part.risks) {
      const named = risk.isUnavoidable ? unavoidable : avoidable;
      if (named.length < MAX_NAMED_RISKS) named.push(risk);
    }
  }
  return { counts, risks: [...avoidable, ...unavoidable], reasons: [...reasons] };
}

const EFFECTS = { offline: "offline", "under-min-isr": "under_min_isr" } as const;

function riskJson(risk: NamedRisk) {
  return {
    topic_name: risk.topic,
    partition_id: risk.index,
    effect: EFFECTS[risk.effect],
    is_unavoidable: risk.isUnavoidable,
    replica_ids: risk.partition.replicas,
    isr: risk.partition.isr,
    remaining_isr: risk.remainingIsr,
    min_isr: risk.minIsr,
  };
}

const holder = v.pipe(text(MAX_HOLDER_LENGTH), v.minLength(1, "must not be empty"));

const MAINTENANCE = {
  path: `${BROKER}/maintenance`,
  tag: "Brokers",
  params: { broker_id: brokerId },
  responses: { 200: { description: "The broker.", schema: CLUSTER_SCHEMAS.KafkaBroker } },
  permission: ALTER_CLUSTER,
  readReplicaAdvice: RESTART_ADVICE,
} as const;

const enable = route({
  ...MAINTENANCE,
  method: "PUT",
  operationId: "enableMaintenance",
  client: "brokers.enableMaintenance",
  summary: "Reserve a broker for a restart, which moves its leaderships away",
  description:
    "Checks that the broker can stop safely and reserves it, in one atomic step. Stop the " +
    "broker once its maintenance.state is drained. The request fails with 40905 while " +
    "partitions need the broker, or another client has reserved it.",
  body: fields({
    holder: v.pipe(
      holder,
      v.description("A name for your reservation, which no other client may use."),
    ),
    allow_unavoidable: v.optional(v.pipe(boolean, v.description(ALLOW_UNAVOIDABLE)), false),
    force: v.optional(v.pipe(boolean, v.description("Skip the stop check.")), false),
  }),
  errors: {
    ...UNKNOWN_BROKER,
    40002: "The quorum has Apache voters.",
    40905:
      "Partitions need the broker, or another holder has reserved it. Retry later with a new Idempotency-Key.",
  },
  async handle(call) {
    const { broker } = await call.quorumClient.call("change-maintenance", {
      change: {
        what: "enable",
        brokerId: call.params.broker_id,
        holder: call.body.holder,
        allowsUnavoidable: call.body.allow_unavoidable,
        isForced: call.body.force,
      },
    });
    return call.ok(brokerJson(call.links, broker));
  },
});

const disable = route({
  ...MAINTENANCE,
  method: "DELETE",
  operationId: "disableMaintenance",
  client: "brokers.disableMaintenance",
  summary: "End the maintenance of a broker once it is in sync",
  description:
    "The broker stays reserved until it is sending heartbeats and has rejoined its ISRs. " +
    "It then gets its leaderships back, and its maintenance field disappears.",
  query: {
    holder: v.optional(
      v.pipe(holder, v.description("Change nothing if the maintenance has another holder.")),
    ),
    force: v.optional(booleanText("Do not wait until the broker is in sync."), "false"),
  },
  errors: UNKNOWN_BROKER,
  async handle(call) {
    const { broker } = await call.quorumClient.call("change-maintenance", {
      change: {
        what: "disable",
        brokerId: call.params.broker_id,
        holder: call.query.holder ?? null,
        isForced: call.query.force,
      },
    });
    return call.ok(brokerJson(call.links, broker));
  },
});

export const restartRoutes: readonly Route[] = [checkStop, enable, disable];
