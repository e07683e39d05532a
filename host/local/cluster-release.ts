// Validates `quorate start --release`, and compares it with an existing cluster's metadata.version.

import { connect } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import { Refusal } from "../../src/base/refusal.ts";
import { FrameSplitter, PREFIX_BYTES } from "../../src/protocol/frame-splitter.ts";
import { decodeResponse, encodeRequest } from "../../src/protocol/request-frame.ts";
import { resolveFormat } from "../../src/state/features/format-levels.ts";
import { levelName, METADATA_FEATURE } from "../../src/state/features/metadata-version.ts";
import { LOOPBACK } from "../ports.ts";

/** The first version of ApiVersions with finalized features. */
const VERSION = 3;
const MAX_FRAME_BYTES = 1_048_576;
const TIMEOUT_MS = 5000;
const ELECTION_TIMEOUT_MS = 30_000;
const RETRY_MS = 50;

/**
 * Returns the metadata.version of a release such as "4.0". Throws for a release that is not
 * supported.
 */
export function levelOfRelease(release: string): number {
  const format = resolveFormat({ release });
  if (format instanceof Refusal) throw new Error(format.message ?? `Unknown release ${release}.`);
  return format.metadataVersion;
}

/**
 * Throws when an existing cluster has another metadata.version, with the command that changes it.
 */
export async function checkLevel(
  level: number,
  { kafkaPort, baseUrl }: { readonly kafkaPort: number; readonly baseUrl: string },
): Promise<void> {
  const current = await finalizedLevel(kafkaPort);
  if (current === level) return;
  const problem = `The cluster exists and has ${METADATA_FEATURE} ${levelName(current)}, not ${levelName(level)}; --release applies to new clusters.`;
  throw new Error(
    current > level
      ? `${problem} Start it without --release, or use --data for another folder and a new cluster.`
      : `${problem} Start it without --release. When all brokers support the new level, run:\n\n  quorate feature upgrade ${METADATA_FEATURE} ${levelName(level)} --url ${baseUrl}`,
  );
}

/**
 * Reads the finalized metadata.version through the Kafka port of a controller: unlike the HTTP API,
 * ApiVersions needs no authentication.
 */
async function finalizedLevel(kafkaPort: number): Promise<number> {
  const client = { clientSoftwareName: "quorate", clientSoftwareVersion: "1" };
  const frame = encodeRequest({
    api: "apiVersions",
    version: VERSION,
    correlationId: 1,
    clientId: "quorate",
    body: client,
  });
  // A controller that has just started learns from the leader which features are committed.
  const endMs = performance.now() + ELECTION_TIMEOUT_MS;
  for (; performance.now() < endMs; await wait(RETRY_MS)) {
    const { body } = decodeResponse("apiVersions", VERSION, await exchange(kafkaPort, frame));
    const feature = body.finalizedFeatures.find(({ name }) => name === METADATA_FEATURE);
    if (feature !== undefined) return feature.maxVersionLevel;
  }
  throw new Error(`Cannot read ${METADATA_FEATURE}: no leader after ${ELECTION_TIMEOUT_MS} ms.`);
}

/** Sends one frame over a connection of its own, and returns the frame that comes back. */
function exchange(port: number, frame: Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const splitter = new FrameSplitter(MAX_FRAME_BYTES);
    const socket = connect(port, LOOPBACK, () => {
      const prefix = Buffer.alloc(PREFIX_BYTES);
      prefix.writeInt32BE(frame.length);
      socket.write(Buffer.concat([prefix, frame]));
    });
    socket.setTimeout(TIMEOUT_MS, () => socket.destroy());
    socket.on("data", (bytes: Buffer) => {
      const [response] = splitter.push(bytes);
      if (response === undefined) return;
      resolve(response);
      socket.destroy();
    });
    socket.once("error", reject);
    socket.once("close", () => reject(new Error(`No response from port ${port}.`)));
  });
}
