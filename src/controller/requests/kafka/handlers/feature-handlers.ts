/** Handlers for feature levels and for unregistering controllers. */

import type { RequestOf } from "../../../../protocol/apis.ts";
import type { Voter } from "../../../../raft/membership/voter-set.ts";
import { decideUnregisterController } from "../../../../state/brokers/decide-unregister-controller.ts";
import { minIsrWarningFor, staticMinIsr } from "../../../../state/features/cluster-min-isr.ts";
import { decideUpdateFeatures } from "../../../../state/features/decide-update-features.ts";
import { KRAFT_FEATURE, KRAFT_VERSION } from "../../../../state/features/features.ts";
import { identifyStaticVoters } from "../../../quorum/membership/quorum-upgrade.ts";
import type { Declarations } from "./declaration.ts";
import { type Handler, type HandlerParts, mutation } from "./handler.ts";

/** Like an Apache controller, we ignore the request's own timeout, and use this instead. */
const TIMEOUT_MS = 60_000;

const updateFeatures: Handler<"updateFeatures"> = (parts, given, context) => {
  const request = { ...given, timeoutMs: TIMEOUT_MS };
  if (!parts.leadership.isActive || !upgradesQuorum(parts, request))
    return updating(parts, null)(parts, request, context);
  identifyStaticVoters(parts, (voters) => {
    const run = (nowMs: number) => updating(parts, voters)(parts, request, { ...context, nowMs });
    parts.scheduler.enqueue({ lane: "client", owner: context.caller.principal, run });
  });
  return undefined;
};

/** Whether the request upgrades a static quorum to a dynamic one. A feature's last entry counts. */
function upgradesQuorum({ replica }: HandlerParts, request: RequestOf<"updateFeatures">): boolean {
  const update = request.featureUpdates.findLast(({ feature }) => feature === KRAFT_FEATURE);
  return replica.kraftVersion === 0 && update?.maxVersionLevel === KRAFT_VERSION;
}

/**
 * `identified` is the result of `identifyStaticVoters`, or null for a request that does not upgrade
 * the quorum.
 */
function updating(
  { replica, scheduler, events }: HandlerParts,
  identified: readonly Voter[] | string | null,
): Handler<"updateFeatures"> {
  return mutation<"updateFeatures">(function* (view, request, { version }, { settings, voters }) {
    // Another request may have upgraded the quorum meanwhile.
    let upgrade = replica.kraftVersion === 0 ? identified : null;
    if (upgrade !== null && !replica.hasCommittedVoters)
      upgrade = "The last election is not committed yet. Retry later.";
    const decision = yield* decideUpdateFeatures(request, view, {
      version,
      controllerId: settings.controllerId,
      voterIds: voters().map(({ id }) => id),
      quorumUpgradeProblem: typeof upgrade === "string" ? upgrade : null,
      minInsyncReplicas: staticMinIsr(settings.config.properties),
    });
    // Kafka's response has no place for a warning, so users of Kafka's tools find it in the log.
    const reason = minIsrWarningFor(view, decision.records);
    if (reason !== null) events.add("configuration-warning", { reason });
    // The decision's records follow this control batch, so the response waits for both to commit.
    if (upgrade !== null && typeof upgrade !== "string" && decision.records.length > 0)
      replica.upgradeVoters(upgrade, scheduler.nowMs);
    return decision;
  });
}

export const FEATURE_APIS = {
  updateFeatures: {
    permission: "ALTER",
    lane: "client",
    resources: ({ featureUpdates }) => featureUpdates.map(({ feature }) => `Feature:${feature}`),
    handle: updateFeatures,
  },
  unregisterController: {
    permission: "ALTER",
    lane: "client",
    resources: ({ controllerId }) => [`Controller:${controllerId}`],
    handle: mutation((view, request, _context, { settings, voters }) =>
      decideUnregisterController(request, view, {
        activeId: settings.controllerId,
        voterIds: voters().map(({ id }) => id),
      }),
    ),
  },
} satisfies Declarations;
