/**
 * Recordings of a real Kafka 4.3.1 quorum: its requests, responses and log, as bytes and as Kafka's
 * JSON. They are never recorded again, so compare with them only in the recorded version of an API.
 */

import { readFileSync } from "node:fs";
import { APIS, type ApiName } from "../../../src/protocol/apis.ts";
import { decode, encode } from "../../../src/protocol/codec.ts";
import { type Json, toJson } from "../../../src/protocol/json-form.ts";
import { readRequest, readRequestBody } from "../../../src/protocol/request-frame.ts";
import type { Schema } from "../../../src/protocol/schema/schema.ts";

export interface RecordedCall {
  readonly api: string;
  readonly key: number;
  readonly version: number;
  /** `undecoded` is the reason if the recorder could not decode the message. */
  readonly request: { readonly undecoded?: string };
  readonly response: object;
  /** The content of an Envelope. */
  readonly inner?: {
    readonly version: number;
    readonly request: unknown;
    /** Absent if the controller refused the Envelope. */
    readonly response?: unknown;
  };
  readonly requestHex: string;
  readonly responseHex: string;
}

export interface RecordedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly leaderEpoch: number;
  readonly control: boolean;
  readonly timestampMs: number;
  readonly crc: number;
  readonly bytes: number;
  readonly hex: string;
  readonly records: readonly {
    /** Only in a control batch. */
    readonly control?: string;
    readonly type?: string;
    readonly apiKey?: number;
    readonly version?: number;
    readonly data: unknown;
  }[];
}

export interface Vector {
  readonly name: string;
  readonly note: string;
  readonly hex: string;
}

export function recordedCalls(): RecordedCall[] {
  return jsonLines("kafka-4.3.1/calls.jsonl");
}

/** The calls of one API, including forwarded ones. Newer request fields have their defaults. */
export function recordedCallsOf<N extends ApiName>(api: N) {
  return recordedCalls().flatMap(({ requestHex, response, inner }) => {
    const outer = readRequest(fromHex(requestHex));
    const frame = inner ? readRequest(readRequestBody("envelope", outer).requestData) : outer;
    if (frame.api !== api) return [];
    const { version, clientId } = frame;
    const request = readRequestBody(api, frame);
    return [{ version, clientId, request, response: inner ? inner.response : response }];
  });
}

/** A response as a client of this version receives it, in Kafka's JSON form. */
export function responseJson(api: ApiName, version: number, response: object): Json {
  const schema: Schema = APIS[api].response;
  return toJson(
    schema,
    version,
    decode(schema, version, encode(schema, version, response as never)),
  );
}

/** The batches of `metadata.log` or of a checkpoint, such as `33.checkpoint`. */
export function recordedBatches(file: string): RecordedBatch[] {
  return jsonLines(`kafka-4.3.1/${file}.jsonl`);
}

/** The bytes of the vector with this name. */
export function vector(name: string): Uint8Array {
  const found = (JSON.parse(text("vectors.json")) as Vector[]).find((v) => v.name === name);
  if (found === undefined) throw new Error(`no vector is called ${name}`);
  return fromHex(found.hex);
}

export function fromHex(hex: string): Uint8Array {
  return Uint8Array.from(Buffer.from(hex, "hex"));
}

export function toHex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

function jsonLines<T>(name: string): T[] {
  return text(name)
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as T);
}

function text(name: string): string {
  return readFileSync(new URL(`../../fixtures/${name}`, import.meta.url), "utf8");
}
