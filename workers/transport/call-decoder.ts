// Decodes the CBOR of a call within limits, so that no call costs more than the largest one of a gateway.

import { decode, type Token, Tokenizer } from "cborg";

/** A request body has 100,000 values at most, and the gateway can add the index of a partition to each. */
const MAX_INTEGERS = 210_000;
/** Maps, arrays, strings and all others. A request for 10,000 changes of configs has about 70,000. */
const MAX_OTHER_ITEMS = 100_000;
const INT64_BYTES = 8;

type Content = () => unknown;

/** The tags of big integers (RFC 8949) and of Uint8Array (RFC 8746). Calls have no others. */
const TAGS = {
  2: magnitudeOf,
  3: (content: Content) => -1n - magnitudeOf(content),
  64: bytesOf,
};

class CountingTokenizer extends Tokenizer {
  #integers = 0;
  #others = 0;

  override next(): Token {
    const token = super.next();
    const isInteger = token.type.name === "uint" || token.type.name === "negint";
    if (isInteger ? ++this.#integers > MAX_INTEGERS : ++this.#others > MAX_OTHER_ITEMS) {
      throw new Error("Cannot decode call: it has too many items");
    }
    return token;
  }
}

/** Throws for invalid CBOR, and as soon as a limit is exceeded. */
export function decodeWithinLimits(bytes: Uint8Array): unknown {
  // The tokenizer copies with `slice`, which returns a view for a Buffer of Node.
  const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  return decode(plain, { tags: TAGS, tokenizer: new CountingTokenizer(plain) });
}

function bytesOf(content: Content): Uint8Array {
  const bytes = content();
  if (bytes instanceof Uint8Array) return bytes;
  throw new Error("Cannot decode call: a tag has no bytes");
}

function magnitudeOf(content: Content): bigint {
  const bytes = bytesOf(content);
  if (bytes.length > INT64_BYTES) throw new Error("Cannot decode call: an integer is too large");
  return bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
}
