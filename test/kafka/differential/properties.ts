/** The controller properties of both sides. */

import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";

export const TOKEN_SECRET = "differential-secret";

/** Session timeout of brokers. */
export const SESSION_TIMEOUT_MS = 6_000;

/** Properties of both sides, as in server.properties. */
export const COMMON_PROPERTIES: Readonly<Record<string, string>> = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS",
  "delegation.token.secret.key": TOKEN_SECRET,
  "auto.leader.rebalance.enable": "false",
  "unclean.leader.election.interval.ms": "86400000",
  // The two sides have different defaults.
  "min.insync.replicas": "1",
  "broker.session.timeout.ms": String(SESSION_TIMEOUT_MS),
};

/** Properties that make an Apache controller respond at once and write no records by itself. */
export const APACHE_PROPERTIES: Readonly<Record<string, string>> = {
  "controller.quorum.append.linger.ms": "0",
  "metadata.max.idle.interval.ms": "0",
};
