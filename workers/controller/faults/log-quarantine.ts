// A voter repairs a log with committed records that its leader lacks by discarding it. That log may
// be their only copy, so on a local host the repair waits: the host ends the process, copies the
// database, and passes the damage to the next process (`host/workerd/storage-guard.ts`).

import type { Damage } from "../../../src/base/damage-error.ts";
import type { Env } from "../../bindings/env.ts";
import { hostOf, localStorageOf } from "../../bindings/host.ts";

/**
 * The damage for which the host has copied the database before it started this process; undefined
 * without one.
 */
export function quarantinedDamage(env: Env, controllerId: number): Damage | undefined {
  const loss = localStorageOf(env)?.quarantined[controllerId];
  return loss && { part: "committed-records", ...loss };
}

/** Whether the repair of `damage` has to wait for the host. */
export function needsQuarantine(env: Env, controllerId: number, damage: Damage): boolean {
  const host = hostOf(env);
  if (damage.part !== "committed-records" || host.kind === "cloudflare") return false;
  // `quorate follow` keeps its log in place.
  if (host.kind === "machine" && host.document?.isFollower) return false;
  // While no intact leader is available, the voter opens its log again, and finds the same loss.
  const copied = quarantinedDamage(env, controllerId);
  return copied === undefined || !isSameLoss(copied, damage);
}

function isSameLoss({ lostOffsets: a }: Damage, { lostOffsets: b }: Damage): boolean {
  return a !== undefined && a.firstOffset === b?.firstOffset && a.endOffset === b.endOffset;
}
