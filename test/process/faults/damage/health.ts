/** Asks the quorum whether it has healed. */

import type { Quorate } from "../../../harness/quorate.ts";
import { committedOffset } from "../driver/run.ts";

interface Member {
  readonly state: { readonly role: string } | null;
  readonly faults: readonly { readonly name: string }[];
}

/** Throws unless every voter leads or follows, without a fault. */
export async function requireHealthy(quorate: Quorate): Promise<void> {
  const { data } = await quorate.get<{ data: Member[] }>("/quorum/members");
  const isHealthy = ({ state, faults }: Member): boolean =>
    faults.length === 0 && ["leader", "follower"].includes(state?.role ?? "");
  if (!data.every(isHealthy)) throw new Error(`the quorum has not healed: ${JSON.stringify(data)}`);
}

/** Has all voters scrub their storage, and throws unless their states are equal. */
export async function requireEqualVoters(quorate: Quorate): Promise<void> {
  const offset = await committedOffset(quorate);
  const { value: report } = await quorate.client().quorum.verify();
  // A request joins a running verification, whose scrub may be older than the damage.
  if (report.end_offset >= offset && report.voters.every(({ state }) => state === "equal")) return;
  throw new Error(`the voters are not equal at ${offset}: ${JSON.stringify(report)}`);
}
