// The header with which a host and its Worker begin a byte stream: an int32 length, then that many
// bytes of JSON. `host/network/front/read-header.ts` reads it in Node.

/** What the host knows about a client of a controller listener. */
export interface ConnectionHeader {
  /** The name of the listener, as in `controller.listener.names`. */
  readonly listener: string;
  /** The client's IP address. */
  readonly host: string;
  /**
   * The mapped subject of the client's certificate, such as "User:CN=a"; null without one, and on
   * SASL listeners.
   */
  readonly principal: string | null;
}

const LENGTH_BYTES = 4;
const MAX_JSON_BYTES = 65_536;

export function encodeHeader(header: object): Uint8Array {
  const json = new TextEncoder().encode(JSON.stringify(header));
  const bytes = new Uint8Array(LENGTH_BYTES + json.length);
  new DataView(bytes.buffer).setInt32(0, json.length);
  bytes.set(json, LENGTH_BYTES);
  return bytes;
}

/**
 * Reads a header and no byte after it. `read` returns exactly `size` bytes, or rejects. Rejects for
 * an invalid header.
 */
export async function decodeHeader<T>(read: (size: number) => Promise<Uint8Array>): Promise<T> {
  const field = await read(LENGTH_BYTES);
  const length = new DataView(field.buffer, field.byteOffset).getInt32(0);
  if (length <= 0 || length > MAX_JSON_BYTES) throw new Error(`Invalid header length ${length}`);
  return JSON.parse(new TextDecoder().decode(await read(length)));
}
