/** A CPU profile of V8, divided into the shares of the Worker and the platform. */

import type { CpuProfile, ProfileNode } from "../harness/inspector.ts";

/** The categories of a thread's time, in the order of the report. */
const SHARES = [
  "JavaScript of the Worker",
  "SQLite",
  "calls of the engine (sockets, timers, messages)",
  "garbage collection",
  "event loop, kernel and disk",
  "waiting",
] as const;
export type Share = (typeof SHARES)[number];

/** Names that V8 uses for time outside of functions. */
const STATES: ReadonlyMap<string, Share> = new Map([
  ["(idle)", "waiting"],
  ["(program)", "event loop, kernel and disk"],
  ["(garbage collector)", "garbage collection"],
]);
/**
 * Functions of a Durable Object's `storage.sql` and its cursors: they belong to the engine and have
 * no URL.
 */
const SQL_FUNCTIONS: ReadonlySet<string> = new Set(["exec", "toArray"]);

/** The share of each category; they add up to 1. Time counts for the innermost function. */
export function sharesOf({ nodes, samples = [], timeDeltas = [] }: CpuProfile): Map<Share, number> {
  const shareOfNode = new Map(nodes.map((node) => [node.id, shareOf(node)]));
  const elapsedUs = new Map<Share, number>(SHARES.map((share) => [share, 0]));
  let totalUs = 0;
  samples.forEach((id, index) => {
    const share = shareOfNode.get(id);
    // The time after the last sample is unknown.
    const deltaUs = timeDeltas[index + 1];
    if (share === undefined || deltaUs === undefined) return;
    elapsedUs.set(share, (elapsedUs.get(share) ?? 0) + deltaUs);
    totalUs += deltaUs;
  });
  if (totalUs === 0) throw new Error("The profile is empty");
  return new Map([...elapsedUs].map(([share, us]) => [share, us / totalUs]));
}

function shareOf({ callFrame: { functionName, url } }: ProfileNode): Share {
  const state = STATES.get(functionName);
  if (state !== undefined) return state;
  if (url !== "" && !url.startsWith("node-internal:")) return "JavaScript of the Worker";
  return SQL_FUNCTIONS.has(functionName)
    ? "SQLite"
    : "calls of the engine (sockets, timers, messages)";
}
