/**
 * The framework for changes that Kafka has no request for, such as rotating an access token.
 * `changeCall` turns a short declaration into a gateway call. At run time, the call submits a
 * `ChangeRequest` to `RequestDispatcher`, which checks the permission and the idempotency key, runs
 * `decide`, and replies after the commit.
 *
 * `api-changes.ts` handles the changes that Kafka does have, and shares the responder at the end of
 * this file.
 */

import * as v from "valibot";
import { present } from "../../../../base/assert.ts";
import { ErrorCode, errorName } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import { isSteps, type Steps } from "../../../../base/steps.ts";
import type { InputOf } from "../../../../limits/call-input.ts";
import { requestMemoryBytes } from "../../../../limits/memory-budget.ts";
import type { ResponseOf } from "../../../../protocol/apis.ts";
import { withCause } from "../../../../protocol/batch-cause.ts";
import type { RoleStatus } from "../../../../raft/replica-views.ts";
import type { Decision } from "../../../../state/model/decision.ts";
import type { ActiveController } from "../../../active/active-controller.ts";
import type { ResponseRecords } from "../../../active/commit-pipeline.ts";
import type { Leadership } from "../../../active/leadership.ts";
import type { ApiFailure, WrittenReply } from "../../../call-data/api.ts";
import type { ApiRefusal } from "../../../call-data/api-refusal.ts";
import { IDEMPOTENCY, type Idempotency } from "../../../call-data/idempotency.ts";
import { lastCommitted, type OffsetAndEpoch } from "../../../call-data/offset-and-epoch.ts";
import type { RequestIdentity } from "../../../call-data/request-identity.ts";
import type { LeaderHint } from "../../../quorum/not-controller.ts";
import { notControllerReply, refusedWhenAborted } from "../../../quorum/not-controller.ts";
import { type HttpResponder, type Responder, replyToGateway } from "../../../quorum/responder.ts";
import type { Caller } from "../../authorization/caller.ts";
import type { Batch } from "../../dispatch/batch-outcome.ts";
import { type CallEntry, CHANGE_SENDER, type Send } from "../../dispatch/call-entry.ts";
import type { HttpSender, Request, Turn } from "../../dispatch/request.ts";
import type { RequestDispatcher } from "../../dispatch/request-dispatcher.ts";
import { causeOf, type HandlerParts } from "../../kafka/handlers/handler.ts";
import type { RequiredAction } from "../../reads/queries/read-entry.ts";
import { permissionDenial } from "../../reads/queries/read-permissions.ts";
import { replayStoredResponse } from "./idempotent-changes.ts";
import { fromEnvelope, toEnvelope } from "./stored-reply.ts";

/** How long a change waits for its commit. Shorter than the gateway's timeout for one attempt. */
export const CHANGE_TIMEOUT_MS = 3000;

export type ChangeParts = HandlerParts & { readonly dispatcher: RequestDispatcher };

interface ChangeTurn extends Turn {
  readonly parts: HandlerParts;
  readonly active: ActiveController;
  /** Names the caller and the request, and is added to the records of the decision. */
  readonly cause: ReturnType<typeof causeOf>;
}

/**
 * The response is the reply without its kind, offset and epoch. It is stored in the log as JSON, so
 * it must contain no secret, bytes or bigint.
 */
interface ChangeDecision<Body> extends Decision<Body | Refusal> {
  /**
   * When the wait for the commit ends. By default `CHANGE_TIMEOUT_MS` after the start of the turn.
   */
  readonly deadlineMs?: number;
  onAppended?(): void;
}

const COMMON_INPUT = { sender: CHANGE_SENDER, idempotency: v.optional(IDEMPOTENCY) };

type ChangeFields<Fields> = Fields & typeof COMMON_INPUT;
type ChangeReply<Kind, Body> = { readonly kind: Kind } & Readonly<Body> & OffsetAndEpoch;

