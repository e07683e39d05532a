/**
 * The call that reports one controller's Raft state, even if the quorum has no leader. Like
 * `copy-call.ts`, it therefore accepts tokens and ACLs that may be outdated. See SECURITY.md.
 */

import * as v from "valibot";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import type { RepairStatus, RoleStatus, VoterStatus } from "../../../../raft/replica-views.ts";
import { allows, decidingRule } from "../../../../state/acls/standard-authorizer.ts";
import type { PropertyKeeper } from "../../../active/property-keeper.ts";
import type { ApiFailure } from "../../../call-data/api.ts";
import { ApiRefusal } from "../../../call-data/api-refusal.ts";
import type { MemberState } from "../../../call-data/controller-facts.ts";
import { PROBE_REQUEST } from "../../../call-data/probe.ts";
import type { HistoryReach } from "../../../call-data/snapshots.ts";
import {
  type ChangedProperty,
  changedProperties,
} from "../../../config/properties/changed-properties.ts";
import type { Settings } from "../../../config/settings.ts";
import type { LocalMetadata } from "../../../engine/metadata/local-metadata.ts";
import type { Scheduler } from "../../../engine/scheduling/scheduler.ts";
import type { StorageTasks } from "../../../storage/storage-tasks.ts";
import { authorizerSettingsOf } from "../../authorization/acl-scope.ts";
import type { ApiAuthentication } from "../../authorization/api-authentication.ts";
import { onCluster } from "../../authorization/authorization.ts";
import { isBrokerPrincipal } from "../../authorization/broker-principal.ts";
import type { Caller } from "../../authorization/caller.ts";
import { gatewayCall, SENDER, type Send } from "../../dispatch/call-entry.ts";
import { permissionDenial } from "../../reads/queries/read-permissions.ts";

export interface MemberParts {
  readonly settings: Settings;
  readonly replica: RoleStatus & VoterStatus & RepairStatus;
  readonly metadata: LocalMetadata;
  readonly scheduler: Scheduler;
  readonly authentication: ApiAuthentication;
}

interface MemberReply {
  readonly kind: "member";
  readonly state: MemberState;
  readonly voterIds: readonly number[];
  /** True while the state is incomplete, so that it cannot authorize anybody. */
  readonly isRebuilding: boolean;
  /** Null when this controller authorizes the sender. */
  readonly refusal: ApiFailure | null;
  /** Only in the reply to a probe that is authorized. */
  readonly history?: HistoryReach;
  /** Like `history`. Null unless the sender may also describe the cluster's configs. */
  readonly properties?: readonly ChangedProperty[] | null;
  /** Like `history`. Why the cluster does not keep the properties that the host names. */
  readonly propertyProblem?: string | null | undefined;
}

export const memberCalls = {
  /** For a `probe`, the node adds `history` and `properties`. Its host adds the measurements. */
  member: gatewayCall({
    input: { sender: SENDER, probe: v.optional(PROBE_REQUEST) },
    servedBy: "member",
    reportsFaults: true,
    execute(
      parts: MemberParts & {
        readonly storageTasks: StorageTasks;
        readonly keeper: PropertyKeeper | undefined;
      },
      { sender, probe },
      reply: Send<MemberReply>,
    ) {
      parts.scheduler.whenApplied((nowMs) => {
        const context = { request: "Read members", nowMs, allowsStaleState: true };
        const caller = parts.authentication.admit(sender, context);
        const member = memberState(parts, caller);
        const isProbed = probe !== undefined && member.refusal === null && !member.isRebuilding;
        if (!isProbed || caller instanceof ApiRefusal) return reply(member);
        const mayRead = caller.authorize(onCluster(AclOperation.DESCRIBE_CONFIGS), { quiet: true });
        const properties = mayRead ? changedProperties(parts.settings.config.properties) : null;
        const history = parts.storageTasks.historyReach(nowMs);
        reply({
          ...member,
          history,
          properties,
          propertyProblem: mayRead ? parts.keeper?.problem : null,
        });
      });
    },
  }),
};

/**
 * We include our state even if we refuse the caller. The gateway needs it to find the controller
 * with the newest log, whose verdict counts.
 */
function memberState(parts: MemberParts, caller: Caller | ApiRefusal): MemberReply {
  const { replica, metadata } = parts;
  const { role, leaderId, epoch, votedId, withholdReason } = replica;
  const { controllerId, document } = parts.settings;
  // A read replica cannot call the voters, so it lists only itself, with the offset that it can
  // serve.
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
  // A controller that has not seen a leader since its start does not know what is committed. Use
  // the newest ACLs in its log.
  const isDecidedByLog = !caller.isAuthorizerReady && !isBrokerPrincipal(caller.principal);
  const authorizerSettings = authorizerSettingsOf(settings.config, caller);
  const isAllowed =
    isDecidedByLog && allows(decidingRule(metadata.view(), authorizerSettings, caller, action));
  return isAllowed ? null : permissionDenial(action, caller);
}
