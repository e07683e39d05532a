/**
 * Works out who a recovering controller is, and which peers it should ask. It starts from whatever
 * is left of its storage, and learns the rest from their reports.
 */

import { PeerEndpoints } from "../../../raft/membership/peer-endpoints.ts";
import type { Endpoint, Voter } from "../../../raft/membership/voter-set.ts";
import { compareEnds } from "../../../raft/storage/raft-log.ts";
import type { FormatDocument } from "../../call-data/format-document.ts";
import { membershipOf } from "../../config/membership.ts";
import type { Properties } from "../../config/properties/listeners.ts";
import { documentOfVoter } from "../../quorum/hosted-quorum.ts";
import { intactLeader, type Remains, type Self } from "./recovery-rules.ts";
import type { VoterReport } from "./voter-reports.ts";

/** What follows from the format document. */
export interface Identity {
  readonly document: FormatDocument;
  readonly self: Self;
  readonly endpoints: PeerEndpoints;
  readonly bootstrapVoters: readonly Voter[];
}

export class RecoveryPeers {
  readonly #controllerId: number;
  readonly #properties: Properties;
  #identity: Identity | null = null;
  #voters: readonly Voter[] = [];
  #ids: readonly number[] = [];
  #revision = 0;

  constructor(controllerId: number, properties: Properties, { document, voters = [] }: Remains) {
    this.#controllerId = controllerId;
    this.#properties = properties;
    if (document !== null) this.#setDocument(document);
    if (voters.length > 0) this.#setVoters(voters, { isFromLeader: false });
  }

  /** Null while the format document is lost. */
  get identity(): Identity | null {
    return this.#identity;
  }

  /** The stored or the bootstrap voters, until another controller has reported those of its log. */
  get voters(): readonly Voter[] {
    return this.#voters;
  }

  /**
   * The peers to ask: the other voters and any extra bootstrap servers. If the format document is
   * lost, only the leader that has announced itself.
   */
  get ids(): readonly number[] {
    return this.#ids;
  }

  /** Grows whenever `ids` is replaced. */
  get revision(): number {
    return this.#revision;
  }

  get areBootstrapVoters(): boolean {
    return addressesOf(this.#identity?.bootstrapVoters ?? []) === addressesOf(this.#voters);
  }

  /** The endpoint of a voter or a bootstrap server; null if it is unknown. */
  endpointOf(id: number): Endpoint | null {
    return this.#identity?.endpoints.find(id, this.#voters) ?? null;
  }

  learnLeader(leaderId: number): void {
    if (this.#identity === null) this.#setIds([leaderId]);
    else if (!this.#ids.includes(leaderId)) this.#setIds([...this.#ids, leaderId]);
  }

  /**
   * Reconstructs a lost format document from a peer's report. Only a hosted quorum needs this,
   * since other hosts keep a copy of the document.
   */
  learnDocument([report]: readonly VoterReport[]): void {
    if (this.#identity !== null || report === undefined) return;
    const own = documentOfVoter(this.#controllerId, report.document, report.voters);
    if (own != null) this.#setDocument(own);
  }

  /**
   * Adopts the leader's voter set. Without a leader, uses the voters in the longest log to find
   * one.
   */
  learnVoters(reports: readonly VoterReport[], isRoundComplete: boolean): void {
    const leader = intactLeader(reports);
    const [longest] = reports.toSorted((a, b) => compareEnds(b.logEnd, a.logEnd));
    const voters = (leader ?? longest)?.voters ?? [];
    const isFromLeader = leader !== undefined;
    // During a round the leader's report may still be missing.
    if (!isFromLeader && !isRoundComplete) return;
    this.#setVoters(voters.length > 0 ? voters : this.#voters, { isFromLeader });
  }

  #setDocument(document: FormatDocument): void {
    const id = this.#controllerId;
    const membership = membershipOf(id, document, this.#properties);
    const endpoints = new PeerEndpoints(membership.listenerName, membership.bootstrapServers);
    const { directoryId, bootstrapVoters } = membership;
    const self = { id, directoryId, clusterId: document.clusterId };
    this.#identity = { document, self, endpoints, bootstrapVoters };
    this.#setVoters(bootstrapVoters, { isFromLeader: false });
  }

  /**
   * Until a leader has reported, we also ask the bootstrap servers, because all the voters that we
   * know may have been replaced.
   */
  #setVoters(voters: readonly Voter[], { isFromLeader }: { readonly isFromLeader: boolean }): void {
    this.#voters = voters;
    const ids = [
      ...voters.map(({ id }) => id).filter((id) => id !== this.#controllerId),
      ...(isFromLeader ? [] : (this.#identity?.endpoints.bootstrapIdsBesides(voters) ?? [])),
    ];
    if (ids.join() !== this.#ids.join()) this.#setIds(ids);
  }

  #setIds(ids: readonly number[]): void {
    this.#ids = ids;
    this.#revision += 1;
  }
}

function addressesOf(voters: readonly Voter[]): string {
  return voters
    .map(({ id, endpoints: [first] }) => `${id}@${first?.host}:${first?.port}`)
    .sort()
    .join();
}
