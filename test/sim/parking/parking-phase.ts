/**
 * The last phase of a plan that parks: without faults and clients, the cluster must park, stay
 * parked, and wake quickly.
 */

import { holdMsOf } from "../fencing/fencing-plan.ts";
import type { World } from "../world/world.ts";
import { CLIENT_ID } from "./lulls.ts";

/** The sessions of the brokers end, and a lost message can cause one more round. */
const PARKED_WITHIN_MS = 30_000;
const STAYS_PARKED_MS = 15_000;
/** Less than the shortest wait after a start, that of a sole voter. */
const WOKEN_WITHIN_MS = 2400;
const RETRY_MS = 20;

export function runParking(world: World): void {
  const { hosts, brokers, parking, plan } = world;
  // A controller with a fault keeps the cluster running, and so does one that is no voter.
  const staysAwake = hosts.some(({ instance, hasLostDisk }) => {
    const isOutside = hasLostDisk && plan.voterChanges === undefined;
    return isOutside || (instance?.node.parts?.faults.current.length ?? 0) > 0;
  });
  if (plan.parkIdleMs === undefined || staysAwake) return;
  for (const broker of brokers) broker.crash(false);
  const running = () => hosts.filter((host) => !parking.isParked(host)).map(({ id }) => id);
  const withinMs = PARKED_WITHIN_MS + holdMsOf(plan);
  if (!runUntil(world, withinMs, () => running().length === 0))
    world.stop("idle-cluster-parks", `${running()} run after ${withinMs} ms`);
  const { wakes } = parking;
  if (runUntil(world, STAYS_PARKED_MS, () => parking.wakes > wakes))
    world.stop("idle-cluster-parks", `${running()} is woken without activity`);
  let isAnswered = false;
  const ask = (index: number): void => {
    const request = { kind: "read", sender: null, read: { what: "brokers" } } as const;
    world.gateway.call(CLIENT_ID, (index % hosts.length) + 1, request, (reply) => {
      isAnswered = reply?.kind === "result";
      if (!isAnswered) world.scheduler.after(RETRY_MS, () => ask(index + 1));
    });
  };
  ask(0);
  if (!runUntil(world, WOKEN_WITHIN_MS, () => isAnswered))
    world.stop("request-wakes", `a read has no result after ${WOKEN_WITHIN_MS} ms`);
  world.coverage.count("parking: parks and wakes after the faults");
  for (const broker of brokers) broker.start();
}

function runUntil({ scheduler }: World, forMs: number, isDone: () => boolean): boolean {
  const endMs = scheduler.nowMs + forMs;
  while (!isDone() && scheduler.nowMs < endMs && scheduler.step());
  return isDone();
}
