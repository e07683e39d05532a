/**
 * The Raft state of one controller, for a quorum that may have no leader. This is the only request that a controller
 * authorizes by a state that may be outdated; see SECURITY.md.
 */

import { Operation } from "../../protocol/acl-vocabulary.ts";
import type { Replica } from "../../raft/replica.ts";
import { allows, decidingRule } from "../../state/acls/standard-authorizer.ts";
import type { ApiReply } from "../api/api.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import { onCluster } from "../authorization/authorization.ts";
import { isBrokerPrincipal } from "../authorization/broker-principal.ts";
import type { Caller } from "../authorization/caller.ts";
import type { LocalMetadata } from "../quorum/local-metadata.ts";
import type { Settings } from "../quorum/settings.ts";
import { permissionDenial } from "../reads/read-permissions.ts";

interface MemberParts {
  readonly settings: Settings;
  readonly replica: Replica;
  readonly metadata: LocalMetadata;
}

/** The reply has the state also for a refused caller: the gateway follows the controller with the newest log. */
export function memberState(parts: MemberParts, caller: Caller | ApiRefusal): ApiReply {
  const { replica, metadata } = parts;
  const { role, leaderId, epoch, votedId, highWatermark } = replica;
  const { endOffset: logEndOffset, lastEpoch: logEndEpoch } = metadata.log;
  const refusal = caller instanceof ApiRefusal ? caller : denial(parts, caller);
  return {
    kind: "member",
    state: { role, leaderId, epoch, votedId, highWatermark, logEndOffset, logEndEpoch },
    voterIds: replica.voters().map(({ id }) => id),
    isRebuilding: metadata.log.isRebuilding || replica.isRefetching,
    refusal: refusal?.reply ?? null,
  };
}

function denial({ settings, metadata }: MemberParts, caller: Caller): ApiRefusal | null {
  const action = onCluster(Operation.DESCRIBE);
  // A controller that has started without a leader knows no high watermark, so the ACLs in its log decide.
  const isDecidedByLog = !caller.isAuthorizerReady && !isBrokerPrincipal(caller.principal);
  const isAllowed =
    isDecidedByLog && allows(decidingRule(metadata.view(), settings.config, caller, action));
  return isAllowed ? null : permissionDenial(action, caller);
}
