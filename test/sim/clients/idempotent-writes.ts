/**
 * Changes with idempotency keys. Most have a key of their own and are retried, at any controller,
 * until their outcome is known. The others share a few keys: a request with a used key gets the
 * stored response until that expires.
 */

import { ErrorCode } from "../../../src/base/error-code.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { Idempotency } from "../../../src/controller/call-data/idempotency.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { World } from "../world/world.ts";
import { codesOf } from "./response-error-codes.ts";

type Write = Extract<ApiRequest, { kind: "write" }>;
export type KeyedWrite = Write & { readonly idempotency: Idempotency };
type SendOnce = (request: Write, done: (reply: ApiReply | null) => void) => void;

interface WriteResult {
  /** Null when there was no response. */
  readonly reply: ApiReply | null;
  /** An earlier attempt may have been applied, or may still be. */
  readonly isOpen: boolean;
}

/** Much longer than any clock skew. */
const LONG_RETENTION_MS = 600_000;
const MAX_ATTEMPTS = 12;
const PAUSE_MS = 60;
const REUSED_KEYS = 2;
/** Errors that leave the outcome of an attempt unknown. */
const OPEN_ERRORS: readonly string[] = ["NOT_CONTROLLER", "REQUEST_TIMED_OUT"];

export class IdempotentWrites {
  readonly #world: World;
  readonly #clientId: number;
  readonly #prng: Prng;
  /** Sends the request once, to the last known leader. */
  readonly #ask: SendOnce;

  constructor(
    world: World,
    clientId: number,
    options: { readonly prng: Prng; readonly ask: SendOnce },
  ) {
    this.#world = world;
    this.#clientId = clientId;
    this.#prng = options.prng;
    this.#ask = options.ask;
  }

  /** The idempotency key of a change; null for none. */
  draw(serial: number): Idempotency | null {
    const { idempotencyKeys } = this.#world.plan;
    if (idempotencyKeys === undefined || this.#prng.below(1000) >= idempotencyKeys.perMille)
      return null;
    const unique = this.uniqueKey(serial);
    if (this.#prng.below(4) > 0) return unique;
    const key = `client-${this.#clientId}-key-${this.#prng.below(REUSED_KEYS)}`;
    return { ...unique, key, retentionMs: idempotencyKeys.retentionMs };
  }

  /** A key for this change only, whose response is stored for the whole run. */
  uniqueKey(serial: number): Idempotency {
    const fingerprint = new Uint8Array(32);
    new DataView(fingerprint.buffer).setUint32(0, serial);
    const key = `client-${this.#clientId}-change-${serial}`;
    return { key, fingerprint, retentionMs: LONG_RETENTION_MS };
  }

  send(request: KeyedWrite, done: (result: WriteResult) => void): void {
    const isRepeated = request.idempotency.retentionMs === LONG_RETENTION_MS;
    this.#try(request, { triesLeft: isRepeated ? MAX_ATTEMPTS : 1, isOpen: false, done });
  }

  #try(request: KeyedWrite, { triesLeft, isOpen, done }: Tries): void {
    this.#ask(request, (reply) => {
      this.#observe(request.idempotency, reply);
      const leavesOpen = isOpen || reply === null || isOpenError(reply);
      if (isFinal(reply) || triesLeft === 1 || this.#world.isOver) {
        done({ reply, isOpen: leavesOpen });
        return;
      }
      this.#world.scheduler.after(this.#prng.below(2 * PAUSE_MS), () => {
        this.#try(request, { triesLeft: triesLeft - 1, isOpen: leavesOpen, done });
      });
    });
  }

  #observe({ key, fingerprint }: Idempotency, reply: ApiReply | null): void {
    if (reply?.kind === "key-reused") this.#world.coverage.count("key reused");
    if (reply?.kind !== "written") return;
    const { body, offset, epoch, replayed = false } = reply;
    if (replayed) this.#world.coverage.count("key replayed");
    const isSuccess = [...codesOf(body as object)].every((code) => code === ErrorCode.NONE);
    const response = { key, fingerprint, body, offset, epoch, replayed, isSuccess };
    this.#world.checker.idempotentResponse(response);
  }
}

interface Tries {
  readonly triesLeft: number;
  readonly isOpen: boolean;
  readonly done: (result: WriteResult) => void;
}

function isOpenError(reply: ApiReply): boolean {
  return reply.kind === "refused" && OPEN_ERRORS.includes(reply.error);
}

/** Whether no retry can get another response. */
function isFinal(reply: ApiReply | null): boolean {
  if (reply === null || isOpenError(reply)) return false;
  return reply.kind !== "not-controller" && reply.kind !== "not-formatted";
}
