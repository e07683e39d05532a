// Reads the text files that users write. A file is either read correctly, or refused with its name
// and the cause.

import { readFileSync } from "node:fs";
import { parseProperties } from "../../src/state/java/java-properties.ts";

/** It drops a byte order mark. */
const UTF8 = new TextDecoder("utf-8", { fatal: true });
/** A UTF-8 byte order mark, read as ISO 8859-1, on a line that is neither blank nor a comment. */
const MARKED_PROPERTY = /^\xEF\xBB\xBF[ \t\f]*[^\s#!]/;

/** The text of a UTF-8 file. Errors call the file `name`. */
export function readTextFile(path: string, name: string = path): string {
  const bytes = readBytes(path, name, "UTF-8");
  try {
    return UTF8.decode(bytes);
  } catch {
    throw encodingError(name, "UTF-8");
  }
}

/** Reads a properties file that Kafka reads too, and therefore in ISO 8859-1. */
export function readKafkaProperties(path: string): Map<string, string> {
  const text = readBytes(path, path, "ISO 8859-1").toString("latin1");
  // Kafka silently ignores that property. If we applied it, we would disagree about one file.
  if (MARKED_PROPERTY.test(text)) {
    throw new Error(
      `Cannot read ${path}: it begins with a byte order mark, which hides its first property from Kafka. Save it without the mark.`,
    );
  }
  return parseProperties(text);
}

function readBytes(path: string, name: string, encoding: string): Buffer {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw new Error(`Cannot read ${name}: ${(error as NodeJS.ErrnoException).code}.`);
  }
  // UTF-16 can be valid in both encodings, with a zero byte beside each letter.
  if (bytes.includes(0)) throw encodingError(name, encoding);
  return bytes;
}

function encodingError(name: string, encoding: string): Error {
  return new Error(`Cannot read ${name}: it is not ${encoding} text. Save it as ${encoding}.`);
}
