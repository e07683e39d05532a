// Tells whether the brokers support features that the cluster does not use yet.

import { ANY_FEATURE, belowDefault, ELR_FEATURE } from "../../src/state/features/features.ts";
import {
  isLevel,
  levelName,
  levelOf,
  METADATA_FEATURE,
  MetadataVersion,
} from "../../src/state/features/metadata-version.ts";
import { type Facts, Missing } from "./facts.ts";
import { notApplicable, notChecked, type Outcome } from "./outcome.ts";

/** The features whose clients fail while the level is 0. */
const CLIENT_FEATURES: ReadonlyMap<string, string> = new Map([
  ["group.version", "the new consumer protocol"],
  ["share.version", "share groups"],
  ["streams.version", "the Streams protocol"],
]);

/** Never warns, because staying on the older release keeps the way back open. */
export function checkRelease({ partitions }: Facts): Outcome {
  if (partitions instanceof Missing) return notChecked(partitions.reason);
  const { brokers, features = {}, maxMetadataVersion } = partitions;
  const current = features[METADATA_FEATURE] ?? 0;
  // An HTTP broker accepts every level, but gains nothing from a higher one.
  const maxLevels = brokers
    .filter((broker) => !broker.features?.some(({ name }) => name === ANY_FEATURE))
    .flatMap((broker) => broker.features?.find(({ name }) => name === METADATA_FEATURE) ?? [])
    .map(({ max_version }) => max_version);
  if (maxLevels.length === 0) return notApplicable("no Kafka broker is registered");
  if (!isLevel(current)) return notChecked("The cluster's release is newer than this command.");
  const limits = [...maxLevels, maxMetadataVersion ?? current, MetadataVersion.MAX_SUPPORTED];
  const newest = Math.max(Math.min(...limits), current);
  // The check `power-failure` advises on eligible leader replicas, which need preparation.
  const below = belowDefault({ ...features, [METADATA_FEATURE]: newest }).filter(
    ({ name }) => name !== ELR_FEATURE,
  );
  const upgrades = [
    ...(newest > current ? [`${METADATA_FEATURE} ${releaseOf(newest)}`] : []),
    ...below.map(({ name, level }) => `${name} ${level}`),
  ];
  const off = below.flatMap(({ name }) =>
    features[name] ? [] : (CLIENT_FEATURES.get(name) ?? []),
  );
  const commands = upgrades.map((words) => `\`quorate feature upgrade ${words}\``).join(", then ");
  const support =
    newest > current
      ? `${releaseOf(current)}, but all brokers support ${releaseOf(newest)}`
      : `${releaseOf(current)}, the newest that all brokers and the controllers support`;
  const advice =
    off.length > 0 ? `for ${new Intl.ListFormat("en-GB").format(off)}, run` : "consider";
  return {
    observed: upgrades.length === 0 ? support : `${support}; ${advice} ${commands}`,
    findings: [],
  };
}

/** "4.3" for the last level of a release, and otherwise the level's own name, such as "4.4-IV0". */
function releaseOf(level: number): string {
  const name = levelName(level);
  const [release = name] = name.split("-");
  return levelOf(release) === level ? release : name;
}
