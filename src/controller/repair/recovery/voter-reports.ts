/**
 * The reports in which voters describe their storage to each other. A voter collects them after
 * each start, to notice lost writes, and during a recovery, to learn whether it may discard its
 * log. An open voter answers with a `VoterReport`, and a recovering voter with a `LossReport`.
 */

import * as v from "valibot";
import type { VoterPosition } from "../../../raft/eligibility.ts";
import { positionIn, positionRequest } from "../../../raft/kafka-substitutes.ts";
import type { ReplicaKey, Voter } from "../../../raft/membership/voter-set.ts";
import type { EpochLeader } from "../../../raft/role-history.ts";
import type { EpochEnd } from "../../../raft/storage/raft-log.ts";
import type { FormatDocument } from "../../call-data/format-document.ts";
import {
  COUNT,
  ENDPOINT,
  ID,
  type MessageKind,
  type PeerMessages,
} from "../../quorum/peers/peer-messages.ts";
import type { Acknowledged } from "./acknowledged-offsets.ts";

export interface VoterReport extends VoterPosition {
  /**
   * False while the voter knows of damage in its log or its snapshots, or is fetching them again.
   */
  readonly isIntact: boolean;
  /**
   * False if the disk of the controller may have been replaced, or be an older copy. Its epoch then
   * says nothing about earlier elections.
   */
  readonly remembersVotes: boolean;
  /**
   * True while the voter set, or the sender's own election, may be uncommitted. A different set of
   * voters could then elect the next leader.
   */
  readonly mayChangeVoters: boolean;
  readonly lastLeader?: EpochLeader | undefined;
  readonly document: FormatDocument;
  /** The voters that the sender knows. Empty for an Apache controller, like `acknowledged`. */
  readonly voters: readonly Voter[];
  /** What the voters are known to have stored. */
  readonly acknowledged: readonly Acknowledged[];
}

/** What is left of the storage of a recovering controller. */
export interface LossReport extends ReplicaKey {
  readonly clusterId: string;
  /**
   * False if the controller may have voted after `epoch`, or acknowledged records after `logEnd`.
   */
  readonly hasVote: boolean;
  readonly epoch: number;
  /** Null if it cannot be read. */
  readonly logEnd: EpochEnd | null;
  readonly lastLeader?: EpochLeader | undefined;
}

interface Body {
  /** Null for a recovering controller, which responds with `loss` instead. */
  readonly report: VoterReport | null;
  readonly loss?: LossReport | undefined;
}

/**
 * We validate only the IDs in a peer's format document. The rest is used only to replace a lost
 * document. That never happens under `quorate controller`, the host that accepts these messages
 * from the network, because it keeps its document in a file.
 */
const DOCUMENT = v.object({ clusterId: v.string(), controllers: v.array(v.object({ id: ID })) });

const LOG_END = v.object({ epoch: ID, endOffset: COUNT });
const LAST_LEADER = v.optional(v.object({ id: ID, epoch: ID }));

const BODY = v.object({
  loss: v.optional(
    v.object({
      id: ID,
      directoryId: v.string(),
      clusterId: v.string(),
      hasVote: v.boolean(),
      epoch: ID,
      logEnd: v.nullable(LOG_END),
      lastLeader: LAST_LEADER,
    }),
  ),
  report: v.nullable(
    v.object({
      id: ID,
      epoch: ID,
      logEnd: LOG_END,
      lastLeader: LAST_LEADER,
      isLeader: v.boolean(),
      isIntact: v.boolean(),
      remembersVotes: v.boolean(),
      mayChangeVoters: v.boolean(),
      document: v.custom<FormatDocument>((value) => v.is(DOCUMENT, value)),
      voters: v.array(v.object({ id: ID, directoryId: v.string(), endpoints: v.array(ENDPOINT) })),
      acknowledged: v.array(v.object({ id: ID, directoryId: v.string(), endOffset: COUNT })),
    }),
  ),
});

/** Both the request and the response carry their sender's report. */
export const VOTER_REPORT: MessageKind<Body, Body> = {
  name: "voter-report",
  request: BODY,
  response: BODY,
};

/** Asks voters for their reports, in rounds. */
export class ReportRounds {
  readonly #messages: PeerMessages;
  #reports: VoterReport[] = [];
  #losses: LossReport[] = [];
  #pending = 0;
  #nextRoundMs = 0;

  constructor(messages: PeerMessages) {
    this.#messages = messages;
  }

  /** The reports of the current or last round. */
  get reports(): readonly VoterReport[] {
    return this.#reports;
  }

  /** The responses of recovering voters in that round. */
  get losses(): readonly LossReport[] {
    return this.#losses;
  }

  get isRunning(): boolean {
    return this.#pending > 0;
  }

  /** Infinity during a round. */
  get nextRoundMs(): number {
    return this.isRunning ? Number.POSITIVE_INFINITY : this.#nextRoundMs;
  }

  /**
   * Starts a round. The next round is due at `nextRoundMs`, but not before this round has ended.
   */
  begin(
    voterIds: readonly number[],
    { report: own, document }: { report: VoterReport | null; document: FormatDocument | null },
    nextRoundMs: number,
  ): void {
    this.#reports = [];
    this.#losses = [];
    this.#pending = voterIds.length;
    this.#nextRoundMs = nextRoundMs;
    for (const id of voterIds) {
      const onReport = (report: VoterReport | null): void => {
        this.#pending -= 1;
        // A negative id stands for a bootstrap server, which can be any controller.
        if (report !== null && (report.id === id || id < 0)) this.#reports.push(report);
      };
      const askIfApache = (): boolean => {
        if (document === null || !this.#messages.apachePeers.has(id)) return false;
        this.#askApache({ id, document, epoch: own?.epoch ?? 0 }, onReport);
        return true;
      };
      if (askIfApache()) continue;
      this.#messages.request(id, VOTER_REPORT, { report: own }, (response) => {
        if (response?.loss?.id === id) this.#losses.push(response.loss);
        // We may only have learned from this failed call that the peer is an Apache controller. If
        // so, ask again in a way that it understands.
        if (response !== null || !askIfApache()) onReport(response?.report ?? null);
      });
    }
  }

  /**
   * Builds a report for an Apache controller from a Fetch response. That does not show whether it
   * has kept its votes or is changing the voters, so we assume the worst.
   */
  #askApache(
    asked: Pick<VoterReport, "id" | "document" | "epoch">,
    onReport: (report: VoterReport | null) => void,
  ): void {
    const { id, document } = asked;
    const request = positionRequest(document.clusterId, asked.epoch);
    this.#messages.requestKafka(id, "fetch", request, (response) => {
      const position = response && positionIn(response);
      if (position === null) return onReport(null);
      const { epoch, leaderId, leading } = position;
      // A leader tells us where its log ends only if our request has its epoch, so ask again.
      if (leaderId === id && epoch !== asked.epoch)
        return this.#askApache({ id, document, epoch }, onReport);
      onReport({
        id,
        epoch,
        isLeader: leading !== null,
        logEnd: leading?.logEnd ?? { epoch: 0, endOffset: 0 },
        isLogUnknown: !leading,
        isIntact: true,
        remembersVotes: false,
        mayChangeVoters: true,
        document,
        voters: [],
        acknowledged: [],
      });
    });
  }
}
