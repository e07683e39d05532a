/** What the host, the gateway and the controller of `quorate follow` share. */

/** The id by which the host and the gateway find the follower. It is never sent to the cluster. */
export const READ_REPLICA_ID = 2 ** 31 - 1;

/**
 * An older copy fails the check of readiness. An election of Apache's controllers usually takes
 * less time.
 */
export const MAX_READY_STALENESS_MS = 10_000;

/** The error message for a change. */
export function readOnlyMessage(
  advice = "Send changes to the cluster itself, for example with Kafka's tools.",
): string {
  return `This is a read-only copy of the cluster (\`quorate follow\`). ${advice} Nothing was changed.`;
}

/** A part of each reply of a follower. Absent in the replies of other controllers. */
export interface Staleness {
  /**
   * The reply includes every record that was committed this many ms ago. Null while the follower
   * has no copy.
   */
  readonly stalenessMs?: number | null;
}
