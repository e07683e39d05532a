/**
 * UpdateFeatures (KIP-584, KIP-778, KIP-1022): changes finalized feature levels. All updates of a
 * request are applied, or none.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { isPause, type Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { timelineOrder } from "../java/hash-order.ts";
import { HashedMap } from "../java/hashed-map.ts";
import { clipMessage, type Decision, responseOnly } from "../model/decision.ts";
import { ConfigResource, type FeatureRange, type MetadataView } from "../model/metadata-view.ts";
import { MIN_INSYNC_REPLICAS } from "./cluster-min-isr.ts";
import {
  ANY_FEATURE,
  ELR_FEATURE,
  FEATURES,
  KRAFT_FEATURE,
  kraftVersionOf,
  SUPPORTED_FEATURES,
} from "./features.ts";
import { losesMetadata, METADATA_FEATURE } from "./metadata-version.ts";

type Response = ResponseInit<"updateFeatures">;

interface UpdateFeaturesContext {
  readonly version: number;
  /** The id of this controller, for error messages. */
  readonly controllerId: number;
  /** Each voter must be registered, so that its supported levels are known. */
  readonly voterIds: readonly number[];
  /**
   * Why kraft.version cannot be raised now, or null. The caller does the actual upgrade in Raft.
   */
  readonly quorumUpgradeProblem: string | null;
  /** The min.insync.replicas of this controller's properties. */
  readonly minInsyncReplicas: string;
}

const LAST_VERSION_WITH_RESULTS = 1;
/** FeatureUpdateKey.UpgradeType; other values are refused. */
const UpgradeType = { UPGRADE: 1, SAFE_DOWNGRADE: 2, UNSAFE_DOWNGRADE: 3 } as const;
const DOWNGRADES: readonly number[] = [UpgradeType.SAFE_DOWNGRADE, UpgradeType.UNSAFE_DOWNGRADE];

interface Update {
  readonly feature: string;
  readonly level: number;
  readonly upgradeType: number;
}

/** The state that all updates of a request are checked against. */
interface Proposal extends UpdateFeaturesContext {
  readonly view: MetadataView;
  /** The feature levels after the whole request. */
  readonly levels: ReadonlyMap<string, number>;
}

const NOT_SUPPORTED: FeatureRange = { name: "", minVersion: 0, maxVersion: 0 };
const NEEDS_TYPE =
  "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.";

/**
 * Error code: INVALID_UPDATE_VERSION for the whole request; the message names the first invalid
 * update. An update to the current level is written as well.
 */
export function* decideUpdateFeatures(
  request: RequestOf<"updateFeatures">,
  view: MetadataView,
  context: UpdateFeaturesContext,
): Steps<Decision<Response>> {
  const updates = updatesOf(request);
  const levels = new Map(view.features());
  for (const { feature, level } of updates) levels.set(feature, level);
  const proposal = { ...context, view, levels };
  for (const update of updates) {
    const problem = problemWith(update, proposal);
    if (problem !== null) return responseOnly(refusal(problem));
  }
  const response = success(request, context.version);
  if (request.validateOnly) return responseOnly(response);
  const enablesElr = updates.some(({ feature, level }) => feature === ELR_FEATURE && level > 0);
  const configs = enablesElr ? yield* clusterMinimumRecords(view, context.minInsyncReplicas) : [];
  return { records: [...configs, ...updates.flatMap(recordsOf)], atomic: true, response };
}

/** The last update of each feature, in the order in which Kafka applies them. */
function updatesOf({ featureUpdates }: RequestOf<"updateFeatures">): Update[] {
  const byFeature = new HashedMap<Update>();
  for (const { feature, maxVersionLevel, upgradeType } of featureUpdates) {
    byFeature.set(feature, { feature, level: maxVersionLevel, upgradeType });
  }
  return byFeature.values();
}

/** Returns the error message for an invalid update, or null. */
function problemWith(update: Update, proposal: Proposal): string | null {
  const { feature, level, upgradeType } = update;
  const invalid = (reason: string): string =>
    `Invalid update version ${level} for feature ${feature}. ${reason}`;
  const isDowngrade = DOWNGRADES.includes(upgradeType);
  if (!isDowngrade && upgradeType !== UpgradeType.UPGRADE) {
    return invalid("The controller does not support the given upgrade type.");
  }
  if (level < 0) return invalid("A feature version cannot be less than 0.");
  const unsupported = unsupportedBy(feature, level, proposal);
  if (unsupported !== null) return invalid(unsupported);
  const current = currentLevel(feature, proposal.view);
  if (level < current && !isDowngrade) return invalid(NEEDS_TYPE);
  if (level > current && isDowngrade) return invalid("Can't downgrade to a newer version.");
  if (feature === METADATA_FEATURE) return problemWithDowngrade(update, current);
  if (feature === KRAFT_FEATURE) {
    const problem = proposal.quorumUpgradeProblem;
    if (level > current && problem !== null) return invalid(problem);
    return level < current ? invalid("Can't downgrade the version of this feature.") : null;
  }
  const dependency = problemWithDependencies(update, proposal);
  return dependency === null ? null : invalid(dependency);
}

function currentLevel(feature: string, view: MetadataView): number {
  return feature === KRAFT_FEATURE ? kraftVersionOf(view) : view.featureLevel(feature);
}

