/**
 * The examples that a cluster in one thread cannot give: it has no registry and no spare
 * controller. A test checks them against the schemas.
 */

import type { RecordedExample } from "../../workers/gateway/docs/openapi.ts";

const CLUSTER = "/kafka/v3/clusters/MkU3OEVBNTcwNTJENDM2Qg";
const ORIGIN = "https://quorate.example.com";
const REGISTRY = "/registry/clusters";
const STAGING = `${REGISTRY}/staging`;
const CREATED_MS = 1_700_000_000_000;
const DAY_MS = 86_400_000;

const registered = {
  kind: "RegisteredCluster",
  name: "staging",
  key: "5f0c2a7e9b1d4c38a6e3d7b2f4a81c90",
  url: `${ORIGIN}/clusters/staging`,
  state: "active",
  controller_ids: [3000, 3001, 3002],
  regions: [],
  jurisdiction: null,
  properties: {},
  created_timestamp_ms: CREATED_MS,
  expiry_timestamp_ms: null,
  purge_timestamp_ms: null,
};
const ofStaging = { target: STAGING, status: 200, response: registered };

export const WRITTEN_EXAMPLES: Readonly<Record<string, RecordedExample>> = {
  addVoter: { target: `${CLUSTER}/quorum/voters`, body: { controller_id: 3003 }, status: 204 },
  removeVoter: { target: `${CLUSTER}/quorum/voters/3003`, status: 204 },
  unregisterController: { target: `${CLUSTER}/controllers/3003`, status: 204 },
  listRegisteredClusters: {
    target: REGISTRY,
    status: 200,
    response: {
      kind: "RegisteredClusterList",
      metadata: { self: ORIGIN + REGISTRY, next: null },
      data: [registered],
    },
  },
  getRegisteredCluster: ofStaging,
  registerCluster: { ...ofStaging, body: { size: 3 } },
  updateCluster: {
    ...ofStaging,
    body: { expires_in_seconds: DAY_MS / 1000 },
    response: { ...registered, expiry_timestamp_ms: CREATED_MS + DAY_MS },
  },
  deleteCluster: {
    ...ofStaging,
    response: { ...registered, state: "deleted", purge_timestamp_ms: CREATED_MS + 7 * DAY_MS },
  },
  undeleteCluster: { ...ofStaging, target: `${STAGING}/undelete` },
  // The whole document would contain itself.
  getOpenApi: { target: "/openapi.json", status: 200, response: { openapi: "3.1.0" } },
};
