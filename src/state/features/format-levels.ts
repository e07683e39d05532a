/** The feature levels and the bootstrap records of a new cluster. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { ConfigResource } from "../model/metadata-view.ts";
import {
  defaultLevel,
  ELR_FEATURE,
  FEATURES,
  KRAFT_FEATURE,
  KRAFT_VERSION,
  SUPPORTED_FEATURES,
} from "./features.ts";
import {
  isLevel,
  levelName,
  levelOf,
  METADATA_FEATURE,
  MetadataVersion,
} from "./metadata-version.ts";

/** The default release: its level is the newest that every 4.x broker supports. */
const DEFAULT_RELEASE = "4.0";

/** The initial feature levels above 0, by name; metadata.version separately. */
interface FormatLevels {
  readonly metadataVersion: number;
  readonly features: ReadonlyMap<string, number>;
}

/**
 * The bootstrap records of a cluster, as one metadata transaction (KIP-778, KIP-868).
 * `minInsyncReplicas` is only written with eligible leader replicas.
 */
export function bootstrapRecords(
  { metadataVersion, features }: FormatLevels,
  minInsyncReplicas = "1",
): NewRecord[] {
  const finalized = [...features]
    .filter(([, level]) => level > 0)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const levels = [[METADATA_FEATURE, metadataVersion] as const, ...finalized];
  const records: NewRecord[] = [
    { type: "beginTransaction", version: 0, data: { name: "Bootstrap records" } },
    ...levels.map(
      ([name, featureLevel]): NewRecord => ({
        type: "featureLevel",
        version: 0,
        data: { name, featureLevel },
      }),
    ),
  ];
  if ((features.get(ELR_FEATURE) ?? 0) > 0) {
    // With eligible leader replicas min.insync.replicas is cluster-wide and must be in the log
    // (KIP-966).
    records.push({
      type: "config",
      version: 0,
      data: {
        resourceType: ConfigResource.BROKER,
        resourceName: "",
        name: "min.insync.replicas",
        value: minInsyncReplicas,
      },
    });
  }
  records.push({ type: "endTransaction", version: 0, data: {} });
  return records;
}

/** The release and the feature levels that the operator requests. */
interface FormatRequest {
  /**
   * A release ("4.0"), the name of a level ("4.0-IV3") or its number ("25"); null for the default.
   */
  readonly release?: string | null;
  /** Feature levels that replace the defaults of the release. */
  readonly features?: Readonly<Record<string, number>>;
  /**
   * The only level that `features` may give for kraft.version: 0 for a static quorum. 1 by default.
   */
  readonly kraftVersion?: number;
  /** Leaves eligible leader replicas off before release 4.1, as `kafka-storage.sh format` does. */
  readonly hasApacheDefaults?: boolean;
}

interface ResolvedFormat {
  readonly metadataVersion: number;
  /** The name of the metadata.version, for example "4.0-IV3". */
  readonly name: string;
  /** The other features with a level above 0. */
  readonly features: Readonly<Record<string, number>>;
}

/**
 * Resolves the feature levels of a new cluster; features that the request omits get the default of
 * the release (KIP-1022). The exception is eligible leader replicas, which are on wherever the
 * release supports them: without them, one power failure can erase acknowledged messages.
 * Error code: INVALID_REQUEST.
 */
export function resolveFormat({
  release,
  features = {},
  kraftVersion = KRAFT_VERSION,
  hasApacheDefaults = false,
}: FormatRequest): ResolvedFormat | Refusal {
  const chosen = chooseMetadataVersion(release ?? null, features[METADATA_FEATURE]);
  if (chosen instanceof Refusal) return chosen;
  const kraftLevel = features[KRAFT_FEATURE] ?? kraftVersion;
  if (kraftLevel !== kraftVersion) {
    return invalid(
      `Cannot format with ${KRAFT_FEATURE} ${kraftLevel}: only ${kraftVersion} is supported.`,
    );
  }
  for (const [name, level] of Object.entries(features)) {
    const refusal = levelRefusal(name, level, chosen);
    if (refusal !== null) return refusal;
  }
  const wantsElr = !hasApacheDefaults && chosen >= MetadataVersion.ELIGIBLE_LEADER_REPLICAS;
  const wanted = wantsElr ? { [ELR_FEATURE]: 1, ...features } : features;
  const levels = FEATURES.map((feature) => {
    const { name } = feature;
    return [name, wanted[name] ?? defaultLevel(feature, chosen)] as const;
  });
  return {
    metadataVersion: chosen,
    name: levelName(chosen),
    features: Object.fromEntries(levels.filter(([, level]) => level > 0)),
  };
}

function chooseMetadataVersion(
  release: string | null,
  requested: number | undefined,
): number | Refusal {
  if (release !== null && requested !== undefined) {
    return invalid(
      "Cannot format: give either a release or a level of metadata.version, not both.",
    );
  }
  const { MIN_SUPPORTED, MAX_SUPPORTED } = MetadataVersion;
  const level = requested ?? levelOf(release ?? DEFAULT_RELEASE);
  if (level === null || !isLevel(level) || level < MIN_SUPPORTED || level > MAX_SUPPORTED) {
    const given = requested === undefined ? `release ${release}` : `metadata.version ${requested}`;
    return invalid(
      `Cannot format with ${given}: ${levelName(MIN_SUPPORTED)} (${MIN_SUPPORTED}) to ${levelName(MAX_SUPPORTED)} (${MAX_SUPPORTED}) are supported.`,
    );
  }
  return level;
}

function levelRefusal(name: string, level: number, metadataVersion: number): Refusal | null {
  if (name === METADATA_FEATURE || name === KRAFT_FEATURE) return null;
  const known = FEATURES.find((candidate) => candidate.name === name);
  if (known === undefined) {
    const names = SUPPORTED_FEATURES.map((supported) => supported.name).join(", ");
    return invalid(`Cannot format with feature ${name}: it is unknown; ${names} are supported.`);
  }
  if (!Number.isInteger(level) || level < known.minVersion || level > known.maxVersion) {
    return invalid(
      `Cannot format with ${name} ${level}: ${known.minVersion} to ${known.maxVersion} are supported.`,
    );
  }
  if (level > 0 && metadataVersion < known.needsMetadataVersion) {
    return invalid(
      `Cannot format with ${name} ${level}: it needs metadata.version ${levelName(known.needsMetadataVersion)} (${known.needsMetadataVersion}) or newer.`,
    );
  }
  return null;
}

function invalid(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}
