/**
 * Limits the addresses that keep sending invalid tokens. Honest clients can share such an address,
 * and access tokens are too long to guess, so a valid one still passes. The bootstrap token does
 * not pass, because an operator may have chosen a weak one.
 */

import { networkOf } from "../../../src/base/ip-address.ts";
import { FailedLogins } from "../../../src/limits/failed-logins.ts";
import { WORK } from "../../../src/limits/limits.ts";
import { acceptedTokensOf } from "../auth/accepted-tokens.ts";
import { HttpError, hasReason } from "../http/kafka-error.ts";
import { Semaphore } from "../http/semaphore.ts";
import type { ControllerTransport } from "../quorum/controller-transport.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { addressOf, type GatewayContext, type Middleware } from "../routing/gateway-context.ts";
import { setIdentity } from "./identify.ts";

/** Short, because the platform drops the request of a client that disconnects. */
const LEASE_MS = 1000;

/** The calls that verify the tokens of blocked addresses. */
const byCluster = new WeakMap<ControllerTransport, Semaphore>();

/**
 * Counts 401 responses by address and cluster, and throws 429 beyond the limit. Each isolate counts
 * on its own.
 */
export function limitFailedLogins(): Middleware {
  const failures = new FailedLogins();
  return async (context, next) => {
    const address = addressOf(context);
    // Without addresses, one client with an old token would slow down all others. A request without
    // a token costs no call.
    if (address === null || context.req.header("Authorization") === undefined) return next();
    const quorumClient = context.get("quorumClient");
    const {
      access: { clusterName = "" },
      request,
      timers,
    } = quorumClient;
    const network = networkOf(address);
    const isBlocked = () => failures.blockedMs(network, clusterName, timers.nowMs()) > 0;
    if (isBlocked() && !(await hasValidToken(context, network))) throw tooManyFailures();
    await next();
    const acceptedTokens = acceptedTokensOf(quorumClient.transport);
    const credentials = request.identity?.credentials;
    const { status } = context.res;
    // Only the reply of a controller has an offset.
    if (credentials && status < 400 && request.asOf !== null) acceptedTokens.add(credentials);
    if (status !== 401) return;
    if (credentials) acceptedTokens.delete(credentials);
    // Otherwise a burst of concurrent failures would block the address for hours.
    if (!isBlocked()) failures.recordFailure(network, clusterName, timers.nowMs());
  };
}

/**
 * Asks a controller in the turn of `network`, unless one has accepted the token before. False if
 * that fails. Throws the 401 of a replaced secret, whose retries after a 429 would revoke its
 * successor.
 */
async function hasValidToken(context: GatewayContext, network: string): Promise<boolean> {
  const quorumClient = context.get("quorumClient");
  const verifications = verificationsOf(quorumClient);
  const identity = await setIdentity(context).catch(() => null);
  if (!identity?.credentials) return false;
  if (acceptedTokensOf(quorumClient.transport).has(identity.credentials)) return true;
  const permit = await verifications.acquire(network, 1);
  if (permit === null) return false;
  try {
    await quorumClient.authenticate(null);
    return true;
  } catch (error) {
    if (hasReason(error, "replaced-secret")) throw error;
    return false;
  } finally {
    verifications.release(permit);
  }
}

function verificationsOf({ transport, timers }: QuorumClient): Semaphore {
  const verifications =
    byCluster.get(transport) ?? new Semaphore(WORK.gatewayUnverifiedCalls, LEASE_MS, timers);
  byCluster.set(transport, verifications);
  return verifications;
}

function tooManyFailures(): HttpError {
  const message = "Too many failed authentications from this address. Nothing was changed.";
  return new HttpError(429, 42903, message, { "Retry-After": "1" });
}
