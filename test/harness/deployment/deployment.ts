/**
 * The Worker under Miniflare, with the bindings of wrangler.toml and counters of what its objects
 * use.
 */

import { once } from "node:events";
import { get } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { convertV4MiniflareOptions, Miniflare } from "miniflare";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { newSecret } from "../../../host/storage/secrets/secret-sources.ts";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { smallIds, WORKER_OPTIONS } from "./miniflare-options.ts";
import { ABORT_PATH, USAGE_PATH, type Usage } from "./usage.ts";

const ENTRY = fileURLToPath(new URL("./metered-worker.ts", import.meta.url));
const LIMITED_ENTRY = fileURLToPath(new URL("./limited-worker.ts", import.meta.url));
const POLL_MS = 20;
const MAIN_WORKER = "quorate";

export interface DeploymentOptions {
  readonly controllerCount: number;
  /** The value of CONTROLLER_IDS. Default: `smallIds`. */
  readonly controllerIds?: string;
  readonly properties?: Readonly<Record<string, string>>;
  /** The folder of the storage; a temporary one if absent. */
  readonly folder?: string;
  readonly inspectorPort?: number;
  /** The isolates of the gateway. The first one also has the objects. Default: 1. */
  readonly gatewayCount?: number;
  /**
   * Limits the database of each controller, in pages of 4 KiB. Such a deployment counts no usage.
   */
  readonly maxPages?: number;
}

export type Deployment = Awaited<ReturnType<typeof deploy>>;

let script: Promise<string> | undefined;

/** The output of the Worker. */
export class DeploymentLog {
  readonly lines: {
    readonly event?: string;
    readonly controllerId?: number;
    readonly [field: string]: unknown;
  }[] = [];
  readonly parkedIds = new Set<string>();

  add(message: string): void {
    const line = message.startsWith("{") ? JSON.parse(message) : { event: "text", message };
    this.lines.push(line);
    if (line.event === "parked") this.parkedIds.add(`${line.cluster}/${line.controllerId}`);
    if (line.event === "woken") this.parkedIds.delete(`${line.cluster}/${line.controllerId}`);
  }
}

/** What a test uses of a running deployment, on any runtime. */
export function accessTo(
  url: string,
  bootstrapToken: string,
  { lines, parkedIds }: DeploymentLog,
  controllerCount: number,
) {
  /** The client makes each request once. */
  const clientOf = (token?: string, cluster?: string) =>
    new QuorateClient({ url, cluster, token, maxTries: 1 });
  return {
    url,
    /** The parsed log lines, oldest first. */
    lines,
    clientOf,
    /** The bootstrap token, and a client with it. */
    bootstrapToken,
    owner: clientOf(bootstrapToken),
    /** Returns the token of the administrator. The Kafka ports are those of a bridge. */
    async createCluster(firstPort = 9093): Promise<string> {
      const { value } = await clientOf(bootstrapToken).cluster.create({ first_port: firstPort });
      return value.access_token ?? "";
    },
    /**
     * The number of controllers that have parked since the start of the runtime, and were not
     * woken.
     */
    parkedCount: () => parkedIds.size,
    async untilParked(count = controllerCount): Promise<void> {
      while (parkedIds.size < count) await sleep(POLL_MS);
    },
  };
}

/** Copies of the Worker that use its objects, each with a port of its own. */
function furtherGateways<Worker extends object>(worker: Worker, length: number) {
  const objects = Object.entries(WORKER_OPTIONS.durableObjects).map(
    ([binding, object]) => [binding, { ...object, scriptName: MAIN_WORKER }] as const,
  );
  return Array.from({ length }, (_, index) => ({
    ...worker,
    name: `gateway-${index}`,
    durableObjects: Object.fromEntries(objects),
    unsafeDirectSockets: [{ port: 0 }],
  }));
}

/** Resolves when the gateway listens on loopback. The cluster exists only if `folder` has one. */
export async function deploy(options: DeploymentOptions) {
  const { controllerCount, properties = {}, folder, inspectorPort, maxPages } = options;
  script ??= bundleWorker(ENTRY);
  const bootstrapToken = newSecret();
  const log = new DeploymentLog();
  const worker = {
    script: await script,
    ...WORKER_OPTIONS,
    ...(maxPages !== undefined && {
      script: await bundleWorker(LIMITED_ENTRY),
      compatibilityFlags: [...WORKER_OPTIONS.compatibilityFlags, "experimental"],
    }),
    bindings: {
      ...(maxPages !== undefined && { MAX_PAGES: maxPages }),
      BOOTSTRAP_TOKEN: bootstrapToken,
      CONTROLLER_IDS: options.controllerIds ?? smallIds(controllerCount),
      CONTROLLER_PROPERTIES: properties,
    },
  };
  const gateways = furtherGateways(worker, (options.gatewayCount ?? 1) - 1);
  const miniflare = new Miniflare({
    ...convertV4MiniflareOptions({
      ...worker,
      // The name is part of the paths in the storage, which other tests know.
      ...(gateways.length > 0 && { workers: [{ ...worker, name: MAIN_WORKER }, ...gateways] }),
      ...(inspectorPort !== undefined && { inspectorPort }),
      handleStructuredLogs: ({ message }: { readonly message: string }) => log.add(message),
    }),
    ...(folder !== undefined && { resourcePersistencePath: folder }),
  });
  const { origin: url } = await miniflare.ready;
  const furtherUrls = await Promise.all(
    gateways.map(({ name }) => miniflare.unsafeGetDirectURL(name)),
  );
  return {
    ...accessTo(url, bootstrapToken, log, controllerCount),
    gatewayUrls: [url, ...furtherUrls.map(({ origin }) => origin)],
    /** The usage since the previous call. */
    takeUsage: async () => (await (await fetch(url + USAGE_PATH)).json()) as Usage,
    /**
     * Restarts the object of a controller, as the platform does when it moves or updates the
     * object.
     */
    async abortObject(controllerId: number): Promise<void> {
      const response = await fetch(`${url}${ABORT_PATH}?id=${controllerId}`);
      if (!response.ok) throw new Error(`Controller ${controllerId} has no object.`);
    },
    /** Fires the Cron Trigger. */
    async backUp(scheduledMs: number): Promise<void> {
      // Unlike fetch, this client waits for longer than five minutes.
      const request = get(`${url}/cdn-cgi/local/scheduled?time=${scheduledMs}`, { agent: false });
      await text((await once(request, "response"))[0]);
    },
    close: () => miniflare.dispose(),
  };
}
