/**
 * Kafka's error messages that the gateway rewords for HTTP clients. These errors share their code
 * with others, so the gateway can recognize them only by their first words. The decisions and the
 * gateway both take those words from here. Apache's controllers send the same text.
 */

export const NOT_HOSTED = "This server does not host this topic";
export const ALL_FENCED = "All brokers are currently fenced";
export const NO_TIERED_STORAGE = "Tiered Storage functionality is disabled in the broker";

/** The message for a topic or a partition that cannot be placed. */
export function unableToReplicate(replicationFactor: number, reason: string | null): string {
  return `Unable to replicate the partition ${replicationFactor} time(s): ${reason}`;
}

/** The reason in a result of `unableToReplicate`. Returns any other message unchanged. */
export function placementReason(message: string): string {
  return message.replace(/^Unable to replicate the partition \d+ time\(s\): /, "");
}
