/**
 * Receives an Envelope (KIP-590) that is too large to keep, and keeps only its two ends. That is
 * enough to answer it, and to say whose request it was: the headers come before the client's
 * request, and the client's principal and address come after it.
 */

import { ByteReader } from "../base/byte-reader.ts";
import { MalformedError } from "../base/malformed-error.ts";
import { APIS, type RequestOf } from "./apis.ts";
import { decodeFrom } from "./codec.ts";
import { readRequest } from "./request-frame.ts";

/** Together, these are what any connection may buffer without being counted. */
const HEAD_BYTES = 1024;
const TAIL_BYTES = 7168;

/** A client could hide behind a client ID that is longer than the head, so we read it as null. */
const BYTES_BEFORE_CLIENT_ID = 8;
const WITHOUT_CLIENT_ID = [0xff, 0xff, 0];

const { requestData: _, ...FIELDS_AFTER_DATA } = APIS.envelope.request.fields;
const AFTER_DATA = { ...APIS.envelope.request, fields: FIELDS_AFTER_DATA };

export class OversizedEnvelope {
  /** The start of the frame, with the Envelope's header. */
  readonly head = new Uint8Array(HEAD_BYTES);
  readonly #tail = new Uint8Array(TAIL_BYTES);
  readonly #sizeBytes: number;
  #receivedBytes = 0;

  /** `sizeBytes` is the length of the frame without its prefix, and must exceed both ends. */
  constructor(sizeBytes: number) {
    this.#sizeBytes = sizeBytes;
  }

  /**
   * Adds a chunk, and returns whether the frame is complete. Throws MalformedError for bytes beyond
   * its end, since a broker waits for the response before it forwards the next request.
   */
  push(bytes: Uint8Array): boolean {
    const start = this.#receivedBytes;
    this.#receivedBytes += bytes.length;
    if (this.#receivedBytes > this.#sizeBytes)
      throw new MalformedError("bytes follow an Envelope that is too large");
    if (start < HEAD_BYTES) this.head.set(bytes.subarray(0, HEAD_BYTES - start), start);
    const beforeTail = this.#sizeBytes - TAIL_BYTES - start;
    this.#tail.set(bytes.subarray(Math.max(beforeTail, 0)), Math.max(-beforeTail, 0));
    return this.#receivedBytes === this.#sizeBytes;
  }

  /**
   * Decodes the complete Envelope, with only a header as its `requestData`. Throws MalformedError,
   * also if the principal is too large for the end that we have kept.
   */
  read(): RequestOf<"envelope"> {
    const { body, version } = readRequest(this.head);
    const dataBytes = body.uvarint() - 1;
    const tail = new ByteReader(this.#tail);
    tail.skip(body.position + dataBytes - (this.#sizeBytes - TAIL_BYTES));
    const requestData = Uint8Array.of(...body.take(BYTES_BEFORE_CLIENT_ID), ...WITHOUT_CLIENT_ID);
    return { ...decodeFrom(tail, AFTER_DATA, version), requestData };
  }
}
