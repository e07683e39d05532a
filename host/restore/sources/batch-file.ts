// Reads and writes files of record batches without holding them in memory.

import { closeSync, fsyncSync, openSync, readSync, writeFileSync } from "node:fs";
import { attempt, MalformedError } from "../../../src/base/malformed-error.ts";
import { decodeControlRecord } from "../../../src/protocol/control-record.ts";
import {
  type Batch,
  LENGTH_PREFIX_BYTES,
  readBatch,
  readRecords,
} from "../../../src/protocol/record-batch.ts";

/** A copy cannot be read. Another copy may take its place. */
export class DamagedFileError extends Error {
  constructor(path: string, reason: string) {
    super(`${path} is damaged: ${reason}.`);
  }
}

const CHUNK_BYTES = 512 * 1024;
/** Twice the largest batch of Kafka's controllers. */
const MAX_BATCH_BYTES = 16 * 1024 * 1024;
const LENGTH_POSITION = 8;

/** The bytes of a file from `start` on, in chunks of 512 KiB. */
export function* fileChunks(
  path: string,
  start = 0,
): Generator<{ readonly position: number; readonly bytes: Buffer }> {
  const file = openSync(path, "r");
  try {
    for (let position = start; ;) {
      const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
      const length = readSync(file, buffer, 0, CHUNK_BYTES, position);
      if (length === 0) return;
      yield { position, bytes: buffer.subarray(0, length) };
      position += length;
    }
  } finally {
    closeSync(file);
  }
}

/** The first line of a file with its line break; empty if the first chunk has none. */
export function firstLine(path: string): { readonly text: string; readonly sizeBytes: number } {
  const [{ bytes } = { bytes: Buffer.alloc(0) }] = fileChunks(path);
  const sizeBytes = bytes.indexOf("\n") + 1;
  return { text: bytes.toString("utf8", 0, sizeBytes), sizeBytes };
}

/**
 * Yields a file's batches. An interrupted write can leave an incomplete or invalid last batch and
 * zeros, which we ignore. Throws if an invalid batch is followed by other data.
 */
export function* fileBatches(path: string, start = 0): Generator<Batch> {
  let rest = Buffer.alloc(0);
  let position = start;
  for (const { bytes } of fileChunks(path, start)) {
    rest = Buffer.concat([rest, bytes]);
    while (rest.length >= LENGTH_PREFIX_BYTES) {
      const size = rest.readUInt32BE(LENGTH_POSITION) + LENGTH_PREFIX_BYTES;
      // The methods of a Buffer differ from those of the Uint8Array that the decoder expects.
      const batch = attempt(() =>
        readBatch(new Uint8Array(rest.buffer, rest.byteOffset, rest.length)),
      );
      if (batch instanceof MalformedError || size > MAX_BATCH_BYTES) {
        requireLastBatch(path, position, size);
        return;
      }
      if (batch === null) break;
      yield batch;
      rest = rest.subarray(size);
      position += size;
    }
  }
}

function requireLastBatch(path: string, position: number, size: number): void {
  const end = position + (size > MAX_BATCH_BYTES ? LENGTH_PREFIX_BYTES : size);
  for (const { bytes } of fileChunks(path, end)) {
    if (bytes.some((byte) => byte !== 0)) {
      throw new DamagedFileError(path, `the batch at byte ${position} is invalid`);
    }
  }
}

/**
 * The batches of a checkpoint that begins at byte `start`. Throws unless they are consecutive, have
 * one epoch and end with the footer.
 */
export function* checkpointBatches(
  path: string,
  start = 0,
  sizeBytes = Number.POSITIVE_INFINITY,
): Generator<Batch> {
  let last: Batch | undefined;
  let readBytes = 0;
  for (const batch of fileBatches(path, start)) {
    readBytes += batch.bytes.length;
    if (readBytes > sizeBytes || batch.baseOffset !== (last?.lastOffset ?? -1) + 1) break;
    if (batch.leaderEpoch !== (last ?? batch).leaderEpoch)
      throw new DamagedFileError(path, "the batches of its snapshot have different epochs");
    last = batch;
    yield batch;
  }
  const [record] = last?.control ? readRecords(last) : [];
  if (record === undefined || decodeControlRecord(record).type !== "snapshotFooter") {
    throw new DamagedFileError(path, "its snapshot is incomplete");
  }
}

/** Creates a file that only its owner can read, and flushes it to the disk. */
export function writeChunks(path: string, chunks: Iterable<{ readonly bytes: Uint8Array }>): void {
  const file = openSync(path, "wx", 0o600);
  try {
    for (const { bytes } of chunks) writeFileSync(file, bytes);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
