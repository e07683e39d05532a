/**
 * Throttles addresses that keep sending invalid tokens: past a limit, their requests get 429.
 * Honest clients may share such an address, so a valid access token still gets through. That is
 * safe because access tokens are too long to guess. The bootstrap token does not get through,
 * because an operator may have chosen a weak one.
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

/**
 * The lease on a verification is short. If its client disconnects, the platform drops the request,
 * and the permit is never released.
 */
const LEASE_MS = 1000;

/** Limits how many tokens from blocked addresses we ask each cluster to verify at once. */
const byCluster = new WeakMap<ControllerTransport, Semaphore>();

/**
 * Counts 401 responses by address and cluster, and throws 429 beyond the limit. Each isolate counts
 * on its own.
 */
export function limitFailedLogins(): Middleware {
  const failures = new FailedLogins();
  return async (context, next) => {
    const address = addressOf(context);
    // If we cannot tell clients apart, one client with an old token would slow down all the others.
    // And a request without a token causes no token check, so there is nothing to limit.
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
    // `asOf` is set only by a controller's reply, so it shows that the request reached a
    // controller.
    if (credentials && status < 400 && request.asOf !== null) acceptedTokens.add(credentials);
    if (status !== 401) return;
    if (credentials) acceptedTokens.delete(credentials);
    // Stop counting once the address is blocked, or a burst of concurrent failures would block it
    // for hours.
    if (!isBlocked()) failures.recordFailure(network, clusterName, timers.nowMs());
  };
}

/**
 * Checks the token of a request from a blocked address. Unless the token was accepted recently,
 * this waits for the turn of `network` and asks a controller. Returns false if that fails.
 *
 * For a secret that has been rotated away, we throw the 401 instead. A 429 would make the client
 * retry, and further use of an old secret revokes the new one.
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
