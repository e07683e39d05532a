/**
 * The gateway calls that a node answers in every state, even while it is unformatted or recovering:
 * status, metrics and the calls that format it.
 */

import * as v from "valibot";
import { isUuid } from "../../base/uuid.ts";
import { flag, int32, integer, listOf, natural, shortText } from "../../limits/call-input.ts";
import type { ApiFailure } from "../call-data/api.ts";
import { type ControllerFacts, RECOVERING } from "../call-data/controller-facts.ts";
import type { ControllerStatus } from "../call-data/controller-status.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import { SNAPSHOT_CHUNK } from "../call-data/restore.ts";
import { SNAPSHOT_ID } from "../call-data/snapshots.ts";
import type { ControllerConfig } from "../config/controller-config.ts";
import { valuesToKeep } from "../config/kept-properties.ts";
import type { ControllerMetrics } from "../engine/reporting/controller-metrics.ts";
import type { Faults } from "../engine/reporting/faults.ts";
import { voterEndpoints } from "../quorum/quorum-description.ts";
import { gatewayCall, SENDER_OR_GATEWAY, type Send } from "../requests/dispatch/call-entry.ts";
import type { NodeStores } from "../storage/node-stores.ts";
import type { ControllerParts } from "./controller-parts.ts";
import {
  type FormatLevelsReply,
  type Formatted,
  formatController,
  refused,
  resolveLevels,
} from "./formatting.ts";
import type { State } from "./node-storage.ts";
import { readMetrics } from "./read-metrics.ts";
import type { Uploaded } from "./snapshot-upload.ts";

export interface CalledNode {
  readonly controllerId: number;
  readonly config: ControllerConfig;
  readonly metrics: ControllerMetrics;
  readonly faults: Faults;
  readonly connections: { readonly size: number };
  state(): State;
  onFormatted(stores: NodeStores, nowMs: number): void;
}

const level = integer(0, 2 ** 15 - 1);

/**
 * Validates a relayed format document. It accepts only the fields of a document that all
 * controllers share, as they do under `quorate start`.
 */
const FORMAT_DOCUMENT = v.object({
  clusterId: shortText,
  controllers: listOf(
    v.object({
      id: int32,
      host: shortText,
      port: integer(0, 65_535),
      directoryId: v.pipe(v.string(), v.check(isUuid)),
    }),
  ),
  metadataVersion: level,
  features: v.record(shortText, level),
  accessToken: v.nullable(
    v.object({
      tokenId: shortText,
      principal: shortText,
      secretHash: v.pipe(shortText, v.regex(/^[0-9a-f]{64}$/)),
    }),
  ),
  firstEpoch: v.exactOptional(int32),
  restore: v.optional(
    v.object({
      restoreId: shortText,
      snapshotId: SNAPSHOT_ID,
      epoch: int32,
      timestampMs: natural,
      isComplete: v.exactOptional(v.literal(true)),
    }),
  ),
}) as v.GenericSchema<unknown, FormatDocument>;

type StatusReply = { readonly kind: "status"; readonly status: ControllerStatus };
type MetricsReply = {
  readonly kind: "metrics";
  readonly controllerId: number;
  readonly facts: ControllerFacts;
};

