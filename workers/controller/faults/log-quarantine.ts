// Preserves a log before a repair discards it. If a voter has committed records that its leader
// lacks, it repairs itself by discarding its log. But that log may be the only copy of those
// records. On a local host, the repair therefore waits until the host has stopped the process and
// copied the database into quarantine (`host/workerd/storage-guard.ts`). The host then tells the
// next process about the damage, and the repair goes ahead.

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
  // Until an intact leader is available, the voter keeps reopening its log and finding the same
  // loss. One copy is enough.
  const copied = quarantinedDamage(env, controllerId);
  return copied === undefined || !isSameLoss(copied, damage);
}

function isSameLoss({ lostOffsets: a }: Damage, { lostOffsets: b }: Damage): boolean {
  return a !== undefined && a.firstOffset === b?.firstOffset && a.endOffset === b.endOffset;
}
