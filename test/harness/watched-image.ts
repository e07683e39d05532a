/**
 * What a watch should have at an offset, computed from the complete image without the code of the
 * filters.
 */

import type { MetadataItem, QuorateClient, WatchFilter } from "../../client/quorate-client.ts";

export async function imageAt(client: QuorateClient, atOffset: number): Promise<MetadataItem[]> {
  const items: MetadataItem[] = [];
  for await (const item of client.log.image({ atOffset }))
    if (item.type !== "IMAGE") items.push(item);
  return items;
}

export function selectedBy({ brokerId, topics }: WatchFilter, image: readonly MetadataItem[]) {
  if (brokerId === undefined && topics === undefined) return image;
  const partitions = new Set(
    image
      .filter((item) => item.type === "PARTITION")
      .filter(({ topic_name }) => topics?.includes(topic_name) ?? true)
      .filter(({ replica_ids }) => brokerId === undefined || replica_ids.includes(brokerId)),
  );
  const names = new Set([...partitions].map(({ topic_name }) => topic_name));
  return image.filter((item) => {
    if (item.type === "PARTITION") return partitions.has(item);
    if (item.type === "TOPIC") return names.has(item.topic_name);
    if (item.type !== "CONFIG") return item.type === "BROKER" || item.type === "FEATURE";
    if (item.resource_type === "TOPIC") return names.has(item.resource_name);
    const isOwn = ["", String(brokerId)].includes(item.resource_name);
    return item.resource_type === "BROKER" && topics === undefined && isOwn;
  });
}

/** For a comparison in which the order does not matter. */
export function sortedLines(items: readonly MetadataItem[]): string[] {
  return items.map((item) => JSON.stringify(item)).sort();
}
