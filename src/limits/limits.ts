/**
 * The values of the five general limits. `npm run generate` turns each member and its comment into a row of
 * docs/reference/limits.md, so a comment says what is limited and what happens beyond the limit.
 */

/** How many connections a controller keeps, and for how long. */
export const CONNECTIONS = {
  /**
   * The Kafka connections of clients and brokers to one controller (the default of `max.connections`), and the connections to its
   * HTTP listener. A further connection replaces an idle one, but a client never replaces a broker.
   */
  total: 2000,
  /** Connections in a TLS handshake, and again those in a SASL login. A further one replaces the oldest of the address with the most. */
  logins: 1000,
  /** Connections that have acted as a voter. They do not count towards the total, and only replace each other. */
  ofVoters: 200,
  /** The time for a TLS handshake, a SASL login or the headers of an HTTP request. Then the connection is closed. */
  loginTimeoutMs: 10_000,
  /** The time without a request on a controller listener (the default of `connections.max.idle.ms`). Then the connection is closed. */
  idleTimeoutMs: 600_000,
} as const;

/** The shares of the memory of one isolate. */
export const MEMORY = {
  // controller

  /** The unanswered HTTP requests that other controllers have relayed. Further ones fail, and their gateway retries them. */
  relayedCallBytes: 4 * 1024 * 1024,

  // -
  // gateway
} as const;

/** The size of one request and of one response. */
export const SIZE = {
  /** The elements of all arrays of a Kafka request. A request with more is malformed. ISR changes and directory assignments of brokers are decoded in parts, and can have more. */
  requestElements: 200_000,
  /** The elements of one array of a Kafka request, three times Kafka's limit on the records of a request. A request with more is malformed. */
  arrayElements: 30_000,
  /** All strings of a Kafka request together. A request with more is malformed. */
  requestStringBytes: 8 * 1024 * 1024,
  /** The records of one change of topics, configs or replicas, as in Kafka. A larger change fails with `POLICY_VIOLATION`. */
  changeBytes: 8 * 1024 * 1024,
  /** One response of a controller, encoded or as objects in memory. A request that needs a larger one fails with `POLICY_VIOLATION`. */
  responseBytes: 32 * 1024 * 1024,

  // -
  // HTTP
} as const;

/** How much work runs at a time. */
export const WORK = {
  // controller

  /** The work of deciding one change or of one Kafka read, about ten seconds. A request that needs more fails with `POLICY_VIOLATION`, and changes nothing. */
  requestUnits: 1_250_000,

  // gateway
} as const;

/** How often something may happen. */
export const RATE = {
  // -

  /**
   * Failed logins of one address for one account, after a burst of 10 s. Further failures are reported with a growing delay. If the
   * client does not wait for them and the delay reaches 10 s, all logins of that address for the account fail.
   */
  failedLoginsPerSecond: 1,
  /** The same for all accounts of one address together. */
  failedLoginsOfAddressPerSecond: 20,
  /**
   * Log lines about the refusals of one address or principal, after a burst of 100 s; ten times as many for all clients. Further
   * lines are only counted, in the field `omittedBefore` of the next line.
   */
  logLinesPerSecond: 10,
} as const;
