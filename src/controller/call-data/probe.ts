/**
 * What the host of a controller measures for `quorate doctor`. The node only authorizes the call
 * "member" that asks for it.
 */

import * as v from "valibot";

export const PROBE_REQUEST = v.object({
  /**
   * Whether to ask Cloudflare for the data centre. An emulator would get the one that is nearest to
   * its machine.
   */
  locates: v.boolean(),
});
export type ProbeRequest = v.InferOutput<typeof PROBE_REQUEST>;

export interface Measurements {
  /** Random, and equal for the controllers in one isolate. */
  readonly isolateId: string;
  /** The airport code of Cloudflare's data centre; null if it was not asked for, or is unknown. */
  readonly location: string | null;
  /** The shortest of several calls to each other voter; null if none has succeeded. */
  readonly roundTrips: readonly { readonly controllerId: number; readonly ms: number | null }[];
  /** The median time until a write is durable. */
  readonly flushMs: number;
  /** How the listeners of `quorate controller` are open to the network; null on other hosts. */
  readonly networkWarnings: readonly string[] | null;
}

/** A part of the reply. Absent if the controller refuses the sender. */
export interface ProbeReport {
  readonly probe?: Measurements & {
    /** The clock of the controller when the call arrived. */
    readonly receivedMs: number;
    readonly repliedMs: number;
  };
}
