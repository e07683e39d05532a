/**
 * Parses the headers of conditional requests (RFC 9110, section 13.1). Unlike that RFC, `If-Match`
 * accepts weak ETags: Cloudflare and nginx add `W/` when they compress a response, and an ETag
 * names a version of the resource, not its bytes.
 */

import { badRequest } from "../http/kafka-error.ts";

export const IF_MATCH = "If-Match";
export const IF_NONE_MATCH = "If-None-Match";

const MAX_ETAGS = 20;
const ETAGS = /^\s*(?:\*|(?:W\/)?"[\x21\x23-\x7e]*"(?:\s*,\s*(?:W\/)?"[\x21\x23-\x7e]*")*)\s*$/;

/** Returns the ETags of `If-Match`, or "*". */
export function requiredEtags(header: string): readonly string[] {
  const given = parsed(IF_MATCH, header);
  if (given === "*") return [given];
  if (given.length > MAX_ETAGS)
    throw badRequest(`${IF_MATCH} must have at most ${MAX_ETAGS} ETags.`);
  // The quoted ETag "*" must not be taken for the wildcard *; the empty text matches nothing.
  return given.map((text) => (text === "*" ? "" : text));
}

/** Whether `If-None-Match` contains an ETag. */
export function namesEtag(header: string, etag: string): boolean {
  const given = parsed(IF_NONE_MATCH, header);
  return given === "*" || given.includes(etag);
}

/** Parses "*" or a list of ETags; throws 400 for anything else. */
function parsed(name: string, header: string): readonly string[] | "*" {
  if (!ETAGS.test(header)) {
    throw badRequest(`Invalid ${name}. Allowed: * or quoted ETags, such as "abc", "def".`);
  }
  if (header.trim() === "*") return "*";
  return Array.from(header.matchAll(/"([^"]*)"/g), ([, text = ""]) => text);
}
