// Formats a certificate's subject as Java's `X500Principal.getName()` does (RFC 2253), because ACLs
// must match this text exactly. Node's own format has a different order and different escapes, and
// lacks the hexadecimal form that Java uses for attributes such as emailAddress.

import { children, type Element, subjectOf } from "./der.ts";

/**
 * RFC 2253, section 2.3. Other attributes are printed as their OID with the value in hexadecimal.
 */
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

/**
 * By the tags of UTF8String, PrintableString, T61String, IA5String, GeneralString and BMPString.
 */
const ENCODINGS: Readonly<Record<number, "utf8" | "latin1" | "utf16be">> = {
  12: "utf8",
  19: "latin1",
  20: "latin1",
  22: "latin1",
  27: "latin1",
  30: "utf16be",
};
/** About ten times the size of a long subject. */
const MAX_NAME_BYTES = 4096;
/**
 * Printing a number takes quadratic time, so limit its size. An OID made from a UUID has 20 bytes.
 */
const MAX_OID_BYTES = 64;

/** Throws for a certificate that is not in DER, and for a subject that is too long. */
export function subjectName(certificate: Buffer): string {
  const element = subjectOf(certificate);
  if (element.content.length > MAX_NAME_BYTES)
    throw new Error(`it has a name of more than ${MAX_NAME_BYTES} bytes`);
  return children(element)
    .map((name) => children(name).map(attributeText).join("+"))
    .reverse()
    .join(",");
}

function attributeText(attribute: Element): string {
  const [type, value] = children(attribute);
  if (type === undefined || value === undefined || type.content.length > MAX_OID_BYTES)
    throw new Error("it has a malformed name");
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
