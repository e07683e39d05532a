/**
 * Three Apache controllers with default settings, or all but one, and the JVM flags of Kafka's own
 * start script.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createApacheQuorum } from "../../harness/kafka/apache-quorum.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { type KafkaSideName, WITHOUT_LINGER } from "../../harness/sample.ts";
import type { KafkaSide, Member } from "../../harness/side/kafka-side.ts";

/**
 * Every benchmark compares with the newest release of Apache. Quorate is formatted for the same
 * release, such as `4.4`, so that both sides have the same features.
 */
export const APACHE_RELEASE = NEWEST_VERSION.split(".").slice(0, 2).join(".");

export type ApacheName = Exclude<KafkaSideName, "quorate">;

/**
 * The flags of kafka-run-class.sh, which override those for a quick start. The heap is large enough
 * for a million partitions.
 */
export const JVM_FLAGS = [
  "-XX:TieredStopAtLevel=4",
  "-XX:-UseSerialGC",
  "-XX:+UseG1GC",
  "-XX:MaxGCPauseMillis=20",
  "-XX:InitiatingHeapOccupancyPercent=35",
  "-Xms256m",
];

/** The maximum heap with few topics, as in the start script. */
export const SMALL_HEAP_MB = 1024;

const LINGER = "controller.quorum.append.linger.ms";

/** The properties in which a side differs from Apache's defaults. */
export function propertiesOf(name: ApacheName): Record<string, string> {
  return name === WITHOUT_LINGER ? { [LINGER]: "0" } : {};
}

/** `heapMb` is the maximum heap of each controller. */
export async function startApache(
  name: ApacheName,
  heapMb: number,
  otherProperties: Readonly<Record<string, string>> = {},
): Promise<KafkaSide> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-apache-"));
  const jvmFlags = [...JVM_FLAGS, `-Xmx${heapMb}m`];
  const properties = { ...otherProperties, ...propertiesOf(name) };
  const quorum = await createApacheQuorum({
    version: NEWEST_VERSION,
    folder,
    jvmFlags,
    properties,
  });
  const close = async (): Promise<void> => {
    await quorum.kill();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    await quorum.start();
  } catch (error) {
    await close();
    throw error;
  }
  const ports = quorum.bootstrap.split(",").map((address) => Number(address.split(":")[1]));
  const members = quorum.controllers.map(
    (node, index): Member => ({
      id: index + 1,
      port: ports[index] ?? 0,
      get pid() {
        return node.pid ?? null;
      },
      kill: () => node.kill(),
      start: () => node.start(),
    }),
  );
  return { name, clusterId: quorum.clusterId, members, restartInspected: null, close };
}
