/**
 * A request with an idempotency key is not executed again after it has succeeded, with or without a
 * change. Its response is stored in the batch of the change, is the only one for the key until it
 * expires, is not removed earlier, and is returned to every retry, with the original offset and
 * epoch. A refusal is stored too, unless it is temporary, but another request may replace it.
 */

import { ErrorCode } from "../../../../src/base/error-code.ts";
import { APIS, type Api } from "../../../../src/protocol/apis.ts";
import { decode } from "../../../../src/protocol/codec.ts";
import type { MetadataRecord } from "../../../../src/protocol/metadata-record.ts";
import { codesOf } from "../../clients/response-error-codes.ts";
import {
  type CommittedEntry,
  type IdempotentResponse,
  type Invariant,
  InvariantBroken,
} from "../../world/observation.ts";

/** The batch with the change and its response. */
type Place = Pick<CommittedEntry, "lastOffset" | "epoch" | "timestampMs">;
type Remembered = Extract<MetadataRecord, { type: "rememberedAnswer" }>["data"];

const IDEMPOTENCY_RECORDS: readonly string[] = ["rememberedAnswer", "forgetAnswers"];
/** A request of these APIs that changes nothing has been refused. */
const ALWAYS_CHANGING: readonly number[] = [
  APIS.createTopics,
  APIS.deleteTopics,
  APIS.createPartitions,
].map(({ key }) => key);
const TEMPORARY_ERRORS: readonly number[] = [
  ErrorCode.THROTTLING_QUOTA_EXCEEDED,
  ErrorCode.REQUEST_TIMED_OUT,
];
const API_BY_KEY = new Map(Object.values(APIS).map((api: Api) => [api.key, api]));

export class Idempotency implements Invariant {
  readonly name = "idempotency";
  /** When the stored response of each key expires. */
  readonly #expirationMs = new Map<string, number>();
  /** Every response ever stored, by key and fingerprint of the request. */
  readonly #answers = new Map<string, string>();
  /** The offsets of successes that have no stored response, by key and fingerprint. */
  readonly #unstoredSuccesses = new Map<string, number>();
  /** For each key whose stored response is a refusal: the key and fingerprint of its request. */
  readonly #refused = new Map<string, string>();

  onCommitted(entry: CommittedEntry): void {
    const { baseOffset, timestampMs, records } = entry;
    const isChange = records.some(({ type }) => !IDEMPOTENCY_RECORDS.includes(type));
    for (const { type, data } of records) {
      if (type === "rememberedAnswer" && data.offset > 0n && !isChange) this.#redate(data);
      else if (type === "rememberedAnswer") {
        const isRefusal =
          !isChange && [...codesOf(this.#bodyOf(data))].some((code) => code !== ErrorCode.NONE);
        if (!isChange && !isRefusal && ALWAYS_CHANGING.includes(data.apiKey))
          this.#fail(`the response for key ${data.key} at offset ${baseOffset} has no change`);
        this.#remember(data, entry, isRefusal);
      } else if (type === "forgetAnswers") {
        const throughMs = Number(data.throughTimestamp);
        if (throughMs > timestampMs) {
          this.#fail(`responses that expire up to ${throughMs} are removed at ${timestampMs}`);
        }
        this.#forget(throughMs, data.maxAnswers);
      }
    }
  }

  onIdempotentResponse({
    key,
    fingerprint,
    body,
    replayed,
    isSuccess,
    offset,
    epoch,
  }: IdempotentResponse): void {
    const written = this.#answers.get(nameOf(key, fingerprint));
    if (written === undefined) {
      if (replayed) this.#fail(`key ${key} gets a response that is not in the log`);
      if (isSuccess) this.#unstoredSuccesses.set(nameOf(key, fingerprint), offset);
      else if (![...codesOf(body as object)].some((code) => TEMPORARY_ERRORS.includes(code)))
        this.#fail(`the refusal for key ${key} is not stored`);
      return;
    }
    const received = responseText(body, offset, epoch);
    if (received !== written) this.#fail(`key ${key} gets ${received}, stored is ${written}`);
  }

  #remember(
    data: Remembered,
    { lastOffset, epoch, timestampMs: atMs }: Place,
    isRefusal: boolean,
  ): void {
    const { principal, key, fingerprint, expirationTimestamp } = data;
    const succeededAt = this.#unstoredSuccesses.get(nameOf(key, fingerprint));
    if (succeededAt !== undefined) {
      this.#fail(
        `key ${key} succeeded at offset ${succeededAt} and is executed again at ${lastOffset}`,
      );
    }
    const place = `${principal} ${key}`;
    const standsUntilMs = this.#expirationMs.get(place);
    const refused = this.#refused.get(place);
    const isCorrection = refused !== undefined && refused !== nameOf(key, fingerprint);
    if (!isCorrection && standsUntilMs !== undefined && standsUntilMs > atMs) {
      this.#fail(`a second change with key ${key} at ${atMs} ms, before ${standsUntilMs} ms`);
    }
    if (isRefusal) this.#refused.set(place, nameOf(key, fingerprint));
    else this.#refused.delete(place);
    this.#expirationMs.set(place, Number(expirationTimestamp));
    this.#answers.set(nameOf(key, fingerprint), this.#textOf(data, lastOffset, epoch));
  }

  /**
   * After a clock that was ahead, a leader stores a response again with its origin. Only the
   * expiration may differ.
   */
  #redate(data: Remembered): void {
    const { principal, key, fingerprint, offset, epoch, expirationTimestamp } = data;
    if (this.#answers.get(nameOf(key, fingerprint)) !== this.#textOf(data, Number(offset), epoch))
      this.#fail(`another response is stored again for key ${key}`);
    this.#expirationMs.set(`${principal} ${key}`, Number(expirationTimestamp));
  }

  #textOf(data: Remembered, offset: number, epoch: number): string {
    return responseText(this.#bodyOf(data), offset, epoch);
  }

  #bodyOf({ key, apiKey, apiVersion, answer }: Remembered): object {
    const api = API_BY_KEY.get(apiKey);
    if (api === undefined)
      this.#fail(`the response for key ${key} has the unknown API key ${apiKey}`);
    return decode(api.response, apiVersion, answer);
  }

  #forget(throughMs: number, most: number): void {
    const due = [...this.#expirationMs]
      .filter(([, expirationMs]) => expirationMs <= throughMs)
      .sort(([, a], [, b]) => a - b);
    for (const [place] of due.slice(0, most)) this.#expirationMs.delete(place);
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}

function nameOf(key: string, fingerprint: Uint8Array): string {
  return `${key} ${fingerprint.join(".")}`;
}

function responseText(body: unknown, offset: number, epoch: number): string {
  const text = JSON.stringify(body, (_, value) =>
    typeof value === "bigint" ? String(value) : value,
  );
  return `${text} at ${offset} in epoch ${epoch}`;
}
