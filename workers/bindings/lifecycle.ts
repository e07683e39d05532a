// The requests that create and delete a controller on Cloudflare.

import type { Uuid } from "../../src/base/uuid.ts";
import type { FormatDocument } from "../../src/controller/call-data/format-document.ts";
import type { VoterView } from "./voter-view.ts";

export type LifecycleRequest =
  /** Formats a controller, unless it is joining already. */
  | {
      readonly kind: "create";
      readonly document: FormatDocument;
      /** The region that the user wants. An object that exists in another region refuses. */
      readonly region?: string | undefined;
      /** The location hint of the call, which has an effect only if it creates the object. */
      readonly hint?: string | undefined;
    }
  /**
   * Deletes the storage of a controller that is not a voter. From then on, the object answers every
   * call with `view`, which points the caller to the voters.
   */
  | {
      readonly kind: "delete";
      /**
       * The directory ID that the sender wants to delete, if known. It overrides a hold on that ID.
       */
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
 * The prefix for the reason of an intentional abort. Aborting is the only way to end all of an
 * object's sockets, timers and calls, but the runtime logs every abort as an uncaught error. The
 * prefix tells readers of the log that nothing has failed.
 */
export const EXPECTED_RESTART = "Expected restart";

/**
 * How long a controller is protected from deletion by other requests after "create". This is longer
 * than a gateway spends trying to add it to the voters.
 */
export const HOLD_MS = 10_000;
