// The subject of a certificate as Java's `X500Principal.getName()` prints it: RFC 2253. ACLs match this text exactly. Node's
// own text has another order and other escapes, and lacks the encoding that Java prints for an attribute such as emailAddress.

/** RFC 2253, section 2.3. Other attributes are printed as their OID with the value in hexadecimal. */
const KEYWORDS: Readonly<Record<string, string>> = {
  "2.5.4.3": "CN",
  "2.5.4.6": "C",
  "2.5.4.7": "L",
  "2.5.4.8": "ST",
  "2.5.4.9": "STREET",
  "2.5.4.10": "O",
  "2.5.4.11": "OU",
  "0.9.2342.19200300.100.1.1": "UID",
  "0.9.2342.19200300.100.1.25": "DC",
};

/** By the tags of UTF8String, PrintableString, T61String, IA5String, GeneralString and BMPString. */
const ENCODINGS: Readonly<Record<number, "utf8" | "latin1" | "utf16be">> = {
  12: "utf8",
  19: "latin1",
  20: "latin1",
  22: "latin1",
  27: "latin1",
  30: "utf16be",
};
const VERSION_TAG = 0xa0;
const PEER_TAG = 0xa3;
const LONG_TAG = 0x1f;
/** After the serial number, the signature algorithm, the issuer and the validity. */
const SUBJECT_INDEX = 4;
/** Ten times a long subject. Any client can send one of 100 KB, whose numbers would take seconds to print. */
const MAX_SUBJECT_BYTES = 4096;

interface Element {
  readonly tag: number;
  readonly content: Buffer;
  readonly encoded: Buffer;
}

/** The peer's certificate in a session as OpenSSL encodes it (`i2d_SSL_SESSION`); undefined if the peer has sent none. */
export function peerCertificate(session: Buffer | undefined): Buffer | undefined {
  if (session === undefined) throw new Error("its connection has no session");
  return children(elementsOf(session)[0]).find(({ tag }) => tag === PEER_TAG)?.content;
}

/** `certificate` is DER that OpenSSL has parsed. Throws for other encodings, and for a subject that is too long. */
export function subjectName(certificate: Buffer): string {
  const [signed] = children(elementsOf(certificate)[0]);
  const fields = children(signed).filter(({ tag }) => tag !== VERSION_TAG);
  const subject = fields[SUBJECT_INDEX];
  if ((subject?.content.length ?? 0) > MAX_SUBJECT_BYTES)
    throw new Error(`its subject has more than ${MAX_SUBJECT_BYTES} bytes`);
  return children(subject)
    .map((name) => children(name).map(attributeText).join("+"))
    .reverse()
    .join(",");
}

function attributeText(attribute: Element): string {
  const [type, value] = children(attribute);
  if (type === undefined || value === undefined) throw new Error("its subject is malformed");
  const oid = oidText(type.content);
  const keyword = KEYWORDS[oid];
  const encoding = ENCODINGS[value.tag];
  if (keyword === undefined || encoding === undefined)
    return `${keyword ?? oid}=#${value.encoded.toString("hex")}`;
  const text: string =
    encoding === "utf16be"
      ? Buffer.from(value.content).swap16().toString("utf16le")
      : value.content.toString(encoding);
  const escaped = text
    .replace(/[,=+<>#;"\\]/g, "\\$&")
    .replaceAll("\0", "\\00")
    // Without the lookbehind, each blank in the middle would begin a search for the end.
    .replace(/^[ \r]+|(?<![ \r])[ \r]+$/g, (blanks) => blanks.replace(/[ \r]/g, "\\$&"));
  return `${keyword}=${escaped}`;
}

function oidText(bytes: Buffer): string {
  const numbers: bigint[] = [];
  let number = 0n;
  for (const byte of bytes) {
    number = (number << 7n) | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(number);
    number = 0n;
  }
  const [first = 0n, ...rest] = numbers;
  const root = first < 80n ? first / 40n : 2n;
  return [root, first - 40n * root, ...rest].join(".");
}

function children(parent: Element | undefined): Element[] {
  if (parent === undefined) throw new Error("it has no subject");
  return elementsOf(parent.content);
}

function elementsOf(bytes: Buffer): Element[] {
  const elements: Element[] = [];
  for (let offset = 0; offset < bytes.length; ) {
    const tag = bytes.readUInt8(offset);
    const first = bytes.readUInt8(offset + 1);
    // OpenSSL accepts a tag of several bytes. Reading it as one would turn the text of a value into further attributes.
    if (first === 0x80 || (tag & LONG_TAG) === LONG_TAG)
      throw new Error("it is not encoded in DER");
    const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
    const start = offset + 2 + lengthBytes;
    const end = start + (first < 0x80 ? first : bytes.readUIntBE(offset + 2, lengthBytes));
    elements.push({
      tag,
      content: bytes.subarray(start, end),
      encoded: bytes.subarray(offset, end),
    });
    offset = end;
  }
  return elements;
}