interface Change<Fields extends v.ObjectEntries, Kind, Body> {
  /** The fields of the request besides `kind`, `sender` and `idempotency`. */
  readonly input: Fields;
  /** The `kind` of the reply. */
  readonly reply: Kind;
  /** The name in logs, for example "EnableMaintenance". */
  name(input: InputOf<Fields>): string;
  /** What the audit log names as changed, for example "Broker:1". */
  resources(input: InputOf<Fields>): readonly string[];
  /** Only for a change whose entries succeed or fail on their own. */
  readonly batch?: Batch<NoInfer<Body>>;
  readonly permission: RequiredAction<InputOf<Fields>>;
  /** A further check of a caller that has the permission. */
  denial?(
    input: InputOf<Fields>,
    parts: HandlerParts,
    sender: RequestIdentity | null,
    caller: Caller,
  ): ApiRefusal | null;
  /** True if the principal's write rate limit must not delay the change. */
  isEssential?(input: InputOf<Fields>): boolean;
  /** Whether the request only validates a change. Its response is then not stored. */
  isValidation?(input: InputOf<Fields>): boolean;
  /** Decides the change. Returns null if it responds by itself, through `turn.responder`. */
  decide(
    input: InputOf<Fields>,
    turn: ChangeTurn,
  ): ChangeDecision<Body> | null | Steps<ChangeDecision<Body>>;
  /** False if the call appends no metadata record. It then gets no idempotency key. */
  readonly isChange?: false;
  readonly underApache?: CallEntry<Fields, never, ChangeReply<Kind, Body>>["underApache"];
}

/** Declares a change that Kafka's protocol does not have. */
export function changeCall<
  Fields extends v.ObjectEntries,
  const Kind extends string,
  Body extends object,
>(
  change: Change<Fields, Kind, Body>,
): CallEntry<ChangeFields<Fields>, ChangeParts, ChangeReply<Kind, Body>> {
  const { input, isChange = true, underApache } = change as Change<v.ObjectEntries, Kind, Body>;
  const entry: CallEntry<ChangeFields<unknown>, ChangeParts, object> = {
    input: { ...COMMON_INPUT, ...input },
    servedBy: "leader",
    isChange,
    provesToken: true,
    ...(underApache && { underApache }),
    execute: (parts, request, reply) =>
      parts.dispatcher.submit(new ChangeRequest(parts, change as AnyChange, request, reply)),
  };
  return entry as never;
}

type AnyChange = Change<v.ObjectEntries, string, object>;

class ChangeRequest implements Request {
  readonly name: string;
  readonly scheduling = { lane: "client" } as const;
  readonly sender: HttpSender;
  readonly responder: Responder;
  readonly isAudited = true;
  readonly batch: Batch | undefined;
  readonly isEssential: boolean;
  readonly idempotencyKey: string | undefined;
  readonly #idempotency: Idempotency | undefined;
  readonly #parts: HandlerParts;
  readonly #change: AnyChange;
  readonly #input: InputOf<v.ObjectEntries>;

  constructor(
    parts: ChangeParts,
    change: AnyChange,
    { sender, idempotency, ...input }: InputOf<ChangeFields<unknown>>,
    reply: Send<object>,
  ) {
    this.name = change.name(input);
    this.batch = change.batch;
    this.sender = { kind: "http", identity: sender };
    const replyOf = (response: object, { offset, epoch }: OffsetAndEpoch) =>
      response instanceof Refusal
        ? { kind: "refused", error: errorName(response.errorCode), message: response.message ?? "" }
        : { kind: change.reply, ...response, offset, epoch };
    const replayOf = (stored: WrittenReply) => ({
      ...replyOf(fromEnvelope(stored.body as ResponseOf<"envelope">), stored),
      replayed: true,
    });
    const send: Send<{ readonly kind: string }> = (message) => {
      reply(message.kind === "written" ? replayOf(message as WrittenReply) : message);
      parts.dispatcher.onResponded(this);
    };
    this.responder = gatewayResponder(parts.replica, send, replyOf);
    this.idempotencyKey = idempotency?.key;
    this.#idempotency = idempotency;
    this.isEssential = change.isEssential?.(input) ?? false;
    this.#parts = parts;
    this.#change = change;
    this.#input = input;
  }

