/**
 * Adds and removes voters at random, the leader too, without waiting for earlier requests. It knows
 * which voter sets can still take effect, and requests no change after which half of the voters or
 * more could be damaged. It upgrades a static quorum.
 */

import { ErrorCode } from "../../../src/base/error-code.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { ReplicaKey } from "../../../src/raft/membership/voter-set.ts";
import { KafkaLink } from "../clients/kafka-link.ts";
import { pick } from "../pick.ts";
import type { IndexedLog } from "../storage/indexed-log.ts";
import type { ControllerHost } from "../world/controller-host.ts";
import { runUntil } from "../world/recovery-phase.ts";
import type { World } from "../world/world.ts";
import { nameOf, voterSetsOf } from "./voter-sets.ts";

const ADMINISTRATOR_ID = 2002;
const MAX_PENDING = 3;
/**
 * A controller that has crashed may have sent the record of a change. The network delays it at most
 * this long.
 */
const IN_TRANSIT_MS = 7000;
const ADDED_WITHIN_MS = 40_000;
const RETRY_MS = 200;

interface Change {
  readonly kind: "add" | "remove";
  readonly voter: ReplicaKey;
}

type Voters = readonly ReplicaKey[];

export class VoterAdministrator {
  readonly #world: World;
  readonly #prng: Prng;
  /** The requests that may still append a record. */
  readonly #pending = new Set<Change>();
  #unansweredCount = 0;
  #committed: { readonly offset: number; readonly voters: Voters } | null = null;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  start(): void {
    const { lulls, plan } = this.#world;
    const { voterChanges } = plan;
    if (voterChanges === undefined) return;
    lulls.after(this.#prng.below(2 * voterChanges.pauseMs), () => {
      if (this.#world.isHealed) return;
      if (this.#isStatic) this.#upgrade();
      for (let i = pick(this.#prng, [1, 1, 2, 3]); i > 0; i--)
        this.#request(voterChanges.minVoters);
      this.start();
    });
  }

  /**
   * After the faults, makes every controller a voter. Parking needs that, and a double fault has
   * its victims among all.
   */
  addAll(): void {
    const world = this.#world;
    const { voterChanges, parkIdleMs, doubleFault } = world.plan;
    if (voterChanges === undefined || (parkIdleMs ?? doubleFault) === undefined) return;
    const isMissing = (host: ControllerHost) => !this.voters.map(nameOf).includes(nameOf(host));
    const endMs = world.scheduler.nowMs + ADDED_WITHIN_MS;
    while (world.hosts.some(isMissing) || this.#pending.size > 0) {
      const host = world.hosts.find(isMissing);
      if (world.scheduler.nowMs > endMs)
        world.stop("voters-can-be-added", `${host?.id} is no voter after ${ADDED_WITHIN_MS} ms`);
      if (this.#isStatic) this.#upgrade();
      else if (host !== undefined && this.#unansweredCount === 0)
        this.#send(autoJoin(host, this.voters), this.#anyLeaderId());
      runUntil(world, RETRY_MS, () => false, null);
    }
  }

  get #isStatic(): boolean {
    const { startsStatic = false } = this.#world.plan.voterChanges ?? {};
    return startsStatic && (this.#committed?.offset ?? -1) < 0;
  }

  /** The newest committed voters. */
  get voters(): Voters {
    return this.#setsInLogs()[0] ?? [];
  }

  /**
   * Whether `faulty` and the voters whose disks are lost are a minority of each set that can still
   * take effect.
   */
  isMinority(faulty: readonly ControllerHost[], further: readonly Change[] = []): boolean {
    const intact = this.#world.hosts.filter((host) => !faulty.includes(host)).map(nameOf);
    return this.#possibleSets(further).every(
      (voters) =>
        2 * voters.filter((voter) => intact.includes(nameOf(voter))).length > voters.length,
    );
  }

  /**
   * Whether a controller can take a replaced disk for the former one, because it may lack the
   * upgrade of a static quorum.
   */
  get hasStaticVoters(): boolean {
    const world = this.#world;
    const { startsStatic = false, initialVoters } = world.plan.voterChanges ?? {};
    const isUpgraded = ({ disk, hasLostDisk }: ControllerHost): boolean => {
      const [, first] = voterSetsOf(world, disk.log);
      if (hasLostDisk || first === undefined) return hasLostDisk;
      return first.offset < disk.durableEndOffset && this.#isCommitted(disk.log, first.offset);
    };
    return startsStatic && !world.hosts.slice(0, initialVoters).every(isUpgraded);
  }

  /** Identifies the voters while no change can take effect; null otherwise. */
  get settledOffset(): number | null {
    return this.#possibleSets([]).length === 1 ? (this.#committed?.offset ?? null) : null;
  }

  #request(minVoters: number): void {
    const world = this.#world;
    const { damage, hosts } = world;
    if (!world.allowsFaults || damage.hasCopy || this.#unansweredCount >= MAX_PENDING) return;
    const { voters } = this;
    const host = pick(this.#prng, hosts);
    const listed = voters.find(({ id }) => id === host.id);
    const own = { id: host.id, directoryId: host.directoryId };
    const change: Change = { kind: listed ? "remove" : "add", voter: listed ?? own };
    if (listed?.directoryId === host.directoryId && voters.length <= minVoters) return;
    if (!this.isMinority(damage.damagedHosts(), [change])) return;
    if (!this.isMinority(damage.clocks.steppedHosts, [change])) return;
    this.#send(change, this.#anyLeaderId());
  }

  /** A replaced leader may still take itself for the leader. */
  #anyLeaderId(): number {
    const { hosts } = this.#world;
    const leaders = hosts.filter(({ instance }) => instance?.node.parts?.replica.isLeader);
    return pick(this.#prng, leaders.length > 0 ? leaders : hosts).id;
  }

  #upgrade(): void {
    const world = this.#world;
    const link = new KafkaLink(world, ADMINISTRATOR_ID, this.#anyLeaderId());
    const featureUpdates = [{ feature: "kraft.version", maxVersionLevel: 1, upgradeType: 1 }];
    link.call("updateFeatures", { featureUpdates }, (response) => {
      link.close();
      world.trace.log("voters", () => `upgrade: ${response?.errorMessage ?? response?.errorCode}`);
      if (response !== null) world.countResponse("updateFeatures", response.errorCode);
      if (response?.errorCode === ErrorCode.NONE) world.coverage.count("voters: upgraded");
    });
  }

  #send(change: Change, controllerId: number): void {
    const world = this.#world;
    const { id: voterId, directoryId: voterDirectoryId } = change.voter;
    const { clusterId, controllers } = world.document;
    const api = `${change.kind}RaftVoter` as const;
    const link = new KafkaLink(world, ADMINISTRATOR_ID, controllerId);
    const onResponse = (response: { errorCode: number; errorMessage: string | null } | null) => {
      this.#unansweredCount -= 1;
      link.close();
      const result = response === null ? "unknown" : (response.errorMessage ?? response.errorCode);
      world.trace.log("voters", () => `${change.kind} ${voterId} at ${controllerId}: ${result}`);
      if (response === null) {
        world.scheduler.after(IN_TRANSIT_MS, () => this.#pending.delete(change));
        return;
      }
      this.#pending.delete(change);
      world.countResponse(api, response.errorCode);
      if (response.errorCode === ErrorCode.NONE)
        world.coverage.count(`voters: ${this.voters.length}`);
    };
    this.#pending.add(change);
    this.#unansweredCount += 1;
    const request = { clusterId, voterId, voterDirectoryId };
    const listeners = controllers
      .filter(({ id }) => id === voterId)
      .map(({ host, port }) => ({ name: "QUORUM", host, port }));
    if (api === "removeRaftVoter") link.call(api, request, onResponse);
    else link.call(api, { ...request, listeners, timeoutMs: 1000 }, onResponse);
  }

  /** The committed voters, and then the uncommitted ones of all logs. */
  #setsInLogs(): Voters[] {
    const world = this.#world;
    const uncommitted: Voters[] = [];
    for (const { disk } of world.hosts) {
      for (const set of voterSetsOf(world, disk.log)) {
        const isCommitted = set.offset < 0 || this.#isCommitted(disk.log, set.offset);
        if (isCommitted && set.offset > (this.#committed?.offset ?? -2)) this.#committed = set;
        else if (set.offset >= world.committedEndOffset) uncommitted.push(set.voters);
      }
    }
    return [this.#committed?.voters ?? [], ...uncommitted];
  }

  #isCommitted(log: IndexedLog, offset: number): boolean {
    return (
      log.entryAt(offset)?.epoch === this.#world.checker.committedHistory.entryAt(offset)?.epoch
    );
  }

  /** The sets in the logs, and what the pending changes can make of them in any order. */
  #possibleSets(further: readonly Change[]): Voters[] {
    const { hosts, plan } = this.#world;
    const textOf = (voters: Voters): string => voters.map(nameOf).sort().join();
    const sets = new Map(this.#setsInLogs().map((voters) => [textOf(voters), voters]));
    for (const voters of sets.values()) {
      const own = plan.voterChanges?.autoJoins ? hosts.map((host) => autoJoin(host, voters)) : [];
      for (const change of [...this.#pending, ...further, ...own]) {
        const next = applied(voters, change);
        if (next.length > 0 && !sets.has(textOf(next))) sets.set(textOf(next), next);
      }
    }
    return [...sets.values()];
  }
}

/** What a controller with auto-join requests for itself. */
function autoJoin({ id, directoryId }: ControllerHost, voters: Voters): Change {
  const previous = voters.find((voter) => voter.id === id && voter.directoryId !== directoryId);
  return previous
    ? { kind: "remove", voter: previous }
    : { kind: "add", voter: { id, directoryId } };
}

function applied(voters: Voters, { kind, voter }: Change): Voters {
  if (kind === "remove") return voters.filter((one) => nameOf(one) !== nameOf(voter));
  return voters.some(({ id }) => id === voter.id) ? voters : [...voters, voter];
}
