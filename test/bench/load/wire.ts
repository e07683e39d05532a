/**
 * Protocols of the load generator, as bytes: a request is a template in which only a few bytes
 * change, and of a response only its length and error are parsed. This keeps the cost of the
 * generator low, and equal for all sides.
 */

/** The protocol of one connection. */
export interface Wire {
  /** The next request. It must be sent at once, because the next call overwrites it. */
  next(): Uint8Array;
  /**
   * Length of the response at `start`, or 0 while it is incomplete. Throws when it contains an
   * error.
   */
  answerLength(bytes: Buffer, start: number, end: number): number;
}

/**
 * The name prefix of one client. Its length is a multiple of three bytes, so that it can be encoded
 * in base64 separately.
 */
export function clientPrefix(prefix: string, client: number): string {
  const own = `${prefix}-${String(client).padStart(4, "0")}-`;
  return own.padEnd(Math.ceil(own.length / 3) * 3, "-");
}

/** Writes a number with a fixed count of ASCII digits in place. */
export function writeDigits(bytes: Uint8Array, start: number, digits: number, value: number): void {
  let rest = value;
  for (let i = start + digits - 1; i >= start; i--) {
    bytes[i] = 48 + (rest % 10);
    rest = Math.floor(rest / 10);
  }
}
