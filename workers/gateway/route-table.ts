/** All routes of the API. When two paths match a request, the earlier one serves it. */

import { accessTokenRoutes } from "./routes/access-tokens.ts";
import { aclRoutes } from "./routes/acls.ts";
import { backupRoutes } from "./routes/backups.ts";
import { brokerConfigRoutes } from "./routes/broker-configs.ts";
import { brokerRemovalRoutes } from "./routes/broker-removals.ts";
import { brokerRoutes } from "./routes/brokers.ts";
import { clusterHealthRoutes } from "./routes/cluster-health.ts";
import { clusterRoutes } from "./routes/clusters.ts";
import { dataPlaneRoutes } from "./routes/data-plane.ts";
import { delegationTokenRoutes } from "./routes/delegation-tokens.ts";
import { diagnosticsRoutes } from "./routes/diagnostics.ts";
import { documentOf } from "./routes/documents.ts";
import { electionRoutes } from "./routes/elections.ts";
import { featureRoutes } from "./routes/features.ts";
import { groupConfigRoutes } from "./routes/group-configs.ts";
import { healthRoutes } from "./routes/health.ts";
import { historyRoutes } from "./routes/history.ts";
import { logRoutes } from "./routes/log.ts";
import { metricsRoutes } from "./routes/metrics.ts";
import { operationRoutes } from "./routes/operations.ts";
import { partitionRoutes } from "./routes/partitions.ts";
import { planRoutes } from "./routes/plans.ts";
import { quorumRoutes } from "./routes/quorum.ts";
import { quotaRoutes } from "./routes/quotas.ts";
import { reassignmentRoutes } from "./routes/reassignments.ts";
import { restartRoutes } from "./routes/restarts.ts";
import { scramRoutes } from "./routes/scram-users.ts";
import { snapshotRoutes } from "./routes/snapshots.ts";
import { topicConfigRoutes } from "./routes/topic-configs.ts";
import { topicRoutes } from "./routes/topics.ts";
import { verificationRoutes } from "./routes/verification.ts";
import { voterRoutes } from "./routes/voters.ts";
import type { Route } from "./routing/route.ts";

/** Without those that document the API. */
export const CLUSTER_ROUTES: readonly Route[] = [
  ...clusterRoutes,
  ...quorumRoutes,
  ...voterRoutes,
  ...verificationRoutes,
  ...diagnosticsRoutes,
  ...logRoutes,
  ...historyRoutes,
  ...clusterHealthRoutes,
  ...restartRoutes,
  ...brokerConfigRoutes,
  ...brokerRoutes,
  ...topicConfigRoutes,
  ...groupConfigRoutes,
  ...reassignmentRoutes,
  ...topicRoutes,
  ...partitionRoutes,
  ...electionRoutes,
  ...planRoutes,
  ...operationRoutes,
  ...brokerRemovalRoutes,
  ...accessTokenRoutes,
  ...delegationTokenRoutes,
  ...aclRoutes,
  ...scramRoutes,
  ...quotaRoutes,
  ...featureRoutes,
  ...snapshotRoutes,
  ...backupRoutes,
  ...dataPlaneRoutes,
  ...healthRoutes,
  ...metricsRoutes,
];

export const ROUTES: readonly Route[] = [...CLUSTER_ROUTES, documentOf(CLUSTER_ROUTES).route];
