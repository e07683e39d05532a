// The declarations of `quorate/worker`. They use the global types of `wrangler types` or of
// @cloudflare/workers-types.

import { DurableObject } from "cloudflare:workers";

/**
 * The bindings that Quorate reads. Its Durable Objects get them from the platform, so they need
 * exactly these names.
 */
export type QuorateEnv = {
  /** The class `ControllerObject`, with SQLite storage. */
  CONTROLLER: DurableObjectNamespace;
  /** The class `RegistryObject`, with SQLite storage. */
  REGISTRY: DurableObjectNamespace;
  /**
   * The secret that authorizes the creation and the management of clusters while authentication is
   * required. At least 32 characters.
   */
  BOOTSTRAP_TOKEN?: string;
  /** The number of initial voters. Default: 3. */
  CONTROLLER_COUNT?: string;
  /**
   * The node IDs of the initial voters, separated by commas. Overrides CONTROLLER_COUNT, which
   * numbers them from 3000.
   */
  CONTROLLER_IDS?: string;
  /**
   * Cloudflare's location hints in the order of the controller ids, separated by commas. Default:
   * regions near the request that creates the cluster. An empty text turns the hints off.
   */
  CONTROLLER_LOCATIONS?: string;
  /** Kafka properties (`server.properties`) for all controllers, as an object or as JSON text. */
  CONTROLLER_PROPERTIES?: Record<string, string> | string;
  /** `delegation.token.secret.key`, as a secret of the Worker. */
  DELEGATION_TOKEN_SECRET_KEY?: string;
  /** For how long a deleted cluster can be brought back. Default: 7 days. */
  DELETION_GRACE_SECONDS?: string;
  /** Receives the scheduled backups. */
  BACKUPS?: R2Bucket;
  /** The number of scheduled backups to keep. Default: 168. */
  BACKUP_COUNT?: string;
  /** The path below which the API and the console are served, such as "/quorate". Default: none. */
  QUORATE_BASE_PATH?: string;
};

/** One controller of a quorum. Its methods are internal: applications use the HTTP API. */
export class ControllerObject extends DurableObject<QuorateEnv> {}

/** The list of the clusters of a deployment. Its methods are internal. */
export class RegistryObject extends DurableObject<QuorateEnv> {}

declare const quorate: {
  /**
   * Serves the HTTP API, the console, and the WebSockets of bridges. A wrong binding gives a 500
   * response that names it.
   */
  fetch(request: Request, env: QuorateEnv, ctx: ExecutionContext): Response | Promise<Response>;
  /** Stores a backup of each cluster in the bucket BACKUPS. Call it from a Cron Trigger. */
  scheduled(controller: ScheduledController, env: QuorateEnv): Promise<void>;
};

export default quorate;
