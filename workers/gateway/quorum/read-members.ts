/** Collects the state of each voter from the voter itself, so that a quorum without a leader can be inspected. */

import { present } from "../../../src/base/assert.ts";
import {
  type MemberState,
  UNFORMATTED_MEMBER,
} from "../../../src/controller/api/controller-facts.ts";
import { unavailable } from "../http/kafka-error.ts";
import type { QuorumClient } from "./quorum-client.ts";
import { replyError } from "./reply-error.ts";

interface Member {
  readonly id: number;
  /** Null when the controller does not respond. */
  readonly state: MemberState | null;
}

/**
 * The controller with the newest log authorizes the client: of those that respond it knows the most revocations. Throws its
 * refusal, or 503 when no controller with a complete state responds.
 */
export async function readMembers(quorumClient: QuorumClient): Promise<Member[]> {
  const sender = present(quorumClient.request.identity, "the route requires authentication");
  const replies = await quorumClient.callEach({ kind: "member", sender });
  const [newest] = [...replies.values()]
    .filter((reply) => reply.kind === "member")
    .filter(({ isRebuilding }) => !isRebuilding)
    .sort(
      ({ state: a }, { state: b }) =>
        b.logEndEpoch - a.logEndEpoch ||
        b.logEndOffset - a.logEndOffset ||
        b.highWatermark - a.highWatermark,
    );
  if (newest === undefined) throw unavailable("No controller with a complete state responds.");
  if (newest.refusal !== null) throw present(replyError(newest.refusal), "a refusal is an error");
  return newest.voterIds.map((id) => {
    const reply = replies.get(id);
    if (reply === undefined) return { id, state: null };
    return { id, state: reply.kind === "member" ? reply.state : UNFORMATTED_MEMBER };
  });
}