  memoryBytes(): number {
    return requestMemoryBytes(this.#input);
  }

  resources(): readonly string[] {
    return this.#change.resources(this.#input);
  }

  authorize({ caller, responder }: Turn): boolean {
    const denial =
      permissionDenial(this.#change.permission(this.#input, caller), caller) ??
      this.#change.denial?.(this.#input, this.#parts, this.sender.identity, caller);
    if (denial) replyToGateway(responder, denial.reply);
    return !denial;
  }

  decide(turn: Turn): Steps<void> {
    return refusedWhenAborted(this.#changing(turn), turn.responder);
  }

  *#changing(turn: Turn): Steps<void> {
    const parts = this.#parts;
    const active = activeOf(parts);
    const responseRecords = this.#checkKey(active, turn);
    if (responseRecords === "replied") return;
    const cause = causeOf(turn.caller, this.name, true);
    const deciding = this.#change.decide(this.#input, { ...turn, parts, active, cause });
    if (deciding === null) return;
    const decision = isSteps(deciding) ? yield* deciding : deciding;
    const { deadlineMs = turn.nowMs + CHANGE_TIMEOUT_MS } = decision;
    const options = { deadlineMs, linearizable: true, responseRecords };
    yield* active.pipeline.writing(withCause(decision, cause), turn.responder, options);
    decision.onAppended?.();
  }

  #checkKey(active: ActiveController, turn: Turn): ResponseRecords | "replied" | undefined {
    const idempotency = this.#idempotency;
    if (idempotency === undefined) return undefined;
    const body = { validateOnly: this.#change.isValidation?.(this.#input) };
    const write = { api: "envelope", version: 0, body, idempotency, ...turn } as const;
    const recordsOf = replayStoredResponse(active, write);
    if (recordsOf === "replied" || recordsOf === undefined) return recordsOf;
    return (decision) => recordsOf({ ...decision, response: toEnvelope(decision.response) });
  }
}

/** Converts a decision's response into the body of the reply. A refusal is left as it is. */
export function withReply<Response, Body>(
  decision: Decision<Response | Refusal>,
  bodyOf: (response: Response) => Body,
): Decision<Body | Refusal> {
  const { response } = decision;
  return { ...decision, response: response instanceof Refusal ? response : bodyOf(response) };
}

/** Returns the active controller. It exists whenever an HTTP change has just been authenticated. */
export function activeOf({ leadership }: { readonly leadership: Leadership }): ActiveController {
  return present(leadership.active, "Only the active controller authenticates a change");
}

/**
 * Creates the responder for an HTTP change. `replyOf` turns the decision's response into the reply.
 */
export function gatewayResponder<Reply>(
  replica: RoleStatus & LeaderHint,
  reply: Send<Reply>,
  replyOf: (response: object, at: OffsetAndEpoch) => Reply | ApiFailure,
): HttpResponder {
  return {
    transport: "http",
    // The cast is safe: a `WrittenReply` is a replayed response, which both our callers handle.
    reply: reply as HttpResponder["reply"],
    respond(response, asOf) {
      const { offset, epoch } = asOf ?? lastCommitted(replica);
      reply(replyOf(response, { offset, epoch }));
    },
    refuse(error, message, nothingWritten = false) {
      // The gateway takes `not-controller` as proof that nothing was written, so we must not send
      // it for a write that may still be committed.
      if (nothingWritten && error === ErrorCode.NOT_CONTROLLER) reply(notControllerReply(replica));
      else reply({ kind: "refused", error: errorName(error), message });
    },
  };
}
