/** Joins byte arrays. */

/**
 * Returns the bytes of all `parts`, in order. A single part is returned as it is, without a copy;
 * `size` is the sum of the lengths, for callers that know it.
 */
export function concatBytes(
  parts: readonly Uint8Array[],
  size: number = parts.reduce((total, part) => total + part.length, 0),
): Uint8Array {
  const [only] = parts;
  if (only !== undefined && parts.length === 1) return only;
  const whole = new Uint8Array(size);
  let position = 0;
  for (const part of parts) {
    whole.set(part, position);
    position += part.length;
  }
  return whole;
}

/** The number of bytes in use, for each buffer of `appendBytes`. */
const usedBytes = new WeakMap<ArrayBufferLike, number>();

/**
 * Returns `bytes` followed by `added`, and changes neither. The result has spare room behind it, so
 * a series of calls, each with the previous result, rarely copies.
 */
export function appendBytes(bytes: Uint8Array, added: Uint8Array): Uint8Array {
  const size = bytes.length + added.length;
  const hasRoom = usedBytes.get(bytes.buffer) === bytes.length && size <= bytes.buffer.byteLength;
  const longer = new Uint8Array(
    hasRoom ? bytes.buffer : new ArrayBuffer(size + (size >> 1)),
    0,
    size,
  );
  if (!hasRoom) longer.set(bytes);
  longer.set(added, bytes.length);
  usedBytes.set(longer.buffer, size);
  return longer;
}
