// Chooses the moves for `rebalance --by size`. It keeps moving or swapping replicas between a
// fuller and an emptier broker until the brokers hold about the same number of bytes, or no move is
// worthwhile. docs/internals/planning.md describes the method.

import { type Arrivals, NO_ARRIVALS, withArrival, withoutArrival } from "./copies.ts";
import { sumOf } from "./log-dirs.ts";

export interface SizedPartition {
  readonly bytes: number;
  readonly replicas: readonly number[];
  /** If true, the partition's bytes count towards its brokers, but its replicas may not move. */
  readonly isFixed: boolean;
}

export interface SizeProblem {
  /** The rack of each registered broker. */
  readonly racks: ReadonlyMap<number, string | null>;
  /** The brokers that are evened out. Replicas on others stay. */
  readonly brokerIds: readonly number[];
  readonly partitions: readonly SizedPartition[];
  /** Whether a broker may get these new replicas. */
  readonly canTake: (brokerId: number, arrivals: Arrivals) => boolean;
}

interface Item extends SizedPartition {
  /** The brokers of its replicas after the moves so far. */
  readonly planned: Broker[];
}

interface Broker {
  readonly id: number;
  readonly rack: string | null | undefined;
  /** The partitions on this broker that may move. */
  readonly items: Set<Item>;
  bytes: number;
  arrivals: Arrivals;
}

/** Tries to move bytes from the fuller broker to the emptier one. Returns whether it has. */
type Pass = (from: Broker, to: Broker) => boolean;

/** Two brokers count as even if they differ by at most this fraction of the mean. */
const TOLERANCE = 0.03;
/** A partition smaller than this fraction of the mean size is not worth moving. */
const NEGLIGIBLE = 0.01;
/** An exchange must relieve the fuller broker by this fraction of the bytes that it copies. */
const MIN_GAIN = 0.2;
/** Bounds the exchanges that are compared for two brokers. */
const MAX_CANDIDATES = 64;

/** Returns the new replicas of each partition. Equal problems give equal results. */
export function evenOutBytes(problem: SizeProblem): (readonly number[])[] {
  return new SizeSearch(problem).run();
}

class SizeSearch {
  readonly #problem: SizeProblem;
  readonly #items: Item[];
  readonly #brokers: Broker[];

  constructor(problem: SizeProblem) {
    const { racks, brokerIds, partitions } = problem;
    this.#problem = problem;
    const known = new Map<number, Broker>();
    const brokerOf = (id: number): Broker => {
      const rack = racks.get(id);
      const broker = known.get(id) ?? {
        id,
        rack,
        items: new Set(),
        bytes: 0,
        arrivals: NO_ARRIVALS,
      };
      known.set(id, broker);
      return broker;
    };
    this.#brokers = brokerIds.map(brokerOf);
    this.#items = partitions.map(({ bytes, replicas, isFixed }) => {
      return { bytes, replicas, isFixed, planned: replicas.map(brokerOf) };
    });
    const minBytes = NEGLIGIBLE * meanBytes(partitions);
    for (const item of this.#items) {
      for (const broker of item.planned) {
        broker.bytes += item.bytes;
        if (!item.isFixed && item.bytes > minBytes) broker.items.add(item);
      }
    }
  }

  /** Each step lowers the sum of the squared bytes of the brokers, so the search ends. */
  run(): number[][] {
    const mean = meanBytes(this.#brokers);
    const racks = Map.groupBy(this.#brokers, ({ rack }) => rack);
    const passes: Pass[] = [
      (from, to) => from.rack !== to.rack && this.#fill(from, to, mean),
      (from, to) =>
        from.rack === to.rack && this.#fill(from, to, meanBytes(racks.get(to.rack) ?? [])),
      (from, to) => this.#fill(from, to, meanBytes([from, to])),
      (from, to) => this.#exchange(from, to),
    ];
    while (passes.some((pass) => this.#tryPairs(pass, TOLERANCE * mean)));
    return this.#items.map(({ planned }) => planned.map(({ id }) => id));
  }

  #tryPairs(pass: Pass, toleranceBytes: number): boolean {
    const ascending = this.#brokers.toSorted((a, b) => a.bytes - b.bytes);
    let hasMoved = false;
    for (const from of ascending.toReversed())
      for (const to of ascending)
        if (from.bytes - to.bytes > toleranceBytes && pass(from, to)) hasMoved = true;
    return hasMoved;
  }

  /**
   * Moves the largest replicas with which neither broker crosses `level`, so that no byte is copied
   * in vain.
   */
  #fill(from: Broker, to: Broker, level: number): boolean {
    const room = () => Math.min(from.bytes - level, level - to.bytes);
    if (room() <= 0) return false;
    const before = from.bytes;
    for (const item of movable(from, to, room()))
      if (item.bytes <= room() && this.#fits(item, to)) this.#move(item, from, to);
    return from.bytes < before;
  }

  /** Makes the best move of one replica, or exchange of two, if it is worth its copies. */
  #exchange(from: Broker, to: Broker): boolean {
    const gap = from.bytes - to.bytes;
    const candidates = (source: Broker, target: Broker) =>
      movable(source, target)
        .slice(0, MAX_CANDIDATES)
        .filter((item) => this.#fits(item, target));
    const given = candidates(from, to);
    const returned = given.length === 0 ? [] : [null, ...candidates(to, from)];
    let best: { score: number; item: Item; other: Item | null } | null = null;
    for (const item of given) {
      for (const other of returned) {
        const shift = item.bytes - (other?.bytes ?? 0);
        const gain = Math.min(shift, gap - shift);
        const copies = addedBytes(item, from, to) + (other ? addedBytes(other, to, from) : 0);
        const score = gain - MIN_GAIN * copies;
        if (gain > 0 && score > (best?.score ?? 0)) best = { score, item, other };
      }
    }
    if (best === null) return false;
    this.#move(best.item, from, to);
    if (best.other !== null) this.#move(best.other, to, from);
    return true;
  }

  #fits({ replicas, bytes }: Item, { id, arrivals }: Broker): boolean {
    return replicas.includes(id) || this.#problem.canTake(id, withArrival(arrivals, bytes));
  }

  #move(item: Item, from: Broker, to: Broker): void {
    const { replicas, planned, bytes } = item;
    planned[planned.indexOf(from)] = to;
    from.items.delete(item);
    from.bytes -= bytes;
    if (!replicas.includes(from.id)) from.arrivals = withoutArrival(from.arrivals, bytes);
    to.items.add(item);
    to.bytes += bytes;
    if (!replicas.includes(to.id)) to.arrivals = withArrival(to.arrivals, bytes);
  }
}

/** The partitions that can move without making their rack spread worse, largest first. */
function movable(from: Broker, to: Broker, maxBytes = Number.POSITIVE_INFINITY): Item[] {
  const found: Item[] = [];
  for (const item of from.items) {
    if (item.bytes > maxBytes || item.planned.includes(to)) continue;
    let surplus = 0;
    for (const { rack } of item.planned)
      surplus += Number(rack === from.rack) - Number(rack === to.rack);
    if (surplus > 0 || from.rack === to.rack) found.push(item);
  }
  return found.sort((a, b) => b.bytes - a.bytes);
}

/** How many bytes a move adds to the plan. Redirecting a replica that is already moving is free. */
function addedBytes({ replicas, bytes }: Item, from: Broker, to: Broker): number {
  return bytes * (Number(replicas.includes(from.id)) - Number(replicas.includes(to.id)));
}

function meanBytes(all: readonly { readonly bytes: number }[]): number {
  return sumOf(all.map(({ bytes }) => bytes)) / all.length;
}
