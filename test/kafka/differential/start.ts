/** Starts the two clusters of a comparison, with the same metadata.version and properties. */

import { Refusal } from "../../../src/base/refusal.ts";
import { ELR_FEATURE } from "../../../src/state/features/features.ts";
import { resolveFormat } from "../../../src/state/features/format-levels.ts";
import { levelName, levelOf } from "../../../src/state/features/metadata-version.ts";
import { createApacheQuorum } from "../../harness/kafka/apache-quorum.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { Quorate } from "../../harness/quorate.ts";
import { APACHE_PROPERTIES, COMMON_PROPERTIES } from "./properties.ts";
import { Side } from "./side.ts";

export interface Level {
  /** Such as `4.0`. */
  readonly release: string;
  readonly features: Readonly<Record<string, number>>;
}

export interface Sides {
  readonly apache: Side;
  readonly ours: Side;
}

export async function startSides(level: Level): Promise<Sides> {
  const [apache, ours] = await Promise.allSettled([startApache(level), startOurs(level)]);
  if (apache.status === "fulfilled" && ours.status === "fulfilled") {
    return { apache: apache.value, ours: ours.value };
  }
  if (apache.status === "fulfilled") await apache.value.stop();
  if (ours.status === "fulfilled") await ours.value.stop();
  throw apache.status === "rejected" ? apache.reason : (ours as PromiseRejectedResult).reason;
}

async function startApache({ release, features }: Level): Promise<Side> {
  const folder = makeTestFolder("differential");
  const level = levelOf(release);
  if (level === null) throw new Error(`Cannot format at ${release}: no such release`);
  const quorum = await createApacheQuorum({
    folder: folder.path,
    size: 1,
    version: NEWEST_VERSION,
    releaseVersion: levelName(level),
    features: Object.entries(features).map(([name, value]) => `${name}=${value}`),
    properties: { ...COMMON_PROPERTIES, ...APACHE_PROPERTIES },
  });
  const stop = async (): Promise<void> => {
    await quorum.kill();
    folder.remove();
  };
  try {
    await quorum.start();
  } catch (error) {
    await stop();
    throw error;
  }
  const port = Number(quorum.bootstrap.split(":")[1]);
  return new Side({
    name: "Apache",
    clusterId: quorum.clusterId,
    port: async () => port,
    controllerId: 1,
    stop,
  });
}

async function startOurs({ release, features }: Level): Promise<Side> {
  const apache = resolveFormat({ release, features, hasApacheDefaults: true });
  if (apache instanceof Refusal) throw new Error(String(apache.message));
  const quorate = await Quorate.startInOneProcess({
    release,
    features: { [ELR_FEATURE]: apache.features[ELR_FEATURE] ?? 0, ...features },
    properties: COMMON_PROPERTIES,
  });
  return new Side({
    name: "ours",
    clusterId: quorate.clusterId,
    port: async () => (await quorate.active()).kafkaPort,
    controllerId: await quorate.activeId(),
    stop: () => quorate.close(),
  });
}
