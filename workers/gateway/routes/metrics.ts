/**
 * The route that returns metrics for Prometheus. Metrics matter most during failures, so unreachable controllers do not fail
 * the request.
 */

import * as v from "valibot";
import type { ApiReply } from "../../../src/controller/api/api.ts";
import { withDeadline } from "../http/timers.ts";
import { metricsPage, type Scraped } from "../metrics/metrics-page.ts";
import { TEXT_FORMAT } from "../metrics/text-format.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { replyError } from "../quorum/reply-error.ts";
import { DESCRIBE_CLUSTER, type Route, route } from "../routing/route.ts";

/** Well below Prometheus' default scrape timeout of 10 s. */
const DEADLINE_MS = 2000;

const metrics = route({
  method: "GET",
  path: "/metrics",
  operationId: "getMetrics",
  tag: "Cluster",
  summary: "Get the metrics of all controllers",
  description:
    "In Prometheus format. Metrics that Apache Kafka's KRaft controllers have, have the same names. A controller that does not respond within 2 s has quorate_controller_up 0.",
  responses: {
    200: {
      description: "The metrics, in the text exposition format 0.0.4.",
      schema: v.string(),
      mediaType: "text/plain",
    },
  },
  permission: DESCRIBE_CLUSTER,
  async handle({ context, quorumClient }) {
    const ids = quorumClient.directory.ids();
    const scraped = await Promise.all(ids.map((id) => scrape(quorumClient, id)));
    // Until a controller has authenticated the client, the response shows only which controllers are up.
    const isLetIn = !quorumClient.access.isRequired || scraped.some(({ facts }) => facts !== null);
    const own = isLetIn ? context.get("metrics").text() : "";
    return context.body(metricsPage(scraped) + own, 200, { "Content-Type": TEXT_FORMAT });
  },
});

/**
 * Reads the metrics of one controller. Throws when the controller refuses the client, which only a controller with the
 * latest permissions does.
 */
async function scrape({ directory, timers, request }: QuorumClient, id: number): Promise<Scraped> {
  const asked = directory.call(id, { kind: "metrics", sender: request.identity });
  let reply: ApiReply;
  try {
    reply = await withDeadline(timers, DEADLINE_MS, asked);
  } catch {
    return { controllerId: id, isUp: false, facts: null };
  }
  const error = replyError(reply);
  if (error !== null) throw error;
  return { controllerId: id, isUp: true, facts: reply.kind === "metrics" ? reply.facts : null };
}

export const metricsRoutes: readonly Route[] = [metrics];
