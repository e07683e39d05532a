// Reads the parts of a certificate (RFC 5280, section 4.1) that Node does not reveal. All functions
// throw for malformed input. The parser of node-forge does not fit: it misreads tags of several
// bytes, and does not keep the encoding of an element.

export interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** With the tag and the length. */
  readonly encoded: Buffer;
}

const VERSION_TAG = 0xa0;
const EXTENSIONS_TAG = 0xa3;
const LONG_TAG = 0x1f;
const NOT_DER = "it is not encoded in DER";

export function subjectOf(certificate: Buffer): Element {
  const [signed] = fieldsOf(certificate);
  const fields = children(signed);
  // The serial number, the algorithm, the issuer and the validity come first.
  const subject = fields[fields[0]?.tag === VERSION_TAG ? 5 : 4];
  if (subject === undefined) throw new Error("it is incomplete");
  return subject;
}

/** The encoded OID, in hexadecimal. */
export function signatureAlgorithmOf(certificate: Buffer): string {
  const [oid] = children(fieldsOf(certificate)[1]);
  return oid?.content.toString("hex") ?? "";
}

/**
 * The value of the extension with an encoded OID in hexadecimal; null if the certificate lacks it.
 */
export function extensionOf(certificate: Buffer, oid: string): Buffer | null {
  const [signed] = fieldsOf(certificate);
  const list = children(signed).find(({ tag }) => tag === EXTENSIONS_TAG);
  const extensions = list === undefined ? [] : fieldsOf(list.content).map(children);
  return extensions.find(([id]) => id?.content.toString("hex") === oid)?.at(-1)?.content ?? null;
}

/** The elements of an encoded SEQUENCE. */
export function fieldsOf(sequence: Buffer): Element[] {
  return children(elementsOf(sequence)[0]);
}

/**
 * Encodes DER as PEM. Always give `X509Certificate` PEM: it searches DER input for an embedded PEM
 * certificate, and would parse that instead.
 */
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
  for (let offset = 0; offset < bytes.length;) {
    const tag = bytes[offset] as number;
    const first = bytes[offset + 1] ?? 0x80;
    const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
    const start = offset + 2 + lengthBytes;
    // Reject multi-byte tags, which OpenSSL accepts. If we misread such a tag as a single byte, the
    // text of a value could pass for additional attributes.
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
