/**
 * CreateTopics requests of a forwarding broker: one topic with one partition and three replicas, in
 * the newest version.
 */

import { errorName } from "../../../src/base/error-code.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { encodeRequest } from "../../../src/protocol/request-frame.ts";
import { clientPrefix, type Wire, writeDigits } from "./wire.ts";

const LENGTH_BYTES = 4;
const DIGITS = 8;
/** After the API key and version in the request header. */
const CORRELATION_ID_AT = LENGTH_BYTES + 4;

interface CreateTopicsWireOptions {
  /** The part of the name before the unique digits. */
  readonly prefix: string;
  readonly replicationFactor: number;
}

/**
 * The topics that the clients of a load created, given the number of answered requests of each
 * client.
 */
export function loadedTopics(prefix: string, requests: readonly number[]): string[] {
  return requests.flatMap((sent, client) => {
    const own = clientPrefix(prefix, client);
    return Array.from({ length: sent }, (_, i) => own + String(i).padStart(DIGITS, "0"));
  });
}

export function createTopicsWire({ prefix, replicationFactor }: CreateTopicsWireOptions): Wire {
  const name = prefix + "0".repeat(DIGITS);
  const body = encodeRequest({
    api: "createTopics",
    version: APIS.createTopics.request.maxVersion,
    correlationId: 0,
    clientId: "bench",
    body: {
      topics: [{ name, numPartitions: 1, replicationFactor }],
      timeoutMs: 60_000,
    },
  });
  const frame = Buffer.alloc(LENGTH_BYTES + body.length);
  frame.writeInt32BE(body.length, 0);
  frame.set(body, LENGTH_BYTES);
  const digitsAt = frame.indexOf(name) + prefix.length;
  let count = 0;
  let answered = 0;
  // Correlation id, tags; throttle time, number of topics, length of the name, the name, the topic
  // id.
  const errorAt = LENGTH_BYTES + 5 + 4 + 1 + 1 + name.length + 16;
  return {
    next() {
      frame.writeInt32BE(count, CORRELATION_ID_AT);
      writeDigits(frame, digitsAt, DIGITS, count);
      count += 1;
      return frame;
    },
    answerLength(bytes, start, end) {
      if (end - start < LENGTH_BYTES) return 0;
      const length = LENGTH_BYTES + bytes.readInt32BE(start);
      if (end - start < length) return 0;
      const correlationId = bytes.readInt32BE(start + LENGTH_BYTES);
      const error = bytes.readInt16BE(start + errorAt);
      if (correlationId !== answered || error !== 0) {
        throw new Error(`CreateTopics was answered with ${errorName(error)}, id ${correlationId}`);
      }
      answered += 1;
      return length;
    },
  };
}
