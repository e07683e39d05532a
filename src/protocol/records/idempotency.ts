/** The records about idempotency keys. */

import { bytes, int16, int32, int64, schema, string } from "../schema/schema.ts";

/**
 * Removes expired responses of idempotent changes. An extension record (see `extension-record.ts`).
 */
export const forgetAnswersRecord = schema("ForgetAnswersRecord", "0", "0+", {
  /** Removes the responses that expire at or before this time, in order of their expiry. */
  throughTimestamp: int64("0+"),
  maxAnswers: int32("0+"),
});

/**
 * The stored response to a change with an idempotency key. An extension record (see
 * `extension-record.ts`).
 */
export const rememberedAnswerRecord = schema("RememberedAnswerRecord", "0-1", "0+", {
  /** The principal that sent the change. Idempotency keys are separate for each principal. */
  principal: string("0+"),
  key: string("0+"),
  /** Hash of the request. The same key with a different request is an error of the client. */
  fingerprint: bytes("0+"),
  /** The API key and version of the response in `answer`. */
  apiKey: int16("0+"),
  apiVersion: int16("0+"),
  answer: bytes("0+"),
  expirationTimestamp: int64("0+"),
  /**
   * The last offset and the epoch of the original change. They are needed when the response is
   * written again, for example to a snapshot.
   */
  offset: int64("1+"),
  epoch: int32("1+"),
});
