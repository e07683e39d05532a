/**
 * Solves a `Distribution` by moving one replica at a time. `run` first makes the changes that the
 * goal requires and evens out each topic. It then evens out the brokers' totals, and finally makes
 * any move that still helps.
 *
 * That order saves copies, because a broker rarely gives away something that it later has to get
 * back. Each optional move strictly improves the solution, so the search ends, and planning again
 * from its result finds nothing to do.
 */

import { present } from "../../base/assert.ts";
import { Prng } from "../../base/prng.ts";
import type { Steps } from "../../base/steps.ts";
import { type Choice, Counts, type Distribution, type TopicRange } from "./distribution.ts";
import { Cost, type Effort } from "./effort.ts";

/** Restricts the moves that cost a copy. Other moves are always allowed. */
interface CopyRule {
  canGive(broker: number): boolean;
  canTake(broker: number): boolean;
}

const NO_COPIES: CopyRule = { canGive: () => false, canTake: () => false };
const ALL_COPIES: CopyRule = { canGive: () => true, canTake: () => true };

/**
 * Moves that merely save a copy are made only in this many passes. Each can enable another, so a
 * large plan would otherwise take dozens of passes over all partitions, for a few moves each.
 */
const MAX_SAVING_PASSES = 2;

/** What a move has to improve: this priority, or a higher one. */
type Purpose = "racks" | "topic" | "totals";

export class LocalSearch {
  readonly #problem: Distribution;
  readonly #effort: Effort;
  /** How many of the current topic's replicas each broker has. */
  readonly #inTopic = new Counts();
  /** How many of the current partition's replicas each rack has. */
  readonly #inRack = new Counts();
  /** The sum of the totals of the destinations in each rack. */
  readonly #rackTotals = new Counts();
  /** The destinations of each rack. */
  readonly #rackMembers: number[][] = [];
  /** Caches the emptiest destination in each rack. Reset to null whenever a count changes. */
  #emptiestOfRacks: number[] | null = null;
  /** The seed is constant, so equal metadata gives equal plans. */
  readonly #prng = Prng.fromNumber(0);
  #moves = 0;
  #isSavingCopies = true;

  constructor(problem: Distribution, effort: Effort) {
    this.#problem = problem;
    this.#effort = effort;
    for (const broker of problem.destinations) {
      const rack = this.#rackOf(broker);
      this.#rackMembers[rack] ??= [];
      this.#rackMembers[rack].push(broker);
    }
  }

  /** Runs the whole search, and returns whether it has moved anything. */
  *run(): Steps<boolean> {
    for (const topic of this.#problem.topics()) {
      yield* this.#count(topic);
      const moves = this.#moves;
      yield* this.#forEach(topic, (partition) => this.#satisfy(partition));
      yield* this.#levelTopic(topic, this.#moves > moves);
    }
    yield* this.#levelTotals();
    yield* this.settle();
    return this.#moves > 0;
  }

