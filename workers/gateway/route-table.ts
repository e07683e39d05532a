/**
 * All routes of the API. When two paths match a request, the earlier one serves it. The API
 * reference lists the operations of each group in this order too.
 */

import { backupRoutes } from "./routes/backups.ts";
import { brokerConfigRoutes } from "./routes/broker-configs.ts";
import { brokerRegistrationRoutes } from "./routes/broker-registration.ts";
import { brokerReplicaRoutes } from "./routes/broker-replicas.ts";
import { brokerRoutes } from "./routes/brokers.ts";
import { clusterHealthRoutes } from "./routes/cluster-health.ts";
import { clusterRoutes } from "./routes/clusters.ts";
import { crashReportRoutes } from "./routes/crash-reports.ts";
import { documentOf } from "./routes/documents.ts";
import { electionRoutes } from "./routes/elections.ts";
import { featureRoutes } from "./routes/features.ts";
import { groupConfigRoutes } from "./routes/group-configs.ts";
import { healthRoutes } from "./routes/health.ts";
import { heartbeatRoutes } from "./routes/heartbeats.ts";
import { historyRoutes } from "./routes/history.ts";
import { logRoutes } from "./routes/log.ts";
import { metadataFetchRoutes } from "./routes/metadata-fetch.ts";
import { metricsRoutes } from "./routes/metrics.ts";
import { operationRoutes } from "./routes/operations.ts";
import { partitionRoutes } from "./routes/partitions.ts";
import { planRoutes } from "./routes/plans.ts";
import { policyRoutes } from "./routes/policies.ts";
import { protectionRoutes } from "./routes/protection.ts";
import { diagnosticsRoutes } from "./routes/quorum/diagnostics.ts";
import { quorumRoutes } from "./routes/quorum/quorum.ts";
import { snapshotRoutes } from "./routes/quorum/snapshots.ts";
import { verificationRoutes } from "./routes/quorum/verification.ts";
import { voterRoutes } from "./routes/quorum/voters.ts";
import { reassignmentRoutes } from "./routes/reassignments.ts";
import { restartRoutes } from "./routes/restarts.ts";
import { accessTokenRoutes } from "./routes/security/access-tokens.ts";
import { aclRoutes } from "./routes/security/acls.ts";
import { quotaRoutes } from "./routes/security/quotas.ts";
import { scramRoutes } from "./routes/security/scram-users.ts";
import { topicConfigRoutes } from "./routes/topic-configs.ts";
import { topicRoutes } from "./routes/topics.ts";
import type { Route } from "./routing/route.ts";

/** All routes except the one that serves the OpenAPI document. */
export const CLUSTER_ROUTES: readonly Route[] = [
  ...clusterRoutes,
  ...quorumRoutes,
  ...voterRoutes,
  ...verificationRoutes,
  ...diagnosticsRoutes,
  ...logRoutes,
  ...metadataFetchRoutes,
  ...historyRoutes,
  ...brokerConfigRoutes,
  ...brokerRegistrationRoutes,
  ...heartbeatRoutes,
  ...brokerRoutes,
  ...brokerReplicaRoutes,
  ...crashReportRoutes,
  ...clusterHealthRoutes,
  ...restartRoutes,
  ...topicConfigRoutes,
  ...groupConfigRoutes,
  ...reassignmentRoutes,
  ...topicRoutes,
  ...partitionRoutes,
  ...policyRoutes,
  ...protectionRoutes,
  ...electionRoutes,
  ...planRoutes,
  ...operationRoutes,
  ...accessTokenRoutes,
  ...aclRoutes,
  ...scramRoutes,
  ...quotaRoutes,
  ...featureRoutes,
  ...snapshotRoutes,
  ...backupRoutes,
  ...healthRoutes,
  ...metricsRoutes,
];

export const ROUTES: readonly Route[] = [...CLUSTER_ROUTES, documentOf(CLUSTER_ROUTES).route];
