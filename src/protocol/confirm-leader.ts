/**
 * ConfirmLeader, one of Quorate's own messages between controllers. A leader asks a voter whether
 * it still follows this leader in this epoch (see `src/raft/read-barrier.ts`), and a follower asks
 * its leader whether it is alive (see `src/raft/leader-check.ts`). The messages are small, because
 * every linearizable read waits for them. The request begins with the API key -1, which is none of
 * Kafka's. On a Kafka connection it is the payload of a ControllerCall.
 *
 *     request: API key int16 | leader epoch int32 | leader id int32 |
 *              directory id of the voter, 16 bytes
 *     response: epoch int32 | id of the leader that the receiver follows, or its own if it leads,
 *               -1 for none, int32
 */

import { MalformedError } from "../base/malformed-error.ts";
import { type Uuid, uuidFromBytes, uuidToBytes } from "../base/uuid.ts";

export interface ConfirmLeaderRequest {
  readonly leaderEpoch: number;
  readonly leaderId: number;
  /**
   * The directory id of the receiver. It differs after the voter has lost its disk. ZERO_UUID
   * matches any.
   */
  readonly voterDirectoryId: Uuid;
}

export interface ConfirmLeaderResponse {
  readonly leaderEpoch: number;
  /** -1 if the receiver knows no leader or has another directory id. */
  readonly leaderId: number;
}

const KEY = -1;
const REQUEST_BYTES = 26;
const RESPONSE_BYTES = 8;

/** Whether a request of a peer is a ConfirmLeader request and not a Kafka request. */
export function isConfirmLeaderRequest(bytes: Uint8Array): boolean {
  return bytes[0] === 0xff && bytes[1] === 0xff;
}

export function encodeConfirmLeaderRequest(request: ConfirmLeaderRequest): Uint8Array {
  const bytes = new Uint8Array(REQUEST_BYTES);
  const view = new DataView(bytes.buffer);
  view.setInt16(0, KEY);
  view.setInt32(2, request.leaderEpoch);
  view.setInt32(6, request.leaderId);
  uuidToBytes(request.voterDirectoryId, bytes, 10);
  return bytes;
}

/** Throws MalformedError. */
export function decodeConfirmLeaderRequest(bytes: Uint8Array): ConfirmLeaderRequest {
  const view = viewOf(bytes, REQUEST_BYTES);
  return {
    leaderEpoch: view.getInt32(2),
    leaderId: view.getInt32(6),
    voterDirectoryId: uuidFromBytes(bytes, 10),
  };
}

export function encodeConfirmLeaderResponse({
  leaderEpoch,
  leaderId,
}: ConfirmLeaderResponse): Uint8Array {
  const bytes = new Uint8Array(RESPONSE_BYTES);
  const view = new DataView(bytes.buffer);
  view.setInt32(0, leaderEpoch);
  view.setInt32(4, leaderId);
  return bytes;
}

/** Throws MalformedError. */
export function decodeConfirmLeaderResponse(bytes: Uint8Array): ConfirmLeaderResponse {
  const view = viewOf(bytes, RESPONSE_BYTES);
  return { leaderEpoch: view.getInt32(0), leaderId: view.getInt32(4) };
}

function viewOf(bytes: Uint8Array, length: number): DataView {
  if (bytes.length !== length) {
    throw new MalformedError(`ConfirmLeader message of ${bytes.length} bytes instead of ${length}`);
  }
  return new DataView(bytes.buffer, bytes.byteOffset, length);
}