/**
 * Names a node that does not support the level: this controller first, then brokers, then other
 * controllers and unknown voters.
 */
function unsupportedBy(
  feature: string,
  level: number,
  { view, controllerId, voterIds }: Proposal,
): string | null {
  const ownProblem = supportProblem(
    `Local controller ${controllerId}`,
    feature,
    level,
    SUPPORTED_FEATURES,
  );
  if (ownProblem !== null) return ownProblem;
  for (const { brokerId, features } of timelineOrder(view.brokers(), (one) => one.brokerId)) {
    const problem = supportProblem(`Broker ${brokerId}`, feature, level, features);
    if (problem !== null) return problem;
  }
  for (const other of timelineOrder(view.controllers(), (one) => one.controllerId)) {
    if (other.controllerId === controllerId) continue;
    // Skip a former combined node that is now only a broker. Before 4.4-IV2, there is no way to
    // remove its controller registration.
    if (!voterIds.includes(other.controllerId) && view.broker(other.controllerId) !== null)
      continue;
    const problem = supportProblem(
      `Controller ${other.controllerId}`,
      feature,
      level,
      other.features,
    );
    if (problem !== null) return problem;
  }
  const knownIds = [controllerId, ...view.controllers().map((one) => one.controllerId)];
  const unknownId = voterIds.find((id) => !knownIds.includes(id));
  if (unknownId === undefined) return null;
  return `controller ${unknownId} has not registered, and may not support this feature`;
}

function supportProblem(
  node: string,
  feature: string,
  level: number,
  supported: readonly FeatureRange[],
): string | null {
  // If a feature is listed twice, the last range wins.
  const { minVersion, maxVersion } =
    supported.findLast(({ name }) => name === feature) ??
    supported.findLast(({ name }) => name === ANY_FEATURE) ??
    NOT_SUPPORTED;
  if (level >= minVersion && level <= maxVersion) return null;
  if (maxVersion === 0) return `${node} does not support this feature.`;
  const range = minVersion === maxVersion ? `${minVersion}` : `${minVersion}-${maxVersion}`;
  return `${node} only supports versions ${range}`;
}

function problemWithDowngrade({ level, upgradeType }: Update, current: number): string | null {
  if (level >= current || !losesMetadata(current, level)) return null;
  const reason =
    upgradeType === UpgradeType.UNSAFE_DOWNGRADE
      ? "Unsafe metadata downgrade is not supported in this version."
      : "Refusing to perform the requested downgrade because it might delete metadata information.";
  return `Unsupported metadata.version downgrade from ${current} to ${level}. ${reason}`;
}

function problemWithDependencies({ feature, level }: Update, { levels }: Proposal): string | null {
  const known = FEATURES.find(({ name }) => name === feature);
  if (known === undefined) return `Feature ${feature} not found.`;
  const needed = level > 0 ? known.needsMetadataVersion : 0;
  if ((levels.get(METADATA_FEATURE) ?? 0) >= needed) return null;
  return `${feature} could not be set to ${level} because it depends on ${METADATA_FEATURE} level ${needed}`;
}

function recordsOf({ feature, level, upgradeType }: Update): NewRecord[] {
  if (feature === KRAFT_FEATURE) {
    // The kraft.version is a control record, which Raft writes. A no-op record gives the request an
    // offset.
    const isUpgrade = upgradeType === UpgradeType.UPGRADE;
    return isUpgrade ? [{ type: "noOp", version: 0, data: {} }] : [];
  }
  return [{ type: "featureLevel", version: 0, data: { name: feature, featureLevel: level } }];
}

/**
 * With eligible leader replicas min.insync.replicas is cluster-wide and must be in the log
 * (KIP-966). Removes the values of single brokers, and sets the value of this controller where the
 * cluster has none.
 */
function* clusterMinimumRecords(view: MetadataView, minInsyncReplicas: string): Steps<NewRecord[]> {
  const set: { readonly resourceName: string }[] = [];
  for (const setting of view.configsOfType(ConfigResource.BROKER)) {
    if (!isPause(setting) && setting.name === MIN_INSYNC_REPLICAS) set.push(setting);
    yield;
  }
  const brokers = set.filter(({ resourceName }) => resourceName !== "");
  const records = timelineOrder(brokers, ({ resourceName }) => Number(resourceName)).map(
    ({ resourceName }) => minimumRecord(resourceName, null),
  );
  const hasClusterValue = brokers.length < set.length;
  return hasClusterValue ? records : [minimumRecord("", minInsyncReplicas), ...records];
}

function minimumRecord(resourceName: string, value: string | null): NewRecord {
  const data = {
    resourceType: ConfigResource.BROKER,
    resourceName,
    name: MIN_INSYNC_REPLICAS,
    value,
  };
  return { type: "config", version: 0, data };
}

function refusal(problem: string): Response {
  return {
    errorCode: ErrorCode.INVALID_UPDATE_VERSION,
    errorMessage: clipMessage(
      `The update failed for all features since the following feature had an error: ${problem}`,
    ),
  };
}

/** Up to version 1 the response has a result for each requested update. */
function success({ featureUpdates }: RequestOf<"updateFeatures">, version: number): Response {
  const results = featureUpdates.map(({ feature }) => ({
    feature,
    errorCode: ErrorCode.NONE,
    errorMessage: "NONE",
  }));
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    results: version <= LAST_VERSION_WITH_RESULTS ? results : [],
  };
}
