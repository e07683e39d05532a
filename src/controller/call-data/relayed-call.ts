/**
 * A call of the gateway of another machine, from a connection with the rights of a voter. The host
 * decodes it, passes it to the node as `api` events, and writes the response
 * (`controller-call.ts`).
 */
export interface RelayedCallEffect {
  kind: "relayed-call";
  connectionId: number;
  correlationId: number;
  payload: Uint8Array;
  /** The client of the connection. */
  forwardedBy: { principal: string; host: string };
}
