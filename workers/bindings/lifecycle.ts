// The requests that create and delete a controller on Cloudflare.

import type { Uuid } from "../../src/base/uuid.ts";
import type { FormatDocument } from "../../src/controller/call-data/format-document.ts";
import type { VoterView } from "./voter-view.ts";

export type LifecycleRequest =
  /** Formats a controller, unless it is joining already. */
  | {
      readonly kind: "create";
      readonly document: FormatDocument;
      readonly region?: string | undefined;
    }
  /**
   * Deletes the storage of a controller that is no voter. It then answers every call with `view`.
   */
  | {
      readonly kind: "delete";
      /** The directory that the sender has removed or rejected, if it knows that. */
      readonly directoryId?: Uuid | undefined;
      readonly view: VoterView | undefined;
    };

export type LifecycleReply =
  | {
      readonly kind: "joining";
      readonly directoryId: Uuid;
      readonly host: string;
      readonly port: number;
    }
  /** To "create": the controller has the storage of a former voter, which must be deleted first. */
  | { readonly kind: "occupied" }
  | { readonly kind: "deleted"; readonly hadStorage: boolean }
  /** To "delete": another request may be adding this controller. */
  | { readonly kind: "held" }
  | { readonly kind: "refused"; readonly message: string };

/**
 * Begins the reason of an abort that is no failure. Only an abort ends all sockets, timers and
 * calls of an object, and the runtime reports each abort as an uncaught error.
 */
export const EXPECTED_RESTART = "Expected restart";

/**
 * Longer than a gateway tries to add the directory that it has got from "create". It must not be
 * deleted meanwhile.
 */
export const HOLD_MS = 10_000;
