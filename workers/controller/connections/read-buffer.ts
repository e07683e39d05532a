// The read buffer of a TCP connection. During a read the platform allocates as much memory again,
// and most connections are idle or send small requests. So only a connection that has just filled
// its buffer gets a large one.

/** More than most requests need. */
const SMALL_BYTES = 4096;
const LARGE_BYTES = 65_536;

/** The buffer of the first read. */
export function firstBuffer(): Uint8Array {
  return new Uint8Array(SMALL_BYTES);
}

/**
 * The buffer for the next read. `received` is the filled part of the previous buffer, which is
 * reused if its size fits.
 */
export function nextBuffer(received: Uint8Array): Uint8Array {
  const size = received.length < SMALL_BYTES ? SMALL_BYTES : LARGE_BYTES;
  const { buffer } = received;
  return buffer.byteLength === size ? new Uint8Array(buffer) : new Uint8Array(size);
}