export const nodeCalls = {
  status: gatewayCall({
    input: {},
    servedBy: "node",
    execute: (node: CalledNode, _, reply: Send<StatusReply>, nowMs) =>
      reply({ kind: "status", status: statusOf(node, nowMs) }),
  }),
  metrics: gatewayCall({
    input: { sender: SENDER_OR_GATEWAY },
    servedBy: "node",
    reportsFaults: true,
    execute(node: CalledNode, { sender }, reply: Send<MetricsReply>, nowMs) {
      const state = node.state();
      // A recovering controller cannot authorize the caller, and an unformatted one has no secrets.
      if (state.kind === "recovering") return reply({ kind: "behind", endOffset: -1, epoch: 0 });
      if (state.kind === "unformatted") return reply(metricsOf(node, null, nowMs));
      const { parts } = state;
      parts.scheduler.whenApplied((startedMs) => {
        reply(parts.reads.metrics(sender, startedMs, () => metricsOf(node, parts, startedMs)));
      });
    },
  }),
  /** Formats the controller. See `formatController`. */
  format: gatewayCall({
    input: { document: FORMAT_DOCUMENT, usesUpload: flag },
    servedBy: "node",
    execute(node: CalledNode, { document, usesUpload = false }, reply: Send<Formatted>, nowMs) {
      const { controllerId, config } = node;
      const state = node.state();
      if (state.kind === "recovering") return reply(refusedAsRecovering(node));
      const prepare = (): string | null =>
        state.kind === "unformatted" ? state.upload.end(document, usesUpload) : null;
      const result = formatController(state.stores, document, { controllerId, config, prepare });
      if (result.kind === "formatted" && !result.already) node.onFormatted(state.stores, nowMs);
      reply(result);
    },
  }),
  /** Stores one chunk of the snapshot to restore. A `format` call with `usesUpload` follows. */
  "upload-snapshot": gatewayCall({
    input: { part: SNAPSHOT_CHUNK },
    servedBy: "node",
    execute(node: CalledNode, { part }, reply: Send<Uploaded>, nowMs) {
      const state = node.state();
      if (state.kind === "unformatted") reply(state.upload.append(part, nowMs));
      else if (state.kind === "recovering") reply(refusedAsRecovering(node));
      else reply(refused("The controller is already formatted, so it cannot be restored."));
    },
  }),
  /** Resolves a release and feature levels, or refuses them with the allowed values. */
  "resolve-format": gatewayCall({
    input: {
      /** A name such as "4.0" or "4.0-IV3"; null stands for the default release. */
      release: v.nullable(shortText),
      features: v.record(shortText, v.number()),
    },
    servedBy: "node",
    execute: (node: CalledNode, request, reply: Send<FormatLevelsReply>) =>
      reply(resolveLevels(request, node.config.properties)),
  }),
};

function statusOf(node: CalledNode, nowMs: number): ControllerStatus {
  const { controllerId, faults } = node;
  const state = node.state();
  const parts = state.kind === "open" ? state.parts : null;
  const { config } = parts?.settings ?? node;
  const kept = parts?.keeper?.stored;
  const closed: ControllerStatus = {
    controllerId,
    document: state.document,
    role: state.kind === "recovering" ? RECOVERING : "unformatted",
    leaderId: state.leaderId,
    epoch: 0,
    highWatermark: -1,
    logEndOffset: 0,
    faults: faults.current,
    voters: voterEndpoints(state),
    isVoter: false,
    isCaughtUp: false,
    ...(kept && { kept }),
    ...(kept !== null &&
      state.kind !== "recovering" && {
        protection: {
          hasAuthorizer: config.authorizerEnabled,
          requiresToken: config.httpAuthenticationRequired,
          properties: valuesToKeep(Object.fromEntries(config.properties)),
        },
      }),
  };
  if (state.kind !== "open") return closed;
  const { replica, log, ownMembership, apacheLeader } = state.parts;
  // A gateway asks for our status when the leader does not respond, so check that it is alive.
  replica.checkLeader();
  return {
    ...closed,
    role: replica.role,
    epoch: replica.epoch,
    highWatermark: replica.highWatermark,
    logEndOffset: log.endOffset,
    isVoter: replica.isVoter,
    isCaughtUp: isCaughtUp(state.parts, nowMs),
    ...(ownMembership?.isRemoved(nowMs) && { isRemoved: true }),
    ...(apacheLeader.isFollowed && { followsApache: true }),
  };
}

function refusedAsRecovering({ controllerId }: CalledNode): ApiFailure {
  return refused(
    `Controller ${controllerId} belongs to a cluster, and is recovering its damaged storage.`,
  );
}

/** `parts` is null for an unformatted controller. */
function metricsOf(node: CalledNode, parts: ControllerParts | null, nowMs: number): MetricsReply {
  const { controllerId, metrics, connections } = node;
  const storage = parts?.storageTasks.facts(nowMs) ?? null;
  const facts = readMetrics({ parts, storage, metrics, connections: connections.size }, nowMs);
  return { kind: "metrics", controllerId, facts };
}

function isCaughtUp({ replica, metadata }: ControllerParts, nowMs: number): boolean {
  if (replica.isLeader) return replica.highWatermark > replica.epochStartOffset;
  return !replica.isRefetching && metadata.isCaughtUp(nowMs);
}
