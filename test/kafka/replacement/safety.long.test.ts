/**
 * With each release of Apache Kafka, only the program with the current files can start from a
 * directory.
 */

import { readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { readControllerFile } from "../../../host/controller/controller-file.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { adoptDirectory } from "../../../host/migration/adopt/adopt.ts";
import { isLocked } from "../../../host/storage/data/kernel-lock.ts";
import { setFenced } from "../../../host/storage/data/meta-properties.ts";
import { METADATA_FOLDER } from "../../../host/storage/data/metadata-directory.ts";
import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import {
  createMixedQuorum,
  type MixedQuorumOptions,
  type MixedVoter,
} from "../../harness/kafka/mixed-quorum.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { testFolder } from "../../support/command.ts";
import { appendBatches, copyOf } from "../follow/apache-files.ts";
import {
  expectEqualLogs,
  replace,
  revert,
  start,
  untilCaughtUp,
  untilQuorum,
} from "./rolling-quorum.ts";

async function startQuorum(options: Omit<MixedQuorumOptions, "folder">) {
  const quorum = await createMixedQuorum({ folder: testFolder(), ...options });
  onTestFinished(() => quorum.close());
  await quorum.start();
  return quorum;
}

/** Sets a config of the brokers. Returns its former value. */
async function changeConfig({ quorate }: MixedVoter, value: string): Promise<unknown> {
  const client = await KafkaClient.open(quorate.port);
  try {
    const resource = { resourceType: 4, resourceName: "" };
    const name = "log.retention.bytes";
    const resources = [{ ...resource, configurationKeys: [name] }];
    const { results } = await client.call("describeConfigs", { resources }, 4);
    const changes = [{ ...resource, configs: [{ name, configOperation: 0, value }] }];
    const { responses } = await client.call("incrementalAlterConfigs", { resources: changes }, 1);
    expect(responses.map(({ errorCode }) => errorCode)).toEqual([0]);
    return results[0]?.configs[0]?.value;
  } finally {
    client.close();
  }
}

/** Starts Apache as the container images do. Returns the error. */
async function failureOfApache({ apache }: MixedVoter): Promise<string> {
  await apache.format("--ignore-formatted").catch(() => undefined);
  const length = apache.logText().length;
  await apache.start();
  await expect(apache.waitRunning()).rejects.toThrow("it ended with 1");
  return apache.logText().slice(length);
}

async function refusalOfQuorate({ quorate }: MixedVoter, ...args: readonly string[]) {
  await expect(quorate.start(...args)).rejects.toThrow("exited with 78");
  return quorate.lines.at(-1);
}

test.each([
  ["3.9.2", true],
  ["4.0.2", false],
  ["4.3.1", false],
  [NEWEST_VERSION, true],
])(
  "a controller of %s (static: %s) and Quorate take turns in one directory, and neither starts out of turn",
  async (version, isStatic) => {
    const quorum = await startQuorum({ version, isStatic, kinds: ["apache"] });
    const voter = quorum.voter(1);
    const { directory } = voter.quorate;
    await changeConfig(voter, "1000");
    expect(await refusalOfQuorate(voter, "--adopt")).toContain("Stop the Apache controller");
    await voter.kill();
    expect(await refusalOfQuorate(voter)).toContain("run `quorate controller <file> --adopt`");

    await replace(voter, "quorate");
    expect(voter.quorate.events("directory-adopted")).toHaveLength(1);
    await quorum.leader();
    expect(await changeConfig(voter, "2000")).toBe("1000");
    const client = new QuorateClient({ url: voter.quorate.baseUrl });
    await client.accessTokens.create({ principal: "User:admin" });
    await client.snapshots.create();
    await expect(revert(voter)).rejects.toThrow("Stop that controller first");
    expect(isLocked(directory)).toBe(true);
    await voter.stop();
    expect(await failureOfApache(voter)).toContain(METADATA_FOLDER);

    // The worst moment of an interrupted conversion: nothing has the name of the log.
    const marker = join(directory, METADATA_FOLDER);
    setFenced(directory, true);
    renameSync(marker, `${directory}.marker`);
    expect(await failureOfApache(voter)).toContain("converting");
    expect(readdirSync(directory)).not.toContain(METADATA_FOLDER);
    renameSync(`${directory}.marker`, marker);

    await start(voter);
    expect(voter.quorate.events("directory-adopted")).toEqual([]);
    await quorum.leader();
    expect(await changeConfig(voter, "3000")).toBe("2000");
    await voter.kill();
    expect(await revert(voter)).toContain("Lost: access tokens (1)");
    expect(await refusalOfQuorate(voter)).toContain("holds the metadata log of an Apache Kafka");
    await voter.apache.format("--ignore-formatted");
    voter.kind = "apache";
    await start(voter);
    expect(await changeConfig(voter, "4000")).toBe("3000");
  },
);

test("records that only the former leader has are truncated after an adoption and a reversal", async () => {
  const quorum = await startQuorum({ version: "4.3.1", kinds: ["apache", "apache", "apache"] });
  const data = { resourceType: 4, resourceName: "", name: "log.retention.bytes", value: "666" };
  const uncommitted: NewRecord = { type: "config", version: 0, data };
  for (const kind of ["quorate", "apache"] as const) {
    const apache = await quorum.leader();
    await untilCaughtUp(quorum);
    await apache.kill();
    appendBatches(apache.apache, [[uncommitted], [uncommitted]]);
    const { end } = copyOf(apache.apache);
    const others = quorum.voters.filter((voter) => voter !== apache);
    await untilQuorum(others, "another voter leads");
    if (kind === "apache") await adoptDirectory(readControllerFile(apache.quorate.file));
    await replace(apache, kind);
    const { leader } = await untilCaughtUp(quorum);
    for (const value of ["1", "2", "3"]) expect(await changeConfig(leader, value)).not.toBe("666");
    const { endOffset } = await untilCaughtUp(quorum);
    expect(endOffset).toBeGreaterThan(end.endOffset);
    expectEqualLogs(quorum, endOffset);
    if (kind === "quorate") await replace(apache, "apache");
  }
});
