// Reads the parts of certificates (RFC 5280, section 4.1) in linear time, without OpenSSL. All functions throw for malformed input.

export interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** With the tag and the length. */
  readonly encoded: Buffer;
}

export interface CertificateParts {
  /** The bytes that the signature covers. */
  readonly signed: Buffer;
  readonly signature: Buffer;
  readonly signatureAlgorithm: Element;
  readonly issuer: Element;
  readonly subject: Element;
  readonly publicKey: Element;
  /** Empty in version 1. */
  readonly extensions: readonly Element[];
}

const VERSION_TAG = 0xa0;
const EXTENSIONS_TAG = 0xa3;
const LONG_TAG = 0x1f;
const NOT_DER = "it is not encoded in DER";

export function certificateParts(certificate: Buffer): CertificateParts {
  const [signed, , signature] = children(elementsOf(certificate)[0]);
  const fields = children(signed);
  const [, signatureAlgorithm, issuer, , subject, publicKey] =
    fields[0]?.tag === VERSION_TAG ? fields.slice(1) : fields;
  if (!signed || !signature || !signatureAlgorithm || !issuer || !subject || !publicKey)
    throw new Error("it is incomplete");
  const extensions = fields.find(({ tag }) => tag === EXTENSIONS_TAG);
  return {
    signed: signed.encoded,
    // A bit string begins with the number of its unused bits.
    signature: signature.content.subarray(1),
    signatureAlgorithm,
    issuer,
    subject,
    publicKey,
    extensions: extensions === undefined ? [] : children(children(extensions)[0]),
  };
}

/** For `X509Certificate`. Given DER, it first searches the bytes for a certificate in PEM, and takes that one instead. */
export function pemOf(certificate: Uint8Array): string {
  const lines =
    Buffer.from(certificate)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return ["-----BEGIN CERTIFICATE-----", ...lines, "-----END CERTIFICATE-----", ""].join("\n");
}

export function children(parent: Element | undefined): Element[] {
  if (parent === undefined) throw new Error("it is incomplete");
  return elementsOf(parent.content);
}

export function elementsOf(bytes: Buffer): Element[] {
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
