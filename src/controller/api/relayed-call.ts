/**
 * A call of the gateway of another machine, from a connection with the rights of a voter. The host decodes it, passes it to
 * the node as `api` events, and writes the response (`controller-call.ts`).
 */
export interface RelayedCallEffect {
  kind: "relayed-call";
  connectionId: number;
  correlationId: number;
  payload: Uint8Array;
  /** The node id that the client of the connection claims. */
  senderId: number;
  /** That client; undefined if the host has authenticated it as a controller. */
  forwardedBy: { principal: string; host: string } | undefined;
  /** True for such a controller, and for a principal in `quorate.voter.principals`. Otherwise the client can be a broker. */
  isBound: boolean;
  /** True if all controller listeners are PLAINTEXT, so that any client can add a voter with Kafka's request anyway. */
  isPlaintext: boolean;
}
