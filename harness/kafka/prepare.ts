/** Global setup of the tests with Apache Kafka: fetches releases and creates class data archives. */
import { classDataFlags } from "./class-data.ts";
import { fetchRelease, SERVER_VERSIONS, usableVersions } from "./releases.ts";

/** Prepares all releases that can run on this machine, so that no test includes this time. */
export async function setup(): Promise<void> {
  const versions = await usableVersions(SERVER_VERSIONS);
  if (versions.length === 0) await fetchRelease(SERVER_VERSIONS[0]);
  for (const version of versions) await classDataFlags(await fetchRelease(version));
}
