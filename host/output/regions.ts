/** Tells the user where a new cluster was placed, because the deployment may have chosen that. */

/** Null if the controllers have no regions. */
export function regionsSentence(regions: readonly string[] = []): string | null {
  const [first] = regions;
  if (first === undefined) return null;
  const places = regions.length === 1 ? "controller is in" : "controllers are in";
  return `The ${places} ${regions.join(", ")}. If your brokers are far from ${first}, create a cluster with --regions instead.`;
}
