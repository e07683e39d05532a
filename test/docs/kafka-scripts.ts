/** Kafka's scripts for a guide's shell. The releases from Maven contain only the jars. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { toolRelease } from "../harness/kafka/releases.ts";
import { MAIN_CLASSES, toolFlags } from "../harness/kafka/tools.ts";
import { testFolder } from "../support/command.ts";
import type { GuideShell } from "./guide-shell.ts";

const SCRIPTS = {
  "kafka-server-start.sh": "-Xmx512m kafka.Kafka",
  "kafka-storage.sh": MAIN_CLASSES.StorageTool[0],
  "kafka-topics.sh": MAIN_CLASSES.TopicCommand[0],
  "kafka-console-producer.sh": MAIN_CLASSES.ConsoleProducer[0],
  "kafka-console-consumer.sh": MAIN_CLASSES.ConsoleConsumer[0],
  "kafka-producer-perf-test.sh": "org.apache.kafka.tools.ProducerPerformance",
  "kafka-dump-log.sh": MAIN_CLASSES.DumpLogSegments[0],
  "kafka-features.sh": MAIN_CLASSES.FeatureCommand[0],
  "kafka-metadata-quorum.sh": MAIN_CLASSES.MetadataQuorumCommand[0],
};

export async function addKafkaScripts(shell: GuideShell): Promise<void> {
  const folder = testFolder();
  const release = await toolRelease();
  const flags = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", ...(await toolFlags(release))];
  for (const [name, main] of Object.entries(SCRIPTS)) {
    const script = `#!/bin/sh\nexec java ${flags.join(" ")} -cp '${release.classpath}' ${main} "$@"\n`;
    writeFileSync(join(folder, name), script, { mode: 0o755 });
  }
  await shell.run(`PATH=${folder}:$PATH`);
}
