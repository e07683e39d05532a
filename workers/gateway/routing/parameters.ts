/** Parameters that several routes share, and their conversion for reads. */

import * as v from "valibot";
import { decodeBase64Url } from "../../../src/base/base64.ts";
import type { Consistency, Page } from "../../../src/controller/call-data/api.ts";
import { AclOperation } from "../../../src/protocol/acl-vocabulary.ts";
import { badRequest, type HttpError, kafkaError } from "../http/kafka-error.ts";
import { booleanText, integerText, text } from "./input.ts";

const INT32_MAX = 2 ** 31 - 1;
const MAX_TOPIC_NAME_LENGTH = 249;
const MAX_TOKEN_LENGTH = 32_767;

export const brokerId = integerText(0, INT32_MAX, "The id of a broker.");
export const partitionId = integerText(0, INT32_MAX, "The index of a partition in its topic.");
export const offsetParameter = (description: string) =>
  integerText(0, Number.MAX_SAFE_INTEGER, description);

/** Stands for the topic "-" in a path, where "-" can mean all topics. No topic has this name. */
export const DASH_TOPIC = "~";

/** Invalid topic names get 404 rather than 400, so the name is not validated here. */
export const topicName = v.pipe(
  v.string(),
  v.metadata({
    description: `The name of a topic. Write ${DASH_TOPIC} for the topic named -, because - can mean all topics.`,
    maxLength: MAX_TOPIC_NAME_LENGTH,
  }),
  v.transform((given) => (given === DASH_TOPIC ? "-" : given)),
);

export function isTopicName(name: string): boolean {
  return /^[\w.-]{1,249}$/.test(name);
}

/** Refuses a filter that can never match, whose empty result would look like an answer. */
export function notTopicName(parameter: string, given: string): HttpError {
  return badRequest(
    `Query parameter "${parameter}" must be the name of one topic, not ${JSON.stringify(given)}. Allowed: letters, digits, ".", "_" and "-".`,
  );
}

/** Returns the topic name of a path; throws 404 for a name that is too long to exist. */
export function requireTopicName(name: string): string {
  if (name.length > MAX_TOPIC_NAME_LENGTH) throw kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
  return name;
}

/** The principal of a token. The wildcard User:* is not a principal that can authenticate. */
export const principal = v.pipe(
  text(255),
  v.regex(
    /^(?!User:\*$)[A-Za-z][A-Za-z0-9]*:.+$/,
    "must be a principal, such as User:alice, and not User:*",
  ),
);

/** The query parameter for authorized operations (KIP-430). */
export const operationsQuery = {
  include_authorized_operations: v.optional(
    booleanText("Include authorized_operations, the operations that are allowed for the caller."),
    "false",
  ),
};

/** Converts the bits of authorized operations to names; empty unless the query asks for them. */
export function operationsJson(
  bits: number,
  { include_authorized_operations: isWanted }: { readonly include_authorized_operations: boolean },
) {
  if (!isWanted) return {};
  const names = Object.entries(AclOperation).filter(([, number]) => (bits & (1 << number)) !== 0);
  return { authorized_operations: names.map(([name]) => name) };
}

/** The query parameters of reads that can be served at another offset than the latest. */
export const consistencyQuery = {
  min_offset: v.optional(
    offsetParameter(
      "Pass a write's Quorate-Offset to make sure that you see the write. Any controller " +
        "that has reached this offset can answer. Cannot be combined with at_offset.",
    ),
  ),
  at_offset: v.optional(
    offsetParameter(
      "Read past metadata as of this offset, which must be the last offset of a batch. " +
        "Cannot be combined with min_offset.",
    ),
  ),
};

/** The consistency that the query parameters select. */
export function consistencyOf(query: {
  readonly min_offset?: number | undefined;
  readonly at_offset?: number | undefined;
}): Consistency {
  const { min_offset: min, at_offset: at } = query;
  if (min !== undefined && at !== undefined) {
    throw badRequest("min_offset and at_offset are mutually exclusive.");
  }
  if (min !== undefined) return { kind: "min-offset", offset: min, anywhere: false };
  if (at !== undefined) return { kind: "at-offset", offset: at, anywhere: false };
  return { kind: "committed" };
}

/**
 * The query parameters of paginated lists. `maxItems` is the maximum of page_size, and the size of
 * the pages of a complete list.
 */
export function pageQuery(maxItems: number) {
  return {
    page_size: v.optional(
      integerText(
        1,
        maxItems,
        "The maximum number of items. A page with fewer items is not necessarily the last. Without page_size and page_token, the response is the complete list.",
      ),
      String(maxItems),
    ),
    page_token: v.optional(
      v.pipe(
        text(MAX_TOKEN_LENGTH),
        v.description(
          "The position of the page: the page_token in metadata.next of the previous page.",
        ),
      ),
    ),
  };
}

/** The page that the query selects. The controller defines the positions. */
export function pageOf(query: {
  readonly page_size: number;
  readonly page_token?: string | undefined;
}): Page {
  const { page_size: limit, page_token: token } = query;
  return { after: token === undefined ? null : decodePageToken(token), limit };
}

function decodePageToken(token: string): string {
  try {
    return decodeBase64Url(token);
  } catch {
    throw badRequest("Invalid page_token.");
  }
}
