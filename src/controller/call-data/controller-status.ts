/** The reply to `status`, which every controller gives at once. */

import type { KeptProperties } from "../../state/model/metadata-view.ts";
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
  /** Absent unless the controller knows it. A parked one may get other properties when it wakes. */
  readonly protection?: Protection;
  /** What its log stores, if it knows that. */
  readonly kept?: KeptProperties;
}

/** The properties of access control with which a controller runs. */
export interface Protection {
  readonly hasAuthorizer: boolean;
  readonly requiresToken: boolean;
  /** Its values of `KEPT_PROPERTIES`. */
  readonly properties?: Readonly<Record<string, string>>;
}
