/** Builds the parts of a URL that identify a cluster or a topic. */

const MAX_PARAMETER_LENGTH = 100;

/**
 * Returns the value for `{cluster_id}`, before percent-encoding. We send `~` instead of an ID that
 * is very long, or that URL normalization would remove, such as "..".
 */
export function clusterParameter(clusterId: string): string {
  return /^\.{0,2}$/.test(clusterId) || clusterId.length > MAX_PARAMETER_LENGTH ? "~" : clusterId;
}

/**
 * Returns the value for `{topic_name}`, before percent-encoding. Kafka allows a topic named "-",
 * but in some paths that means all topics, so we send `~` for it. No topic can have that name.
 */
export function topicParameter(name: string): string {
  return name === "-" ? "~" : name;
}

/** Returns a cluster's path, escaped so that it is safe to paste into a shell. */
export function clusterPath(clusterId: string): string {
  const segment = encodeURIComponent(clusterParameter(clusterId)).replaceAll(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
  return `/kafka/v3/clusters/${segment}`;
}

/**
 * Returns the base URL of the named cluster. `url` may point to the gateway or to another of its
 * clusters, and is returned unchanged without a name. Throws a `TypeError` for an invalid name.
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
