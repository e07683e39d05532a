/**
 * The calls of the gateway at a node. Status, metrics and formatting are served here, because they must also work before the
 * controller is formatted and while it recovers. All other calls go to its parts.
 */

import type { ApiReply, ApiRequest } from "./api/api.ts";
import { RECOVERING } from "./api/controller-facts.ts";
import type { ControllerStatus } from "./api/controller-status.ts";
import type { FormatDocument } from "./api/format-document.ts";
import type { ControllerConfig } from "./config/controller-config.ts";
import type { ControllerParts } from "./controller-parts.ts";
import { formatController, refused, resolveLevels } from "./formatting.ts";
import type { Faults } from "./health/faults.ts";
import type { QuorumCall } from "./http/api-calls.ts";
import type { NodeStorage } from "./node-storage.ts";
import type { NodeStores } from "./node-stores.ts";
import { voterEndpoints } from "./quorum/quorum-description.ts";
import { readMetrics } from "./read-metrics.ts";
import type { ControllerMetrics } from "./reporting/controller-metrics.ts";
import type { SnapshotUpload } from "./snapshot-upload.ts";

export interface OpenStores {
  readonly stores: NodeStores;
  readonly upload: SnapshotUpload;
}

interface NodeCallsOptions {
  readonly controllerId: number;
  readonly config: ControllerConfig;
  readonly metrics: ControllerMetrics;
  readonly faults: Faults;
  readonly storage: Pick<NodeStorage, "recovery">;
  readonly connections: { readonly size: number };
  /** Null while the controller recovers. */
  opened(): OpenStores | null;
  /** Null until the controller is formatted, and while it recovers. */
  parts(): ControllerParts | null;
  onFormatted(stores: NodeStores, nowMs: number): void;
}

type Reply = (response: ApiReply) => void;
type MetricsRequest = Extract<ApiRequest, { kind: "metrics" }>;

export class NodeCalls {
  readonly #node: NodeCallsOptions;
  /** Time of the last check for an overdue deadline; calls at the same time need no other check. */
  #lastDeadlineCheckMs = -1;

  constructor(node: NodeCallsOptions) {
    this.#node = node;
  }

  /** Calls `send` once, now or in a later event. */
  onCall(request: ApiRequest, nowMs: number, send: Reply): void {
    const { metrics, faults, opened } = this.#node;
    const hasFaults = request.kind === "member" || request.kind === "metrics";
    const reply: Reply = hasFaults ? (response) => send({ ...response, ...faults.report }) : send;
    metrics.countApiCall(request.kind);
    switch (request.kind) {
      case "status":
        reply({ kind: "status", status: this.#status(nowMs) });
        return;
      case "metrics":
        this.#onMetrics(request, nowMs, reply);
        return;
      case "format":
        reply(this.#format(request.document, request.usesUpload === true, nowMs));
        return;
      case "upload-snapshot":
        reply(opened()?.upload.append(request.part, nowMs) ?? this.#refusedAsRecovering());
        return;
      case "resolve-format":
        reply(resolveLevels(request));
        return;
      default:
        this.#onQuorumCall(request, nowMs, reply);
    }
  }

  #status(nowMs: number): ControllerStatus {
    const { controllerId, config, faults, storage } = this.#node;
    const parts = this.#node.parts();
    // Gateways ask for the status when the active controller does not respond.
    parts?.replica.checkLeader();
    const quorum = parts?.replica ?? storage.recovery;
    return {
      controllerId,
      document: parts?.settings.document ?? storage.recovery?.document ?? null,
      role: parts?.replica.role ?? (storage.recovery === null ? "unformatted" : RECOVERING),
      leaderId: parts?.replica.leaderId ?? -1,
      epoch: parts?.replica.epoch ?? 0,
      highWatermark: parts?.replica.highWatermark ?? -1,
      logEndOffset: parts?.log.endOffset ?? 0,
      faults: faults.current,
      voters: quorum === null ? [] : voterEndpoints(quorum),
      isVoter: parts?.replica.isVoter ?? false,
      isCaughtUp: parts !== null && isCaughtUp(parts, nowMs),
      protection: {
        hasAuthorizer: config.authorizerEnabled,
        requiresToken: config.httpAuthenticationRequired,
      },
      ...(parts?.ownMembership.isRemoved(nowMs) && { isRemoved: true }),
      ...(parts?.apacheLeader.isFollowed && { followsApache: true }),
    };
  }

  #onQuorumCall(request: QuorumCall, nowMs: number, reply: Reply): void {
    const parts = this.#node.parts();
    if (parts === null) {
      if (this.#node.opened() === null) reply({ kind: "not-controller", leaderId: -1, epoch: 0 });
      else reply({ kind: "not-formatted" });
      return;
    }
    const { calls, replica } = parts;
    // Apply overdue timeouts first: this process may have been suspended, and its role may be out of date.
    const isDue = nowMs > this.#lastDeadlineCheckMs && replica.nextDeadlineMs() <= nowMs;
    if (isDue) replica.onDeadline(nowMs);
    this.#lastDeadlineCheckMs = nowMs;
    calls.execute(request, reply);
  }

  #format(document: FormatDocument, usesUpload: boolean, nowMs: number): ApiReply {
    const { controllerId, config, onFormatted } = this.#node;
    const opened = this.#node.opened();
    if (opened === null) return this.#refusedAsRecovering();
    const prepare = (): string | null => opened.upload.end(document, usesUpload);
    const reply = formatController(opened.stores, document, {
      controllerId,
      config,
      prepare,
    });
    if (reply.kind === "formatted" && !reply.already) onFormatted(opened.stores, nowMs);
    return reply;
  }

  #refusedAsRecovering(): ApiReply {
    return refused(
      `Controller ${this.#node.controllerId} belongs to a cluster, and is recovering its damaged storage.`,
    );
  }

  #onMetrics(request: MetricsRequest, nowMs: number, reply: Reply): void {
    const read = (startedMs: number): void => reply(this.#readMetrics(request, startedMs));
    const parts = this.#node.parts();
    // A recovering controller cannot authorize the caller.
    if (this.#node.opened() === null) reply({ kind: "behind", endOffset: -1, epoch: 0 });
    else if (parts === null) read(nowMs);
    else parts.scheduler.whenApplied(read);
  }

  /** Before the controller is formatted, metrics need no authorization. */
  #readMetrics(request: MetricsRequest, nowMs: number): ApiReply {
    const { controllerId, metrics, connections } = this.#node;
    const parts = this.#node.parts();
    const read = (): ApiReply => {
      const storage = parts?.storageTasks.facts(nowMs) ?? null;
      const facts = readMetrics({ parts, storage, metrics, connections: connections.size }, nowMs);
      return { kind: "metrics", controllerId, facts };
    };
    return parts?.calls.reads.metrics(request, nowMs, read) ?? read();
  }
}

function isCaughtUp({ replica, metadata }: ControllerParts, nowMs: number): boolean {
  if (replica.isLeader) return replica.highWatermark > replica.epochStartOffset;
  return !replica.isRefetching && metadata.isCaughtUp(nowMs);
}
