/**
 * The route that returns metrics for Prometheus. Metrics matter most during failures, so
 * unreachable controllers do not fail the request.
 */

import * as v from "valibot";
import { parkedReplyOf } from "../../../src/controller/call-data/parked.ts";
import { DEFAULT_CLUSTER } from "../../bindings/cluster-record.ts";
import { backupFamily } from "../backup/backup-gauge.ts";
import { clusterNameOf, rootPathOf } from "../http/base-path.ts";
import { type HttpError, notFound } from "../http/kafka-error.ts";
import { certificateFamily } from "../metrics/certificate-family.ts";
import { metricsPage, type Scraped } from "../metrics/metrics-page.ts";
import { TEXT_FORMAT } from "../metrics/text-format.ts";
import type { Observation } from "../quorum/fault-observer.ts";
import { isStorageLost, LostStorageError } from "../quorum/lost-storage.ts";
import { replyError } from "../quorum/reply-error.ts";
import type { GatewayContext } from "../routing/gateway-context.ts";
import { DESCRIBE_CLUSTER, type Route, route } from "../routing/route.ts";

/** Well below Prometheus' default scrape timeout of 10 s. */
const DEADLINE_MS = 2000;

const metrics = route({
  method: "GET",
  path: "/metrics",
  operationId: "getMetrics",
  client: "gateway.metrics",
  tag: "Cluster",
  summary: "Get the metrics of the controllers",
  description:
    "Returns the metrics in Prometheus format, under Apache Kafka's names where they " +
    "exist. A controller that does not respond within 2 s has quorate_controller_up 0. A " +
    "self-hosted controller returns its own metrics. For the other controllers, it reports " +
    "only whether they are up, their uptime and their faults.",
  responses: {
    200: {
      description: "The metrics, in the text exposition format 0.0.4.",
      schema: v.string(),
      mediaType: "text/plain",
    },
  },
  errors: { 404: "No cluster has the name in the URL, or that cluster is deleted." },
  permission: DESCRIBE_CLUSTER,
  async handle({ context, quorumClient }) {
    const request = { kind: "metrics", sender: quorumClient.request.identity } as const;
    const observer = context.get("faultObserver");
    const observed = await observer.askEach(quorumClient.transport, request, DEADLINE_MS);
    // A recovering controller reports no role either, so the metrics alone do not prove a loss.
    if (
      observed.every(hasNoRole) &&
      (await isStorageLost(quorumClient.transport, quorumClient.timers))
    )
      throw new LostStorageError();
    // Controllers that are waiting to be formatted do exist, so their operator still gets metrics.
    if (observed.every(({ reply }) => reply?.isAbsent)) throw noCluster(context);
    const scraped = observed.map(scrapedOf);
    // Until a controller has authenticated the client, the response shows only which controllers
    // are up, and the names of their faults.
    const isAuthenticated =
      !quorumClient.access.isRequired || scraped.some(({ facts }) => facts !== null);
    const own = isAuthenticated
      ? context.get("metrics").text() + certificateFamily(context.req.raw.headers)
      : "";
    // A parked controller does not check the token, but its backups must still be monitored.
    const showsBackup = isAuthenticated || scraped.some(({ isParked }) => isParked);
    const { host } = quorumClient.transport;
    const backup = showsBackup ? backupFamily(await context.get("backupGauge").read(host)) : "";
    const page = metricsPage(scraped, quorumClient.transport.nearestId);
    return context.body(page + backup + own, 200, { "Content-Type": TEXT_FORMAT });
  },
});

function noCluster({ req, env }: GatewayContext): HttpError {
  const name = clusterNameOf(req.url) ?? DEFAULT_CLUSTER;
  return notFound(
    `No cluster has the name ${name}. To scrape another cluster, use ${rootPathOf(env)}/clusters/<name>/metrics.`,
  );
}

function hasNoRole({ reply }: Observation): boolean {
  if (reply?.kind === "metrics") return reply.facts.raft.role === "unformatted";
  return reply?.kind === "not-formatted";
}

/**
 * Converts a controller's reply for the page. Throws if the controller has refused the client,
 * which it does only if it knows the latest permissions.
 */
function scrapedOf({ reply, ...observed }: Observation): Scraped {
  const error = reply && replyError(reply);
  if (error !== null) throw error;
  const facts = reply?.kind === "metrics" ? reply.facts : null;
  const isParked = parkedReplyOf(reply) !== undefined;
  const isBehind = reply?.kind === "behind" && !isParked;
  return { ...observed, isUp: reply !== null, isParked, isBehind, facts };
}

export const metricsRoutes: readonly Route[] = [metrics];
