/** Saves the exported log of a quorum as a segment file for Kafka's tools. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Quorate } from "../harness/quorate.ts";

/** Writes all committed records to a file in `folder` and returns its path. */
export async function exportLog(quorate: Quorate, folder: string): Promise<string> {
  const { baseUrl } = await quorate.active();
  const parts: Uint8Array[] = [];
  for (let offset = 0; ;) {
    const path = `/kafka/v3/clusters/${quorate.clusterId}/log/raw?offset=${offset}`;
    const response = await fetch(`${baseUrl}${path}`);
    if (!response.ok) throw new Error(`GET ${path}: ${response.status} ${await response.text()}`);
    const bytes = new Uint8Array(await response.arrayBuffer());
    if (bytes.length === 0) break;
    parts.push(bytes);
    offset = Number(response.headers.get("quorate-next-offset"));
  }
  const file = join(folder, "00000000000000000000.log");
  writeFileSync(file, Buffer.concat(parts));
  return file;
}
