/** Kafka's newest release reads the records that only its metadata level allows. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runJava } from "../harness/kafka/jvm.ts";
import { fetchRelease, NEWEST_VERSION, TOOL_VERSION } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { toolFlags } from "../harness/kafka/tools.ts";
import { Quorate } from "../harness/quorate.ts";
import { exportLog } from "../support/export-log.ts";
import { printedRecords } from "./printed-records.ts";

test("the classes of the newest release read UnregisterController records, which older releases do not know", async () => {
  const newest = await Quorate.startInOneProcess({ release: NEWEST_VERSION });
  const records = makeTestFolder("exported-log-newest");
  try {
    const client = await newest.connect();
    const controllerId = 9;
    await client.call("controllerRegistration", { controllerId });
    expect(await client.call("unregisterController", { controllerId })).toMatchObject({
      errorCode: 0,
    });
    client.close();
    const path = await exportLog(newest, records.path);
    // The newest release comes without tools, so an older dump tool runs with its classes.
    const tools = await fetchRelease(TOOL_VERSION);
    const release = await fetchRelease(NEWEST_VERSION);
    const tool = readdirSync(tools.libs).find((name) =>
      name.startsWith(`kafka-tools-${TOOL_VERSION}`),
    );
    const { stdout } = await runJava(
      {
        classpath: `${join(tools.libs, tool ?? "")}:${release.classpath}`,
        flags: await toolFlags(release),
        command: [
          "org.apache.kafka.tools.DumpLogSegments",
          "--cluster-metadata-decoder",
          "--files",
          path,
        ],
      },
      { timeoutMs: 60_000 },
    );
    expect(
      printedRecords(stdout).filter(({ type }) => type === "UNREGISTER_CONTROLLER_RECORD"),
    ).toEqual([{ type: "UNREGISTER_CONTROLLER_RECORD", version: 0, data: { controllerId } }]);
  } finally {
    await newest.close();
    records.remove();
  }
});
