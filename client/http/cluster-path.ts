/** The cluster in the paths of the HTTP API. */

const MAX_PARAMETER_LENGTH = 100;

/**
 * The value of `{cluster_id}`, before percent-encoding. `~` stands for an id that is long, or that
 * URL normalization would remove.
 */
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

/**
 * The base URL of a named cluster, from that of its gateway or of another cluster. Without a name
 * it is `url` itself.
 */
export function clusterUrl(url: string, name: string | undefined): string {
  if (name === undefined) return url;
  if (!/^[a-z0-9][a-z0-9-]{0,62}$/.test(name)) {
    throw new TypeError(
      `Invalid cluster name ${JSON.stringify(name)}. Expected: 1 to 63 lowercase letters, digits and dashes.`,
    );
  }
  return `${url.replace(/(?:(?<!\/)\/clusters\/[^/]+)?\/*$/, "")}/clusters/${name}`;
}
