/**
 * The Raft state of one controller, for a quorum that may have no leader. Only this request and `copy-call.ts` are
 * authorized by a state that may be outdated; see SECURITY.md.
 */

import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import type { Replica } from "../../raft/replica.ts";
import { allows, decidingRule } from "../../state/acls/standard-authorizer.ts";
import type { ApiReply } from "../api/api.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import { onCluster } from "../authorization/authorization.ts";
import { isBrokerPrincipal } from "../authorization/broker-principal.ts";
import type { Caller } from "../authorization/caller.ts";
import type { Settings } from "../config/settings.ts";
import type { LocalMetadata } from "../metadata/local-metadata.ts";
import { permissionDenial } from "../reads/read-permissions.ts";

export interface MemberParts {
  readonly settings: Settings;
  readonly replica: Replica;
  readonly metadata: LocalMetadata;
}

/** The reply has the state also for a refused caller: the gateway follows the controller with the newest log. */
export function memberState(parts: MemberParts, caller: Caller | ApiRefusal): ApiReply {
  const { replica, metadata } = parts;
  const { role, leaderId, epoch, votedId, withholdReason } = replica;
  const { controllerId, document } = parts.settings;
  // A follower cannot ask the voters. It lists itself, with the end of what it can serve.
  const highWatermark = document.isFollower ? metadata.committedEndOffset : replica.highWatermark;
  const { endOffset: logEndOffset, lastEpoch: logEndEpoch } = metadata.log;
  const refusal =
    caller instanceof ApiRefusal
      ? caller
      : denialWithoutLeader(parts, caller, AclOperation.DESCRIBE);
  return {
    kind: "member",
    state: {
      role,
      leaderId,
      epoch,
      votedId,
      highWatermark,
      logEndOffset,
      logEndEpoch,
      ...(withholdReason && { withholdReason }),
    },
    voterIds: document.isFollower ? [controllerId] : replica.voters().map(({ id }) => id),
    isRebuilding: metadata.log.isRebuilding || replica.isRefetching,
    refusal: refusal?.reply ?? null,
  };
}

/** Why a caller must not perform an operation on the cluster; null if it may. */
export function denialWithoutLeader(
  { settings, metadata }: MemberParts,
  caller: Caller,
  operation: Parameters<typeof onCluster>[0],
): ApiRefusal | null {
  const action = onCluster(operation);
  // A controller that has started without a leader knows no high watermark, so the ACLs in its log decide.
  const isDecidedByLog = !caller.isAuthorizerReady && !isBrokerPrincipal(caller.principal);
  const isAllowed =
    isDecidedByLog && allows(decidingRule(metadata.view(), settings.config, caller, action));
  return isAllowed ? null : permissionDenial(action, caller);
}
