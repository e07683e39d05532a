/** The same reads, watch and change in the HTTP APIs of Quorate and of etcd. */

import type { Readable } from "node:stream";
import type { HttpJob } from "../http/job.ts";
import { type Servers, topicName } from "../http/quorate-servers.ts";
import { pathsOf } from "../http-reads.ts";
import { pollQuorate, streamQuorate, watchEtcd } from "./watchers.ts";

interface Call {
  readonly method: string;
  readonly path: string;
  readonly body?: string;
}

/** The routes with which a client of Quorate can watch. */
export const WATCH_ROUTES = ["updates", "watch"] as const;
export type WatchRoute = (typeof WATCH_ROUTES)[number];

export interface Target {
  readonly port: number;
  readonly reads: Pick<HttpJob, "paths" | "bodies">;
  watch(route: WatchRoute): Promise<Readable>;
  /** The request that sets a value, and the text by which a watcher recognizes it. */
  change(value: string): Call & { readonly text: string };
}

/** Returns the body of the response. Throws for an error. */
export async function send(port: number, { path, ...init }: Call): Promise<string> {
  const headers = { "Content-Type": "application/json" };
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { ...init, headers });
  const text = await response.text();
  if (!response.ok) throw new Error(`${init.method} ${path}: ${response.status} ${text}`);
  return text;
}

export async function quorateTarget(servers: Servers): Promise<Target> {
  const cluster = `/kafka/v3/clusters/${servers.clusterId}`;
  const path = `${cluster}/topics/${topicName(0)}/configs/retention.ms`;
  const port = servers.portOf(await servers.activeId());
  return {
    port,
    reads: { paths: pathsOf("topic, committed", servers) },
    watch(route) {
      const open = route === "updates" ? pollQuorate : streamQuorate;
      return open(port, `${cluster}/${route}?topics=${topicName(0)}`);
    },
    change: (value) => ({ method: "PUT", path, body: JSON.stringify({ value }), text: value }),
  };
}

/**
 * Stores the responses of Quorate as values, under their paths. A range request is linearizable by
 * default.
 */
export async function etcdTarget(port: number, ours: Target): Promise<Target> {
  const post = (path: string, body: object) => ({
    method: "POST",
    path,
    body: JSON.stringify(body),
  });
  const put = (key: string, value: string) =>
    post("/v3/kv/put", { key: btoa(key), value: btoa(value) });
  const { paths } = ours.reads;
  for (const path of paths)
    await send(port, put(path, await send(ours.port, { method: "GET", path })));
  const bodies = paths.map((path) => JSON.stringify({ key: btoa(path) }));
  return {
    port,
    reads: { paths: paths.map(() => "/v3/kv/range"), bodies },
    watch: () => watchEtcd(port, "watched"),
    change: (value) => ({ ...put("watched", value), text: btoa(value) }),
  };
}
