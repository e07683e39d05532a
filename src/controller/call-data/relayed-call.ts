/**
 * Asks the host to serve a call that another machine's gateway has sent over a Kafka connection
 * with a voter's rights. The host decodes the payload, passes it back to the node as `api` events,
 * and writes the response (`controller-call.ts`).
 */
export interface RelayedCallEffect {
  kind: "relayed-call";
  connectionId: number;
  correlationId: number;
  payload: Uint8Array;
  /** The client of the connection. */
  forwardedBy: { principal: string; host: string };
}
