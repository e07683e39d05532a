/**
 * `npm run bench -- etcd`: the HTTP API against that of etcd, each with three members and at its
 * leader. It measures linearizable reads, and the time from the request for a change until the last
 * watcher has it. Quorate's watchers use long polls in one row and a stream in another. etcd has
 * only its stream.
 */

import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { median } from "../../harness/sample.ts";
import { HttpLoad } from "../http/load.ts";
import { startServers } from "../http/quorate-servers.ts";
import { startEtcd } from "../side/etcd-side.ts";
import {
  etcdTarget,
  quorateTarget,
  send,
  type Target,
  WATCH_ROUTES,
  type WatchRoute,
} from "./targets.ts";
import { untilContains } from "./watchers.ts";

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "3" },
    "round-ms": { type: "string", default: "3000" },
    changes: { type: "string", default: "15" },
    watchers: { type: "string", multiple: true, default: ["1", "100", "1000"] },
  },
});

const ROUND_MS = Number(values["round-ms"]);
/** The watchers have time to ask for the next change. */
const CHANGE_INTERVAL_MS = 300;
const PAUSE_PER_WATCHER_MS = 1;

const load = new HttpLoad();
/** Nine digits, so that its text in base64 has no padding. */
let lastValue = 700_000_000;

async function readsPerSecond({ port, reads }: Target, connections: number): Promise<number> {
  const job = { port, ...reads, connections, warmUpMs: ROUND_MS, durationMs: ROUND_MS };
  return (await load.run(job)).requestsPerSecond;
}

async function watchDelayMs(target: Target, route: WatchRoute, count: number): Promise<number> {
  const watches: Readable[] = [];
  try {
    while (watches.length < count) watches.push(await target.watch(route));
    const delaysMs: number[] = [];
    while (delaysMs.length < Number(values.changes)) {
      await sleep(CHANGE_INTERVAL_MS + count * PAUSE_PER_WATCHER_MS);
      const { text, ...change } = target.change(String(++lastValue));
      const received = watches.map((watch) => untilContains(watch, text));
      const startMs = performance.now();
      const endMs = Promise.all(received).then(() => performance.now());
      await send(target.port, change);
      delaysMs.push((await endMs) - startMs);
    }
    return median(delaysMs);
  } finally {
    for (const watch of watches) watch.destroy();
  }
}

const rows: (readonly [string, (target: Target) => Promise<number>])[] = [
  ["reads/s, 1 connection", (target) => readsPerSecond(target, 1)],
  ["reads/s, 32 connections", (target) => readsPerSecond(target, 32)],
  ...WATCH_ROUTES.flatMap((route) =>
    values.watchers.map((count) => {
      const measure = (target: Target) => watchDelayMs(target, route, Number(count));
      return [`ms until ${count} watching, GET ${route}`, measure] as const;
    }),
  ),
];

const servers = await startServers("processes");
const etcd = await startEtcd();
try {
  const ours = await quorateTarget(servers);
  const targets = [ours, await etcdTarget(await etcd.leaderPort(), ours)];
  console.log("| median of the rounds | Self-hosted Quorate | etcd |\n|---|---|---|");
  for (const [name, measure] of rows) {
    const results = targets.map((): number[] => []);
    for (let round = 0; round < Number(values.rounds); round++)
      for (const [index, target] of targets.entries()) results[index]?.push(await measure(target));
    console.log(`| ${name} | ${results.map((all) => median(all).toFixed(1)).join(" | ")} |`);
  }
} finally {
  await Promise.all([load.close(), servers.close(), etcd.close()]);
}
