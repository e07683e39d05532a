// The Kafka ports with which a cluster was created. Brokers learn them from the metadata log, so
// the controllers must listen there.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDenial } from "../../../client/http/verdict.ts";
import type { QuorateClient } from "../../../client/quorate-client.ts";
import { DEFAULT_KAFKA_PORT } from "../../ports.ts";
import { writePrivateFile } from "../secrets/private-files.ts";

/** Contains the port of the first controller; the others have the next ones. */
const FILE = "kafka-port";
const LOOPBACK_HOST = /^(localhost|127\..*|::1)$/;

/**
 * Returns the port of the first controller: the given one, or that of the existing cluster. Throws
 * when they differ.
 */
export function choosePort(data: string, given: number | undefined): number {
  const created = readCreatedPort(data);
  const port = given ?? created ?? DEFAULT_KAFKA_PORT;
  if (created !== null) requireSamePort(data, port, created);
  return port;
}

/**
 * Checks the port of a cluster that an interrupted start has created, and remembers it. Without the
 * permission to read the metadata log, the port remains unknown.
 */
export async function checkUnknownPort(
  data: string,
  port: number,
  client: QuorateClient,
): Promise<void> {
  if (readCreatedPort(data) !== null) return;
  const created = [...((await portsInLog(client))?.values() ?? [])][0];
  if (created === undefined) return;
  writeCreatedPort(data, created);
  requireSamePort(data, port, created);
}

/** Remembers the port of a new cluster. */
export function writeCreatedPort(data: string, port: number): void {
  writePrivateFile(join(data, FILE), `${port}\n`);
}

/** The port with which the cluster was created; null when it is unknown or there is no cluster. */
export function readCreatedPort(data: string): number | null {
  try {
    return Number.parseInt(readFileSync(join(data, FILE), "utf8"), 10) || null;
  } catch {
    return null;
  }
}

function requireSamePort(data: string, port: number, created: number): void {
  if (port === created) return;
  throw new Error(
    `The cluster in ${data} was created with --kafka-port ${created}, and its brokers connect to that port and the next ones. Use --kafka-port ${created} or omit it. For a new cluster on port ${port}, use --data for another folder.`,
  );
}

/**
 * The Kafka port of each controller in the metadata log, in the order of their ids. Only of those
 * with a loopback address: brokers reach others through programs that may listen on other ports.
 * Null without the permission to read them.
 */
async function portsInLog(client: QuorateClient): Promise<ReadonlyMap<number, number> | null> {
  try {
    const { value } = await client.quorum.get();
    const endpoints = value.endpoints
      .filter(({ host }) => LOOPBACK_HOST.test(host))
      .toSorted((a, b) => a.controller_id - b.controller_id);
    return new Map(endpoints.map(({ controller_id: id, port }) => [id, port]));
  } catch (error) {
    if (isDenial(error)) return null;
    throw error;
  }
}
