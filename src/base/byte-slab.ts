/**
 * Allocates small byte arrays as views into a larger shared buffer, a "slab". One change needs many
 * arrays, and creating a buffer for each would cost several times as much as filling it. The catch
 * is that keeping one view keeps its whole slab in memory.
 */

const SHARED_BYTES = 16_384;
const MAX_SMALL_BYTES = 2048;

class ByteSlab {
  #buffer = new ArrayBuffer(SHARED_BYTES);
  #used = 0;

  allocate(size: number): Uint8Array {
    if (size > MAX_SMALL_BYTES) return new Uint8Array(size);
    if (this.#used + size > SHARED_BYTES) {
      this.#buffer = new ArrayBuffer(SHARED_BYTES);
      this.#used = 0;
    }
    const start = this.#used;
    this.#used += size;
    return new Uint8Array(this.#buffer, start, size);
  }
}

const shared = new ByteSlab();
/** Long-lived arrays have their own slabs, so that they do not pin slabs of short-lived data. */
const retained = new ByteSlab();

/** Returns a new array of zeros. Arrays above 2 KB have their own buffer. */
export function allocateBytes(size: number): Uint8Array {
  return shared.allocate(size);
}

/** Copies `bytes` for short-lived use. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  const copy = shared.allocate(bytes.length);
  copy.set(bytes);
  return copy;
}

/** Copies `bytes` for long-lived use. */
export function retainedCopyOf(bytes: Uint8Array): Uint8Array {
  const copy = retained.allocate(bytes.length);
  copy.set(bytes);
  return copy;
}

/** Returns `bytes`, or a copy if keeping them would pin a much larger buffer. */
export function withoutSlab(bytes: Uint8Array): Uint8Array {
  return bytes.buffer.byteLength > 2 * bytes.length ? bytes.slice() : bytes;
}
