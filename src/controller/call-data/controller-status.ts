/** The reply to `status`, which every controller gives at once. */

import type { ControllerEndpoint } from "./controller-facts.ts";
import type { Fault } from "./faults.ts";
import type { FormatDocument } from "./format-document.ts";

export interface ControllerStatus {
  readonly controllerId: number;
  readonly document: FormatDocument | null;
  readonly role: string;
  readonly leaderId: number;
  readonly epoch: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  readonly faults: readonly Fault[];
  /** The voters that the controller knows at present; none before it is formatted. */
  readonly voters: readonly ControllerEndpoint[];
  readonly isRemoved?: true;
  /** Set while the leader is an Apache controller. Its followers then serve the gateway. */
  readonly followsApache?: true;
  readonly isVoter: boolean;
  /**
   * True for a leader that has committed a record, and for a follower that had all committed
   * records within the fetch timeout.
   */
  readonly isCaughtUp: boolean;
  /** Absent while the controller is parked, because its properties may change before it wakes. */
  readonly protection?: Protection;
}

/** The properties of access control with which a controller runs. */
export interface Protection {
  readonly hasAuthorizer: boolean;
  readonly requiresToken: boolean;
  /** Its values of `KEPT_PROPERTIES`. Release 40df7dbd does not send them. */
  readonly properties?: Readonly<Record<string, string>>;
}
