/** A cluster id is any string, but not every string can be a segment of a path. */

const MAX_PARAMETER_LENGTH = 100;

/**
 * The value of `{cluster_id}`, before percent-encoding. `~` stands for an id that is long, or that
 * URL normalization would remove. The client has the same rule.
 */
export function clusterParameter(clusterId: string): string {
  return /^\.{0,2}$/.test(clusterId) || clusterId.length > MAX_PARAMETER_LENGTH ? "~" : clusterId;
}
