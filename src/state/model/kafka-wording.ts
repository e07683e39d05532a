/**
 * Messages of Kafka that the gateway rewords for HTTP clients. Kafka's responses have no field that
 * tells these errors from others with the same code, and Apache's controllers send them too. So the
 * decisions and the gateway share the words with which they begin.
 */

export const NOT_HOSTED = "This server does not host this topic";
export const ALL_FENCED = "All brokers are currently fenced";

/** The message for a topic or a partition that cannot be placed. */
export function unableToReplicate(replicationFactor: number, reason: string | null): string {
  return `Unable to replicate the partition ${replicationFactor} time(s): ${reason}`;
}

/** The reason in a result of `unableToReplicate`. Returns any other message unchanged. */
export function placementReason(message: string): string {
  return message.replace(/^Unable to replicate the partition \d+ time\(s\): /, "");
}
