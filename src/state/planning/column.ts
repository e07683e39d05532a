/**
 * A list of unsigned integers in typed arrays. It grows in chunks, so it never needs memory for a
 * copy of itself.
 */

import { present } from "../../base/assert.ts";

type Chunk = Uint8Array | Uint16Array | Uint32Array;

const CHUNK_BITS = 12;
const CHUNK_LENGTH = 1 << CHUNK_BITS;

export class Column {
  readonly #type: new (
    length: number,
  ) => Chunk;
  readonly #chunks: Chunk[] = [];
  #length = 0;

  constructor(type: new (length: number) => Chunk) {
    this.#type = type;
  }

  get length(): number {
    return this.#length;
  }

  get bytes(): number {
    return this.#chunks.length * (this.#chunks[0]?.byteLength ?? 0);
  }

  get(index: number): number {
    return this.#chunks[index >> CHUNK_BITS]?.[index & (CHUNK_LENGTH - 1)] ?? 0;
  }

  set(index: number, value: number): void {
    const chunk = present(this.#chunks[index >> CHUNK_BITS], "the index is inside the column");
    chunk[index & (CHUNK_LENGTH - 1)] = value;
  }

  push(value: number): void {
    if (this.#length % CHUNK_LENGTH === 0) this.#chunks.push(new this.#type(CHUNK_LENGTH));
    this.set(this.#length++, value);
  }
}
