// Reads the subject of a certificate (RFC 5280, section 4.1) as it is encoded, which Node does not reveal. All functions throw for malformed input.

export interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** With the tag and the length. */
  readonly encoded: Buffer;
}

const VERSION_TAG = 0xa0;
const LONG_TAG = 0x1f;
const NOT_DER = "it is not encoded in DER";

export function subjectOf(certificate: Buffer): Element {
  const [signed] = children(elementsOf(certificate)[0]);
  const fields = children(signed);
  // The serial number, the algorithm, the issuer and the validity come first.
  const subject = fields[fields[0]?.tag === VERSION_TAG ? 5 : 4];
  if (subject === undefined) throw new Error("it is incomplete");
  return subject;
}

/** For `X509Certificate`. Given DER, it first searches the bytes for a certificate in PEM, and takes that one instead. */
export function pemOf(certificate: Uint8Array, label = "CERTIFICATE"): string {
  const lines =
    Buffer.from(certificate)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ""].join("\n");
}

export function children(parent: Element | undefined): Element[] {
  if (parent === undefined) throw new Error("it is incomplete");
  return elementsOf(parent.content);
}

function elementsOf(bytes: Buffer): Element[] {
  const elements: Element[] = [];
  for (let offset = 0; offset < bytes.length; ) {
    const tag = bytes[offset] as number;
    const first = bytes[offset + 1] ?? 0x80;
    const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
    const start = offset + 2 + lengthBytes;
    // OpenSSL accepts a tag of several bytes. Reading it as one would turn the text of a value into further attributes.
    if ((tag & LONG_TAG) === LONG_TAG || first === 0x80 || lengthBytes > 4 || start > bytes.length)
      throw new Error(NOT_DER);
    const end = start + (first < 0x80 ? first : bytes.readUIntBE(offset + 2, lengthBytes));
    if (end > bytes.length) throw new Error(NOT_DER);
    elements.push({
      tag,
      content: bytes.subarray(start, end),
      encoded: bytes.subarray(offset, end),
    });
    offset = end;
  }
  return elements;
}
