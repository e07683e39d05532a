/** The cluster in the paths of the HTTP API. */

const MAX_PARAMETER_LENGTH = 100;

/** The value of `{cluster_id}`, before percent-encoding. `~` stands for an id that is long, or that URL normalization would remove. */
export function clusterParameter(clusterId: string): string {
  return /^\.{0,2}$/.test(clusterId) || clusterId.length > MAX_PARAMETER_LENGTH ? "~" : clusterId;
}

/** The path of a cluster. It has no character that a shell interprets. */
export function clusterPath(clusterId: string): string {
  const segment = encodeURIComponent(clusterParameter(clusterId)).replaceAll(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
  return `/kafka/v3/clusters/${segment}`;
}
