// Finds damage in SQLite's write-ahead log (https://sqlite.org/fileformat2.html#walformat). SQLite
// silently ignores the first invalid frame and everything after it, which could lose acknowledged
// writes. This check must therefore run before anything opens the database.
//
// An invalid frame alone is normal. A power failure can leave any part of the last transaction on
// disk, and the file can end with rolled-back or outdated frames. However, SQLite begins a
// transaction only when the previous transaction is on disk. If an invalid frame is followed by a
// commit and then by a frame that continues its checksum, it was valid once and has been damaged.

import { closeSync, existsSync, openSync, readFileSync, readSync, writeSync } from "node:fs";
import { endianness } from "node:os";
import { DatabaseSync } from "node:sqlite";

const HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
/** With the lowest bit set, checksums read big-endian words. */
const MAGIC = 0x377f0682;
const DEFAULT_PAGE_BYTES = 4096;
/** The smallest unit that a disk writes as a whole. */
const SECTOR_BYTES = 512;
/**
 * Where the -shm file stores the number of committed frames (mxFrame in
 * https://sqlite.org/walformat.html).
 */
const FRAME_COUNT_POSITION = 16;

type Checksum = readonly [number, number];

interface Header {
  readonly isLittleEndian: boolean;
  readonly pageBytes: number;
  /** Identifies the current generation of frames. Null if the header is invalid. */
  readonly salt: bigint | null;
  readonly checksum: Checksum;
}

/**
 * Describes the damage for which SQLite would drop committed transactions of the database at
 * `databasePath`. Null if the log is intact or absent, or if only its last transaction is invalid.
 * No process may write to the database. Changes nothing; throws the errors of the file system.
 */
export function writeAheadLogDamage(databasePath: string): string | null {
  const path = `${databasePath}-wal`;
  return existsSync(path) ? withFile(path, "r", findDamage) : null;
}

/**
 * Writes the pages of all committed frames, also of invalid ones, into `imagePath`, a copy of the
 * main file. Returns the pages whose newest version is damaged; null if it is unknown to which page
 * a damaged frame belongs. Throws the errors of the file system.
 */
export function replayDamagedLog(databasePath: string, imagePath: string): Set<number> | null {
  return withFile(`${databasePath}-wal`, "r", (file) =>
    withFile(imagePath, "r+", (image) => replay(file, image)),
  );
}

function withFile<T>(path: string, flags: string, use: (file: number) => T): T {
  const file = openSync(path, flags);
  try {
    return use(file);
  } finally {
    closeSync(file);
  }
}

/**
 * Whether every transaction that the last process has committed is valid, including the last one.
 * SQLite counts the committed frames in an index that it never flushes, so the result is only
 * meaningful if the machine has kept running since that process.
 */
export function hasEveryCommit(databasePath: string): boolean {
  const logPath = `${databasePath}-wal`;
  const indexPath = `${databasePath}-shm`;
  if (!existsSync(logPath) || !existsSync(indexPath)) return false;
  const index = readFileSync(indexPath);
  if (index.length < FRAME_COUNT_POSITION + 4) return false;
  const frameCount = index[`readUInt32${endianness()}`](FRAME_COUNT_POSITION);
  return withFile(logPath, "r", (file) => {
    const header = readHeader(file);
    if (header === null) return false;
    for (const frame of framesOf(file, header)) {
      if (!frame.isIntact || frame.salt !== header.salt) return false;
      if (frame.number === frameCount) return true;
    }
    return false;
  });
}

/**
 * Moves an intact log into its database. A flipped bit then affects one page instead of all later
 * commits. Throws the errors of SQLite, after which the log is still valid.
 */
export function mergeWriteAheadLog(databasePath: string): void {
  if (!existsSync(`${databasePath}-wal`)) return;
  using database = new DatabaseSync(databasePath);
  database.exec("PRAGMA checkpoint_fullfsync = ON; PRAGMA wal_checkpoint(TRUNCATE)");
}

function replay(file: number, image: number): Set<number> | null {
  const header = readHeader(file);
  if (header === null || header.salt === null) return null;
  let lastCommit = 0;
  for (const frame of framesOf(file, header))
    if (frame.salt === header.salt && frame.isCommit()) lastCommit = frame.number;
  const damagedPages = new Set<number>();
  for (const frame of framesOf(file, header)) {
    if (frame.number > lastCommit) break;
    const { pageNumber, page } = frame;
    if (frame.salt !== header.salt || frame.hasWrongPageNumber()) return null;
    if (frame.isIntact) damagedPages.delete(pageNumber);
    else damagedPages.add(pageNumber);
    if (writeSync(image, page, 0, page.length, (pageNumber - 1) * page.length) < page.length)
      return null;
  }
  return damagedPages;
}

function findDamage(file: number): string | null {
  const header = readHeader(file);
  if (header === null) return null;
  let invalid = header.salt === null ? "the header" : null;
  let previous: Frame | null = null;
  let isProven = false;
  let commits = 0;
  for (const frame of framesOf(file, header)) {
    const isCurrent = header.salt === null || frame.salt === header.salt;
    if (invalid !== null && isCurrent && frame.isIntact && previous?.isCommit()) isProven = true;
    if (invalid === null && !(isCurrent && frame.isIntact)) invalid = `frame ${frame.number}`;
    if (invalid !== null && isCurrent && frame.isIntact && frame.isCommit()) commits++;
    previous = frame;
  }
  if (!isProven) return null;
  return `${invalid} of the write-ahead log is invalid, and ${commits} later commits would be lost`;
}

