/** Reads the metadata as the simulated brokers have it. */

import type { MetadataView, PartitionState } from "../../../src/state/model/metadata-view.ts";
import { UNKNOWN_DIRS } from "../messages/broker-disks.ts";
import type { World } from "../world/world.ts";

/** The newest metadata that a broker has. */
export function newestView({ brokers }: World): MetadataView {
  const images = brokers.map(({ image }) => image);
  return images.reduce((a, b) => (b.appliedOffset > a.appliedOffset ? b : a)).view();
}

/**
 * False for a broker that is not active, and for a replica in a directory that its broker does not
 * have.
 */
export function canLead(view: MetadataView, partition: PartitionState, brokerId: number): boolean {
  const broker = view.broker(brokerId);
  if (broker === null || broker.fenced || broker.inControlledShutdown) return false;
  return hasDirectory(view, partition, brokerId);
}

/** False if the broker's replica is in a directory that it has lost. */
export function hasDirectory(
  view: MetadataView,
  partition: PartitionState,
  brokerId: number,
): boolean {
  const directory = partition.directories[partition.replicas.indexOf(brokerId)] ?? "";
  return (
    UNKNOWN_DIRS.includes(directory) || view.broker(brokerId)?.logDirs.includes(directory) === true
  );
}
