/** A deployment with a registry under Miniflare. It ends with the test. */

import { setTimeout as sleep } from "node:timers/promises";
import { convertV4MiniflareOptions, Miniflare } from "miniflare";
import { onTestFinished } from "vitest";
import { builtWorker } from "#worker";
import { type CreateClusterRequest, QuorateClient } from "../../client/quorate-client.ts";
import { newSecret } from "../../host/storage/secrets/secret-sources.ts";
import { smallIds, WORKER_OPTIONS } from "../harness/deployment/miniflare-options.ts";
import { testFolder } from "./command.ts";

export const DEPLOYMENT_TOKEN = newSecret();

interface Options {
  /** The folder of the storage. */
  readonly folder?: string;
  /** The bundle of the Worker. */
  readonly script?: string;
  /** The controllers get small IDs, unless CONTROLLER_COUNT asks for the default ones. */
  readonly vars?: Readonly<Record<string, string | Record<string, string>>>;
  /** Other options of Miniflare, which replace ours. */
  readonly worker?: object;
}

type LogLine = Readonly<Record<string, unknown>>;

export async function deploy({ folder = testFolder(), script, vars, worker }: Options = {}) {
  const lines: LogLine[] = [];
  const miniflare = new Miniflare({
    ...convertV4MiniflareOptions({
      script: script ?? (await builtWorker()),
      ...WORKER_OPTIONS,
      bindings: {
        BOOTSTRAP_TOKEN: DEPLOYMENT_TOKEN,
        ...(vars?.CONTROLLER_COUNT === undefined && { CONTROLLER_IDS: smallIds(3) }),
        ...vars,
      },
      ...worker,
      handleStructuredLogs: ({ message }: { readonly message: string }) =>
        void lines.push(message.startsWith("{") ? JSON.parse(message) : { event: "text", message }),
    }),
    resourcePersistencePath: folder,
  });
  let closed: Promise<void> | undefined;
  const close = () => (closed ??= miniflare.dispose());
  onTestFinished(close);
  const { origin: url } = await miniflare.ready;
  const owner = new QuorateClient({ url, token: DEPLOYMENT_TOKEN });
  const create = async (name: string, settings: CreateClusterRequest = {}) => {
    const { value } = await owner.cluster.create({ name, cluster_id: "same", ...settings });
    const token = value.access_token ?? "";
    return { token, client: new QuorateClient({ url, cluster: name, token }) };
  };
  const countOf = (event: string, cluster: string): number =>
    lines.filter((line) => line.event === event && line.cluster === cluster).length;
  /** Counts only the controllers that have parked since the start of Miniflare. */
  const untilParked = async (cluster: string, count = 3): Promise<void> => {
    while (countOf("parked", cluster) - countOf("woken", cluster) < count) await sleep(20);
  };
  return { url, folder, owner, miniflare, lines, create, countOf, untilParked, close };
}
