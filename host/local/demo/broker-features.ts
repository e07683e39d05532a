/** The supported features of simulated brokers. */

import { SUPPORTED_FEATURES } from "../../../src/state/features/features.ts";
import { METADATA_FEATURE } from "../../../src/state/features/metadata-version.ts";

/** The lowest metadata.version that a broker of Kafka 4 supports (3.3-IV3). */
const MIN_METADATA_VERSION = 7;

/** Ranges that include every possible finalized level. */
export const BROKER_FEATURES = SUPPORTED_FEATURES.map(({ name, minVersion, maxVersion }) => ({
  name,
  minSupportedVersion: name === METADATA_FEATURE ? MIN_METADATA_VERSION : minVersion,
  maxSupportedVersion: maxVersion,
}));
