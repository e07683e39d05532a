// Authenticates the client of a Kafka connection at the gateway. Its principal needs CLUSTER_ACTION on the cluster, as brokers do.

import type { VerifiedCredentials } from "../../src/controller/api/request-identity.ts";
import { CLUSTER_NAME, Operation, ResourceType } from "../../src/protocol/acl-vocabulary.ts";
import { accessOf, type Env } from "../bindings/env.ts";
import { directoryOf } from "../directory/durable-object-directory.ts";
import { realTimers } from "../gateway/http/timers.ts";
import { type LeaderCache, LeaderClient } from "../gateway/quorum/leader-client.ts";
import { QuorumClient, type QuorumClientOptions } from "../gateway/quorum/quorum-client.ts";
import { RequestState } from "../gateway/quorum/request-state.ts";

const REQUIRED_PERMISSION = {
  operation: Operation.CLUSTER_ACTION,
  resourceType: ResourceType.CLUSTER,
  resourceName: CLUSTER_NAME,
};

/** Shared by all connections of a cluster, because the leader client limits their retries together. */
const bound = new WeakMap<Env, QuorumClientOptions>();

function optionsOf(env: Env): QuorumClientOptions {
  let options = bound.get(env);
  if (options === undefined) {
    const directory = directoryOf(env);
    const leaderCache: LeaderCache = { leaderId: null, clusterId: null };
    const leaderClient = new LeaderClient(directory, leaderCache, realTimers);
    options = { directory, leaderClient, leaderCache, timers: realTimers, access: accessOf(env) };
    bound.set(env, options);
  }
  return options;
}

/** The client for one connection. */
export function quorumClientOf(env: Env, request = new RequestState()): QuorumClient {
  return new QuorumClient(optionsOf(env), request);
}

/** The controller that has authenticated the last client; null if it has failed since. */
export function knownLeaderId(env: Env): number | null {
  return optionsOf(env).leaderCache.leaderId;
}

/** Verifies the identity of the client's request; null if that has no token. Throws an HttpError. */
export async function authenticateBroker(
  client: QuorumClient,
): Promise<VerifiedCredentials | null> {
  const { principal, offset } = await client.authenticate(REQUIRED_PERMISSION);
  const credentials = client.request.identity?.credentials ?? null;
  return credentials && { ...credentials, principal, offset };
}