  /** Makes moves until none improves the spread. */
  *settle(): Steps<void> {
    // The search ends when it has visited all topics since its last move.
    let lastChanged = -1;
    let passes = 0;
    do {
      this.#isSavingCopies = passes < MAX_SAVING_PASSES;
      passes += 1;
      for (const topic of this.#problem.topics()) {
        if (topic.start === lastChanged && topic.end > topic.start) return;
        yield* this.#count(topic);
        while (yield* this.#improve(topic, ALL_COPIES)) lastChanged = topic.start;
      }
    } while (lastChanged >= 0);
  }

  /** Makes the changes that the goal and the racks require of a partition. */
  #satisfy(partition: number): void {
    const choice = this.#problem.choiceOf(partition);
    const { size, fixed, free, candidates } = choice;
    const former = this.#problem.chosenBy(partition);
    const chosen = fixed.length + free.length > size ? [...fixed] : [...fixed, ...free];
    if (chosen.length < size || former.length > size) {
      this.#choose(partition, chosen);
      while (chosen.length < size) {
        this.#countRacks(chosen, 1);
        const best = this.#best(candidates, chosen, free);
        this.#countRacks(chosen, -1);
        chosen.push(present(best, "the goal was checked for enough brokers"));
      }
      this.#choose(partition, chosen);
    } else if (this.#sharesRack(chosen)) {
      const fullestFirst = free.toSorted((a, b) => this.#compare(b, a));
      for (const from of fullestFirst) this.#tryMove(partition, choice, from, "racks");
    }
  }

  /** Lets the broker with the most replicas of the topic give one away, until no broker can. */
  *#levelTopic(topic: TopicRange, hasChanged: boolean): Steps<void> {
    if (!this.#isUneven(this.#inTopic)) return;
    if (hasChanged) yield* this.#improve(topic, NO_COPIES);
    const offers = yield* this.#offers(topic);
    while (offers.size > 0) {
      const from = this.#fullest(offers.keys());
      this.#effort.add(offers.size * Cost.BROKER);
      if (this.#inTopic.of(from) < this.#least(this.#inTopic) + 2) return;
      const partitions = offers.get(from) ?? [];
      for (
        let partition = partitions.pop();
        partition !== undefined;
        partition = partitions.pop()
      ) {
        if (this.#effort.isPauseDue) yield* this.#effort.pause();
        if (this.#tryMove(partition, this.#problem.choiceOf(partition), from, "topic")) break;
      }
      if (partitions.length === 0) offers.delete(from);
    }
  }

  /**
   * For each broker with too many of the topic's replicas, the partitions that it could give away.
   */
  *#offers(topic: TopicRange): Steps<Map<number, number[]>> {
    const offers = new Map<number, number[]>();
    const least = this.#least(this.#inTopic);
    yield* this.#forEach(topic, (partition) => {
      const { fixed } = this.#problem.choiceOf(partition);
      for (const broker of this.#problem.chosenBy(partition)) {
        if (this.#inTopic.of(broker) < least + 2 || fixed.includes(broker)) continue;
        const partitions = offers.get(broker);
        if (partitions === undefined) offers.set(broker, [partition]);
        else partitions.push(partition);
      }
    });
    // Without a shuffle, all brokers would give away the same partitions, and the new brokers would
    // share partitions only with each other.
    for (const partitions of offers.values()) {
      this.#prng.shuffle(partitions);
      this.#effort.add(partitions.length * Cost.EDGE);
      if (this.#effort.isPauseDue) yield* this.#effort.pause();
    }
    return offers;
  }

  /**
   * Evens out the brokers' totals, in passes with increasingly loose rules for who may give and
   * take. Racks of different sizes end up at different levels, so we compare each broker with its
   * rack's mean as well as the cluster's.
   */
  *#levelTotals(): Steps<void> {
    const { totals, destinations } = this.#problem;
    this.#rackTotals.clear();
    let sum = 0;
    for (const broker of destinations) {
      this.#rackTotals.add(this.#rackOf(broker), totals.of(broker));
      sum += totals.of(broker);
    }
    const aboveCluster = (broker: number) => totals.of(broker) - sum / destinations.length;
    const aboveRack = (broker: number) => {
      const rack = this.#rackOf(broker);
      return totals.of(broker) - this.#rackTotals.of(rack) / (this.#rackMembers[rack]?.length ?? 1);
    };
    const lower = (broker: number) => Math.min(aboveCluster(broker), aboveRack(broker));
    const rules: CopyRule[] = [
      { canGive: (from) => lower(from) >= 1, canTake: (to) => lower(to) <= -1 },
      {
        canGive: (from) => aboveCluster(from) >= 1 && aboveRack(from) >= 0,
        canTake: (to) => aboveCluster(to) < 0 && aboveRack(to) <= 0,
      },
      { canGive: (from) => aboveRack(from) >= 1, canTake: (to) => aboveRack(to) < 0 },
    ];
    if (this.#moves > 0) yield* this.#pass(NO_COPIES, () => this.#isUneven(totals));
    for (const rule of rules) {
      yield* this.#pass(
        rule,
        () => destinations.some(rule.canGive) && destinations.some(rule.canTake),
      );
    }
  }

  *#pass(rule: CopyRule, isUseful: () => boolean): Steps<void> {
    for (const topic of this.#problem.topics()) {
      this.#effort.add(this.#problem.destinations.length * Cost.BROKER);
      if (!isUseful()) return;
      yield* this.#count(topic);
      yield* this.#improve(topic, rule);
    }
  }

  /** Tries to move each replica of a topic once. Returns whether it has made a move. */
  *#improve(topic: TopicRange, rule: CopyRule): Steps<boolean> {
    const moves = this.#moves;
    yield* this.#forEach(topic, (partition) => {
      const choice = this.#problem.choiceOf(partition);
      const { size, fixed, free } = choice;
      if (fixed.length === size) return;
      const chosen = this.#problem.chosenBy(partition);
      const hasDropped = free.some((broker) => !chosen.includes(broker));
      for (const from of chosen) {
        if (fixed.includes(from)) continue;
        if (!free.includes(from)) this.#tryMove(partition, choice, from, "totals");
        else if (rule.canGive(from)) this.#tryMove(partition, choice, from, "totals", rule);
        else if (hasDropped)
          this.#tryMove(partition, { ...choice, candidates: free }, from, "totals");
      }
    });
    return this.#moves > moves;
  }

  /**
   * Replaces a broker with the best candidate if that serves the purpose, and returns whether it
   * did.
   */
  #tryMove(
    partition: number,
    { candidates, free }: Choice,
    from: number,
    purpose: Purpose,
    rule = ALL_COPIES,
  ): boolean {
    const chosen = this.#problem.chosenBy(partition);
    this.#countRacks(chosen, 1);
    this.#inRack.add(this.#rackOf(from), -1);
    const to = this.#best(candidates, chosen, free);
    const isBetter = to !== null && this.#gain(from, to, free, purpose) > 0 && rule.canTake(to);
    this.#inRack.add(this.#rackOf(from), 1);
    this.#countRacks(chosen, -1);
    if (isBetter) this.#choose(partition, chosen.with(chosen.indexOf(from), to));
    return isBetter;
  }

  /**
   * Positive if the move improves the highest priority that it affects. A move evens out two counts
   * only if the source has at least 2 more than the destination.
   */
  #gain(from: number, to: number, free: readonly number[], purpose: Purpose): number {
    const { totals } = this.#problem;
    const ofRacks = this.#inRack.of(this.#rackOf(from)) - this.#inRack.of(this.#rackOf(to));
    if (ofRacks !== 0 || purpose === "racks") return ofRacks;
    const ofTopic = this.#inTopic.of(from) - 1 - this.#inTopic.of(to);
    if (ofTopic !== 0 || purpose === "topic") return ofTopic;
    const ofTotals = totals.of(from) - 1 - totals.of(to);
    if (ofTotals !== 0 || !this.#isSavingCopies) return ofTotals;
    return Number(free.includes(to)) - Number(free.includes(from));
  }

  #best(
    candidates: readonly number[],
    chosen: readonly number[],
    free: readonly number[],
  ): number | null {
    const isAnyDestination = candidates === this.#problem.destinations;
    let best = isAnyDestination ? this.#emptiestDestination() : null;
    if (best === null || chosen.includes(best)) best = this.#emptiest(candidates, chosen);
    for (const broker of free) {
      if (best !== null && !chosen.includes(broker) && this.#compare(broker, best) === 0)
        best = broker;
    }
    this.#effort.add(chosen.length * Cost.REPLICA);
    return best;
  }

  #emptiestDestination(): number | null {
    this.#emptiestOfRacks ??= this.#rackMembers.map((members) => this.#emptiest(members, []) ?? 0);
    return this.#emptiest(this.#emptiestOfRacks, []);
  }

  #emptiest(brokers: readonly number[], except: readonly number[]): number | null {
    let best: number | null = null;
    for (const broker of brokers) {
      if ((best === null || this.#compare(broker, best) < 0) && !except.includes(broker))
        best = broker;
    }
    this.#effort.add(brokers.length * Cost.BROKER);
    return best;
  }

  #fullest(brokers: Iterable<number>): number {
    let best: number | null = null;
    for (const broker of brokers)
      if (best === null || this.#compare(broker, best) > 0) best = broker;
    return present(best, "there is a broker to compare");
  }

  /** Negative if `a` is the emptier broker. */
  #compare(a: number, b: number): number {
    const { totals } = this.#problem;
    const rackOfA = this.#rackOf(a);
    const rackOfB = this.#rackOf(b);
    return (
      (rackOfA === rackOfB ? 0 : this.#inRack.of(rackOfA) - this.#inRack.of(rackOfB)) ||
      this.#inTopic.of(a) - this.#inTopic.of(b) ||
      totals.of(a) - totals.of(b)
    );
  }

  #choose(partition: number, brokers: readonly number[]): void {
    const former = this.#problem.chosenBy(partition);
    this.#inTopic.addAll(former, -1);
    this.#inTopic.addAll(brokers, 1);
    for (const broker of former) this.#rackTotals.add(this.#rackOf(broker), -1);
    for (const broker of brokers) this.#rackTotals.add(this.#rackOf(broker), 1);
    this.#problem.choose(partition, brokers);
    this.#emptiestOfRacks = null;
    this.#moves += 1;
  }

  #count(topic: TopicRange): Steps<void> {
    this.#inTopic.clear();
    this.#emptiestOfRacks = null;
    this.#effort.add(this.#problem.racks.length * Cost.BROKER);
    return this.#forEach(topic, (partition) =>
      this.#inTopic.addAll(this.#problem.chosenBy(partition), 1),
    );
  }

  *#forEach({ start, end }: TopicRange, visit: (partition: number) => void): Steps<void> {
    for (let partition = start; partition < end; partition++) {
      visit(partition);
      this.#effort.add(3 * Cost.REPLICA);
      if (this.#effort.isPauseDue) yield* this.#effort.pause();
    }
  }

  #isUneven(counts: Counts): boolean {
    const least = this.#least(counts);
    return this.#problem.destinations.some((broker) => counts.of(broker) >= least + 2);
  }

  #least(counts: Counts): number {
    const { destinations } = this.#problem;
    this.#effort.add(destinations.length * Cost.BROKER);
    let least = counts.of(destinations[0] ?? 0);
    for (const broker of destinations) least = Math.min(least, counts.of(broker));
    return least;
  }

  #sharesRack(brokers: readonly number[]): boolean {
    return brokers.some((a) => brokers.some((b) => a !== b && this.#rackOf(a) === this.#rackOf(b)));
  }

  #countRacks(brokers: readonly number[], change: number): void {
    for (const broker of brokers) this.#inRack.add(this.#rackOf(broker), change);
  }

  #rackOf(broker: number): number {
    return this.#problem.racks[broker] ?? 0;
  }
}