function readHeader(file: number): Header | null {
  const bytes = read(file, 0, HEADER_BYTES);
  if (bytes === null) return null;
  const magic = bytes.getUint32(0);
  const isLittleEndian = magic === MAGIC;
  const pageBytes = bytes.getUint32(8);
  const checksum: Checksum = [bytes.getUint32(24), bytes.getUint32(28)];
  const isValid =
    (magic & ~1) === MAGIC &&
    [9, 10, 11, 12, 13, 14, 15, 16].includes(Math.log2(pageBytes)) &&
    isSame(checksum, continued([0, 0], bytes, 0, 24, isLittleEndian));
  if (isValid) return { isLittleEndian, pageBytes, salt: bytes.getBigUint64(16), checksum };
  const isNativeLittle = endianness() === "LE";
  return { isLittleEndian: isNativeLittle, pageBytes: DEFAULT_PAGE_BYTES, salt: null, checksum };
}

function* framesOf(file: number, header: Header): Generator<Frame> {
  const frameBytes = FRAME_HEADER_BYTES + header.pageBytes;
  let before = { stored: header.checksum, computed: header.checksum };
  for (let number = 1; ; number++) {
    const position = HEADER_BYTES + (number - 1) * frameBytes;
    const bytes = read(file, position, frameBytes);
    if (bytes === null) return;
    const frame = new Frame({ number, position, bytes }, before, header.isLittleEndian);
    yield frame;
    before = frame;
  }
}

/** A page with its frame header: page number, commit marker, salt and checksum. */
class Frame {
  /** The frame's position in the log, counting from 1. */
  readonly number: number;
  readonly salt: bigint;
  readonly stored: Checksum;
  readonly computed: Checksum;
  /**
   * Whether the frame was written after the previous one, and its page number, marker and page are
   * unchanged.
   */
  readonly isIntact: boolean;
  readonly #position: number;
  readonly #bytes: DataView;
  readonly #start: Checksum;
  readonly #isLittleEndian: boolean;

  constructor(
    { number, position, bytes }: { number: number; position: number; bytes: DataView },
    previous: { readonly stored: Checksum; readonly computed: Checksum },
    isLittleEndian: boolean,
  ) {
    this.number = number;
    this.salt = bytes.getBigUint64(8);
    this.stored = [bytes.getUint32(16), bytes.getUint32(20)];
    this.#position = position;
    this.#bytes = bytes;
    this.#start = previous.stored;
    this.#isLittleEndian = isLittleEndian;
    this.computed = this.#checksum(previous.stored);
    // The second comparison accepts this frame if only the previous frame's checksum is damaged.
    this.isIntact =
      bytes.getUint32(0) !== 0 &&
      (isSame(this.stored, this.computed) ||
        isSame(this.stored, this.#checksum(previous.computed)));
  }

  get pageNumber(): number {
    return this.#bytes.getUint32(0);
  }

  get page(): Uint8Array {
    return new Uint8Array(this.#bytes.buffer, FRAME_HEADER_BYTES);
  }

  /** Whether the page number is impossible, or a different page number would fit the checksum. */
  hasWrongPageNumber(): boolean {
    if (this.isIntact) return false;
    // The checksum is linear, and the page number is its first word. A change of that word alone
    // therefore moves the checksum by a multiple of `step`.
    const zeros = new DataView(new ArrayBuffer(8 + this.page.length));
    const step = continued([1, 0], zeros, 0, zeros.byteLength, this.#isLittleEndian);
    const moved = [this.stored[0] - this.computed[0], this.stored[1] - this.computed[1]] as const;
    return this.pageNumber === 0 || Math.imul(moved[0], step[1]) === Math.imul(moved[1], step[0]);
  }

  /**
   * Whether the frame ends a transaction. Its marker is then the size of the database in pages, and
   * otherwise 0.
   */
  isCommit(): boolean {
    const marker = this.#bytes.getUint32(4);
    if (this.isIntact) return marker !== 0;
    // A torn write can combine the marker of an older frame with the checksum of this one.
    const isInOneSector = (this.#position % SECTOR_BYTES) + FRAME_HEADER_BYTES <= SECTOR_BYTES;
    if (marker !== 0) return isInOneSector;
    // One flipped bit can turn a marker that is a power of two into 0, so try each such value.
    return Array.from({ length: 32 }, (_, bit) => 2 ** bit).some((original) =>
      isSame(this.stored, this.#checksum(this.#start, original)),
    );
  }

  #checksum(start: Checksum, marker = this.#bytes.getUint32(4)): Checksum {
    const head = new DataView(this.#bytes.buffer.slice(0, 8));
    head.setUint32(4, marker);
    const sum = continued(start, head, 0, 8, this.#isLittleEndian);
    const end = this.#bytes.byteLength;
    return continued(sum, this.#bytes, FRAME_HEADER_BYTES, end, this.#isLittleEndian);
  }
}

/** SQLite's checksum over the bytes from `start` to `end`, as the continuation of `sum`. */
function continued(
  sum: Checksum,
  bytes: DataView,
  start: number,
  end: number,
  isLittleEndian: boolean,
): Checksum {
  let [first, second] = sum;
  for (let at = start; at < end; at += 8) {
    first = (first + bytes.getInt32(at, isLittleEndian) + second) | 0;
    second = (second + bytes.getInt32(at + 4, isLittleEndian) + first) | 0;
  }
  return [first >>> 0, second >>> 0];
}

function isSame(left: Checksum, right: Checksum): boolean {
  return left[0] === right[0] && left[1] === right[1];
}

/** Null if the file ends earlier. */
function read(file: number, position: number, length: number): DataView | null {
  const bytes = new DataView(new ArrayBuffer(length));
  return readSync(file, bytes, 0, length, position) === length ? bytes : null;
}
