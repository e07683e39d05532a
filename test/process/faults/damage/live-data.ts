/**
 * Finds the bytes of a SQLite database that are in use, by reading its b-trees
 * (https://sqlite.org/fileformat2.html).
 */

import { existsSync, readFileSync } from "node:fs";

const PAGE_BYTES = 4096;
const FILE_HEADER_BYTES = 100;
const LOG_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
/** The start of a cell has its sizes, its row id, its record header and mostly its key. */
const CELL_HEAD_BYTES = 24;
const INDEX_INTERIOR = 2;
const TABLE_INTERIOR = 5;
const TABLE_LEAF = 13;

export const SCHEMA = "sqlite_schema";

/** Consecutive bytes in a file. */
export interface Span {
  /** "page header" includes the cell pointers. */
  readonly kind: "page header" | "cell head" | "cell body" | "frame header" | "frame page";
  readonly path: string;
  readonly position: number;
  readonly length: number;
  /** The start of the record to which the bytes belong; empty for others. */
  readonly record: Buffer;
}

interface Page {
  readonly path: string;
  readonly position: number;
  readonly bytes: Buffer;
}

const NO_RECORD = Buffer.alloc(0);

/** The committed contents of a database that no process is writing to. */
export class LiveData {
  /** The header and the committed frames of the write-ahead log. */
  readonly logSpans: Span[] = [];
  readonly #path: string;
  readonly #main: Buffer;
  /** The pages whose newest version is in the write-ahead log. */
  readonly #logged = new Map<number, Page>();

  constructor(path: string) {
    this.#path = path;
    this.#main = readFileSync(path);
    if (existsSync(`${path}-wal`)) this.#readLog(`${path}-wal`);
  }

  /** The root page of each table and index, by name. */
  roots(): Map<string, number> {
    const records = new Set(this.spansOf(1).map(({ record }) => record));
    const entries = [...records].filter(({ length }) => length > 0).map(schemaEntry);
    return new Map([[SCHEMA, 1], ...entries]);
  }

  /** The bytes of the b-tree with this root page, including its overflow pages. */
  spansOf(root: number): Span[] {
    const page = this.#page(root);
    const { bytes } = page;
    const start = root === 1 ? FILE_HEADER_BYTES : 0;
    const type = bytes.readUInt8(start);
    const isInterior = type === INDEX_INTERIOR || type === TABLE_INTERIOR;
    const pointers = start + (isInterior ? 12 : 8);
    const count = bytes.readUInt16BE(start + 3);
    const cells = Array.from({ length: count }, (_, i) => bytes.readUInt16BE(pointers + 2 * i));
    const children = isInterior ? [...cells, start + 8].map((at) => bytes.readUInt32BE(at)) : [];
    return [
      span("page header", page, 0, pointers + 2 * count),
      ...cells.flatMap((at) => this.#cellSpans(page, at, type)),
      ...children.flatMap((child) => this.spansOf(child)),
    ];
  }

  #cellSpans(page: Page, start: number, type: number): Span[] {
    const hasChild = type === INDEX_INTERIOR || type === TABLE_INTERIOR;
    const size = varint(page.bytes, start + (hasChild ? 4 : 0));
    if (type === TABLE_INTERIOR) return [span("cell head", page, start, size.end)];
    const recordStart = type === TABLE_LEAF ? varint(page.bytes, size.end).end : size.end;
    const localEnd = recordStart + localBytes(size.value, type);
    let left = size.value - (localEnd - recordStart);
    const end = localEnd + (left > 0 ? 4 : 0);
    const headEnd = Math.min(start + CELL_HEAD_BYTES, end);
    const spans = [span("cell head", page, start, headEnd), span("cell body", page, headEnd, end)];
    for (let next = left > 0 ? page.bytes.readUInt32BE(localEnd) : 0; left > 0;) {
      const overflow = this.#page(next);
      const length = Math.min(left, PAGE_BYTES - 4);
      spans.push(span("cell body", overflow, 0, 4 + length));
      left -= length;
      next = overflow.bytes.readUInt32BE(0);
    }
    const record = page.bytes.subarray(recordStart, localEnd);
    return spans.filter(({ length }) => length > 0).map((one) => ({ ...one, record }));
  }

  #page(number: number): Page {
    const position = (number - 1) * PAGE_BYTES;
    const bytes = this.#main.subarray(position, position + PAGE_BYTES);
    return this.#logged.get(number) ?? { path: this.#path, position, bytes };
  }

  #readLog(path: string): void {
    const bytes = readFileSync(path);
    const file = { path, position: 0, bytes };
    const frameBytes = FRAME_HEADER_BYTES + PAGE_BYTES;
    const open: number[] = [];
    for (let at = LOG_HEADER_BYTES; at + frameBytes <= bytes.length; at += frameBytes) {
      if (bytes.readBigUInt64BE(at + 8) !== bytes.readBigUInt64BE(16)) return;
      open.push(at);
      if (bytes.readUInt32BE(at + 4) === 0) continue;
      for (const frame of open.splice(0)) {
        const [position, end] = [frame + FRAME_HEADER_BYTES, frame + frameBytes];
        const page = { path, position, bytes: bytes.subarray(position, end) };
        this.#logged.set(bytes.readUInt32BE(frame), page);
        this.logSpans.push(
          span("frame header", file, frame === LOG_HEADER_BYTES ? 0 : frame, position),
          span("frame page", file, position, end),
        );
      }
    }
  }
}

function span(kind: Span["kind"], page: Page, start: number, end: number): Span {
  const { path, position } = page;
  return { kind, path, position: position + start, length: end - start, record: NO_RECORD };
}

/** The part of a record that is stored in its cell; the rest is in overflow pages. */
function localBytes(recordBytes: number, pageType: number): number {
  const share = (parts: number): number => Math.floor(((PAGE_BYTES - 12) * parts) / 255) - 23;
  const max = pageType === TABLE_LEAF ? PAGE_BYTES - 35 : share(64);
  if (recordBytes <= max) return recordBytes;
  const filling = share(32) + ((recordBytes - share(32)) % (PAGE_BYTES - 4));
  return filling <= max ? filling : share(32);
}

/** A row of the schema has three texts (type, name, table) and then the root page. */
function schemaEntry(record: Buffer): [name: string, root: number] {
  let { value: at, end: typeAt } = varint(record, 0);
  const [, name, , root] = [0, 1, 2, 3].map((column) => {
    const { value: type, end } = varint(record, typeAt);
    const length = column < 3 ? (type - 13) / 2 : type;
    typeAt = end;
    at += length;
    return record.subarray(at - length, at);
  });
  return [String(name), root!.readUIntBE(0, root!.length)];
}

function varint(bytes: Buffer, start: number): { value: number; end: number } {
  let value = 0;
  for (let at = start; ; at++) {
    const byte = bytes.readUInt8(at);
    value = value * 128 + (byte & 127);
    if (byte < 128 || at === start + 8) return { value, end: at + 1 };
  }
}
