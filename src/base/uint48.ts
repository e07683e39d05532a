/** Offsets in six bytes, big-endian, so that the order of the bytes is the order of the numbers. */

export const UINT48_BYTES = 6;

/** Writes `value`, from 0 to 2^48 - 1, at `position`. */
export function writeUint48(target: Uint8Array, position: number, value: number): void {
  const high = Math.floor(value / 2 ** 32);
  target[position] = high >>> 8;
  target[position + 1] = high;
  for (let i = 0; i < 4; i++) target[position + 2 + i] = value >>> (24 - 8 * i);
}

export function readUint48(bytes: Uint8Array, position: number): number {
  let value = 0;
  for (let i = 0; i < UINT48_BYTES; i++) value = value * 256 + (bytes[position + i] ?? 0);
  return value;
}
