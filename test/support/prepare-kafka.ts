/**
 * Global setup of the tests with Apache Kafka: fetches releases and creates class data archives.
 */

import { classDataFlags } from "../harness/kafka/class-data.ts";
import {
  fetchRelease,
  SERVER_VERSIONS,
  TOOL_VERSION,
  usableVersions,
} from "../harness/kafka/releases.ts";
import { isLongRun } from "../layers.ts";

/** Prepares the releases of this run, so that no test includes this time. */
export async function setup(): Promise<void> {
  const versions = await usableVersions(isLongRun() ? SERVER_VERSIONS : [TOOL_VERSION]);
  for (const version of versions) await classDataFlags(await fetchRelease(version));
}
