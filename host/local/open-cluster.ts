// Opens the cluster through the gateway: creates it on the first start, and reads its id on later
// ones.

import { verdictOf } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { tokenText } from "../../src/controller/call-data/access-token-text.ts";
import { newClusterEpoch } from "../../src/controller/migration/restore/takeover.ts";
import type { LocalToken } from "../../workers/bindings/host.ts";
import { firstAccessToken } from "../../workers/gateway/auth/bootstrap.ts";
import { gatewayClient } from "../network/outbound/gateway-client.ts";
import type { BootstrapToken } from "../storage/secrets/local-access.ts";

/** The address at which brokers connect to a controller. */
export interface ControllerEndpoint {
  id: number;
  host: string;
  port: number;
}

/** An existing or new cluster. */
export interface OpenedCluster {
  readonly clusterId: string;
  readonly isNew: boolean;
  /** The first access token, unless it was saved before; null when authentication is off. */
  readonly accessToken: string | null;
}

interface NewCluster {
  readonly controllers: readonly ControllerEndpoint[];
  /** The ID for a new cluster, random by default. If given, an existing cluster's ID must match. */
  readonly clusterId?: string | undefined;
  /** A Kafka release such as "4.0". If it is omitted, the HTTP API's default applies. */
  readonly release?: string | undefined;
  /** The error message if there is no cluster; absent if one may be created. */
  readonly ifMissing?: string | undefined;
  /** Null when authentication is off. */
  readonly bootstrap: BootstrapToken | null;
  readonly localToken?: LocalToken | undefined;
}

const REQUEST_TIMEOUT_MS = 20_000;

/** Returns the cluster; creates it when there is none. */
export async function openCluster(
  baseUrl: string,
  { controllers, clusterId: wantedId, release, bootstrap, localToken, ifMissing }: NewCluster,
): Promise<OpenedCluster> {
  const { cluster } = clientOf(baseUrl, bootstrap?.text ?? localToken?.text ?? null);
  const clusterId = await clusterIdOf(cluster);
  if (clusterId !== null) {
    if ((wantedId ?? clusterId) !== clusterId) {
      throw new Error(
        `The existing cluster has the id ${JSON.stringify(clusterId)}. Omit --cluster-id, or use --data for another folder.`,
      );
    }
    const accessToken = await firstTokenOfEarlierStart(bootstrap, { baseUrl, clusterId });
    return { clusterId, isNew: false, accessToken };
  }
  if (ifMissing !== undefined) throw new Error(ifMissing);
  const origin = wantedId !== undefined && { first_epoch: newClusterEpoch(Date.now()) };
  const { value } = await cluster.create({ cluster_id: wantedId, controllers, release, ...origin });
  return {
    clusterId: value.cluster_id,
    isNew: true,
    accessToken: value.access_token ?? null,
  };
}

/**
 * Tells an operator how to continue with a data folder whose cluster has existed, but has no
 * storage left.
 */
export function lostClusterMessage(data: string): string {
  return `The cluster in ${data} has lost the storage of its controllers. Run quorate recover --data ${data} with the directories of the brokers or a backup, or delete the folder to create a new cluster.`;
}

/**
 * The first access token, when an earlier start created the cluster but stopped before it saved
 * the token.
 */
async function firstTokenOfEarlierStart(
  bootstrap: BootstrapToken | null,
  { baseUrl, clusterId }: { readonly baseUrl: string; readonly clusterId: string },
): Promise<string | null> {
  if (bootstrap === null || !bootstrap.isFromEarlierStart) return null;
  const text = tokenText((await firstAccessToken(bootstrap.text, clusterId)).token);
  // The cluster may have been created with another bootstrap token.
  return (await isTokenValid({ baseUrl, clusterId }, text)) ? text : null;
}

/** Whether the cluster accepts an access token. */
async function isTokenValid(
  { baseUrl, clusterId }: { readonly baseUrl: string; readonly clusterId: string },
  token: string,
): Promise<boolean> {
  try {
    await clientOf(baseUrl, token, clusterId).caller();
    return true;
  } catch (error) {
    if (verdictOf(error) === 401) return false;
    throw error;
  }
}

function clientOf(url: string, token: string | null, clusterId?: string): QuorateClient {
  const access = token === null ? {} : { token };
  return gatewayClient({ url, ...access, clusterId, timeoutMs: REQUEST_TIMEOUT_MS });
}

/** Null when there is no cluster. Reading the id requires no authentication. */
async function clusterIdOf(cluster: QuorateClient["cluster"]): Promise<string | null> {
  try {
    return await cluster.id();
  } catch (error) {
    if (verdictOf(error) === 404) return null;
    throw error;
  }
}
