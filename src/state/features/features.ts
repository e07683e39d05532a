/**
 * The features of a cluster (KIP-584, KIP-1022): supported levels, default levels, and
 * dependencies.
 */

import type { FeatureRange, MetadataView } from "../model/metadata-view.ts";
import { METADATA_FEATURE, MetadataVersion } from "./metadata-version.ts";

export const ELR_FEATURE = "eligible.leader.replicas.version";
export const KRAFT_FEATURE = "kraft.version";
/**
 * In a registration, this name stands for every feature that is not listed. HTTP brokers use it,
 * and Kafka ignores it.
 */
export const ANY_FEATURE = "*";

/**
 * The highest kraft.version: voters are in the log (KIP-853). A static quorum has level 0. The
 * level is a control record and not part of the metadata state.
 */
export const KRAFT_VERSION = 1;

/** The finalized kraft.version of the quorum that a view belongs to. */
export function kraftVersionOf({ node }: Pick<MetadataView, "node">): number {
  return node.kraftVersion?.() ?? KRAFT_VERSION;
}

interface Feature extends FeatureRange {
  /**
   * The default level of new clusters, by the metadata.version from which it applies; the last
   * match wins.
   */
  readonly defaults: readonly (readonly [metadataVersion: number, level: number])[];
  /** The metadata.version that levels above 0 require; 0 when they have no requirement. */
  readonly needsMetadataVersion: number;
}

/** All features except metadata.version and kraft.version, sorted by name. */
export const FEATURES: readonly Feature[] = [
  feature(ELR_FEATURE, 1, [[26, 1]], MetadataVersion.ELIGIBLE_LEADER_REPLICAS),
  feature("group.version", 1, [[22, 1]]),
  feature("share.version", 2, [
    [28, 1],
    [31, 2],
  ]),
  feature("streams.version", 1, [[29, 1]]),
  feature("transaction.version", 2, [[24, 2]]),
];

function feature(
  name: string,
  maxVersion: number,
  defaults: Feature["defaults"],
  needsMetadataVersion = 0,
): Feature {
  return { name, minVersion: 0, maxVersion, defaults, needsMetadataVersion };
}

/**
 * The features that this controller supports, as in ApiVersions and in its registration; by name.
 */
export const SUPPORTED_FEATURES: readonly FeatureRange[] = [
  ...FEATURES.map(({ name, minVersion, maxVersion }) => ({ name, minVersion, maxVersion })),
  { name: KRAFT_FEATURE, minVersion: 0, maxVersion: KRAFT_VERSION },
  {
    name: METADATA_FEATURE,
    minVersion: MetadataVersion.MIN_SUPPORTED,
    maxVersion: MetadataVersion.MAX_SUPPORTED,
  },
].sort((a, b) => (a.name < b.name ? -1 : 1));

/** The default level of a feature in a new cluster with this metadata.version. */
export function defaultLevel({ defaults }: Feature, metadataVersion: number): number {
  return defaults.findLast(([from]) => from <= metadataVersion)?.[1] ?? 0;
}

/**
 * The features that a new cluster with the same metadata.version would have at a higher level, each
 * with that level. Raising metadata.version does not raise them.
 */
export function belowDefault(
  levels: Readonly<Record<string, number>>,
): { name: string; level: number }[] {
  const version = levels[METADATA_FEATURE] ?? 0;
  const defaults = FEATURES.map((one) => ({ name: one.name, level: defaultLevel(one, version) }));
  return defaults.filter(({ name, level }) => (levels[name] ?? 0) < level);
}
