/** Random ids for clusters and directories. */
import { randomBytes } from "node:crypto";

/** A random UUID in Kafka's format: 22 characters of URL-safe base64 without a leading dash. */
export function randomKafkaId(): string {
  for (;;) {
    const id = randomBytes(16).toString("base64url");
    if (!id.startsWith("-")) return id;
  }
}
