/**
 * The values of the five general limits. `npm run generate` turns each member and its comment into a row of
 * docs/reference/limits.md, so a comment says what is limited and what happens beyond the limit.
 */

/** How many connections a controller keeps, and for how long. */
export const CONNECTIONS = {
  // connections
} as const;

/** The shares of the memory of one isolate. */
export const MEMORY = {
  // controller

  /** The unanswered HTTP requests that other controllers have relayed. Further ones fail, and their gateway retries them. */
  relayedCallBytes: 4 * 1024 * 1024,

  // gateway
} as const;

/** The size of one request and of one response. */
export const SIZE = {
  // Kafka
  // -
  // HTTP
} as const;

/** How much work runs at a time. */
export const WORK = {
  // controller
  // -
  // gateway
} as const;

/** How often something may happen. */
export const RATE = {
  // principals
  // -
  // logins and logs
} as const;
