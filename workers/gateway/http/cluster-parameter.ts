/** A cluster id is any string, but not every string can be a segment of a path. */

const MAX_PARAMETER_LENGTH = 100;

/**
 * Returns the text that stands for a cluster ID in a path, before percent-encoding. That is the ID
 * itself, or `~` if it is very long or URL normalization would remove it. The client applies the
 * same rule.
 */
export function clusterParameter(clusterId: string): string {
  return /^\.{0,2}$/.test(clusterId) || clusterId.length > MAX_PARAMETER_LENGTH ? "~" : clusterId;
}
