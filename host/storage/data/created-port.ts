// Remembers the Kafka ports with which `quorate start` created a cluster. Brokers learn these ports
// from the metadata log, so later starts must use them too.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDenial } from "../../../client/http/verdict.ts";
import type { QuorateClient } from "../../../client/quorate-client.ts";
import { DEFAULT_KAFKA_PORT } from "../../ports.ts";
import { writePrivateFile } from "../secrets/private-files.ts";

/** The file with the first controller's port. The other controllers use the ports that follow. */
const FILE = "kafka-port";
const LOOPBACK_HOST = /^(localhost|127\..*|::1)$/;

/**
 * Returns the first controller's port. Throws if `given` differs from an existing cluster's port.
 */
export function choosePort(data: string, given: number | undefined): number {
  const created = readCreatedPort(data);
  const port = given ?? created ?? DEFAULT_KAFKA_PORT;
  if (created !== null) requireSamePort(data, port, created);
  return port;
}

/**
 * If a start was interrupted before it recorded the port, asks the cluster for the port and records
 * it now. Throws if it differs from `port`. Does nothing if we may not read the quorum.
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
 * Returns the controllers' Kafka ports in ID order, or null if we may not read them. Only loopback
 * addresses count, because brokers reach other addresses through programs with their own ports.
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
