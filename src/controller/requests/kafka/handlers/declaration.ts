/** Everything that the controller must know to serve a Kafka API, in one entry per API. */

import type { ApiName, RequestOf, ResponseInit, ResponseOf } from "../../../../protocol/apis.ts";
import type { Batch } from "../../dispatch/batch-outcome.ts";
import type { ApiRules, Handler } from "./handler.ts";

export interface ErrorFields {
  readonly errorCode: number;
  /** Null for internal errors, whose message is not disclosed. */
  readonly errorMessage: string | null;
}

export interface Declaration<N extends ApiName> extends ApiRules {
  /**
   * What a request asks to change, in the audit log's words, such as "Topic:orders". Null if it is
   * not audited. `tokenId` is the ID of the delegation token whose HMAC the request presents.
   */
  readonly resources?: ((request: RequestOf<N>, tokenId: string) => readonly string[]) | null;
  /** Only for an audited request whose entries succeed or fail on their own. */
  readonly batch?: Batch<ResponseInit<N>>;
  /** The response if the whole request fails. By default, a top-level code and message. */
  errorBody?(request: RequestOf<N>, error: ErrorFields, version: number): ResponseInit<N>;
  /** Set if Kafka sends the generic text of an error code, and not a message of its own. */
  readonly hasGenericErrorText?: true;
  /** Whether an enum is UNKNOWN (0), which Kafka refuses like malformed bytes. */
  hasUnknownEnumValue?(request: RequestOf<N>): boolean;
  readonly handle: Handler<N>;
}

/** A change must state its `resources`, and a response without `errorCode` its `errorBody`. */
export type Declarations = {
  readonly [N in ApiName]?: Declaration<N> &
    ({ readonly lane: "at-once" | "read" } | { readonly resources: unknown }) &
    ("errorCode" extends keyof ResponseOf<N> ? unknown : { readonly errorBody: unknown });
};
