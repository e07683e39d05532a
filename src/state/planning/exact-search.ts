/**
 * Improves the plan that `local-search.ts` has found. Some improvements need a chain of moves, such
 * as one from broker 11 to 12 and another from 12 to 13, which trying single moves cannot find.
 *
 * Each partition chooses some brokers from its candidates (`distribution.ts`). We solve this as a
 * minimum-cost flow, in which each chosen broker is one unit of flow along the path partition ->
 * (partition, rack) -> (topic, broker) -> broker -> sink. Each additional unit on an edge costs
 * more than the last, so the cheapest flow is the most even one.
 */

import { Prng } from "../../base/prng.ts";
import type { Steps } from "../../base/steps.ts";
import { type Choice, Counts, type Distribution, type TopicRange } from "./distribution.ts";
import { Cost, type Effort } from "./effort.ts";
import { type FlowEdge, FlowNetwork, type FlowNode } from "./flow-network.ts";

/** The most candidates in one network, summed over its partitions. That takes about 3 MB. */
const NETWORK_CANDIDATES = 12_000;
/** A larger problem is split into several networks. This limits their number, and so the time. */
const MAX_NETWORKS = 16;
const MAX_ROUNDS = 4;

/** Consecutive partitions of a topic that fit into one network. */
interface Piece {
  readonly topic: TopicRange;
  readonly start: number;
  readonly end: number;
  candidates: number;
}

/**
 * The weights of the four priorities in `distribution.ts`. Each outweighs those after it, and their
 * sums remain exact in a double.
 */
const Weight = { RACK: 2 ** 44, TOPIC: 2 ** 28, TOTAL: 2 ** 8, COPY: 1 } as const;

/**
 * Finds the optimum if the problem fits in one network. A larger problem is improved in random
 * groups of topics, and a very large one is skipped. Returns whether it has searched.
 *
 * A different grouping could always find a few more moves. We therefore search in groups only if
 * the local search has found moves anyway, which `hasMoves` tells us.
 */
export function* searchExactly(
  problem: Distribution,
  hasMoves: boolean,
  effort: Effort,
): Steps<boolean> {
  const pieces = yield* openPieces(
    problem,
    NETWORK_CANDIDATES * (hasMoves ? MAX_NETWORKS : 1),
    effort,
  );
  if (pieces.length === 0) return false;
  const networks = grouped(pieces).length;
  const rounds = networks === 1 ? 1 : Math.min(MAX_NETWORKS / networks, MAX_ROUNDS);
  const prng = Prng.fromNumber(0);
  for (let round = 0; round < rounds; round++) {
    prng.shuffle(pieces);
    for (const group of grouped(pieces)) yield* optimize(problem, group, effort);
  }
  return true;
}

/**
 * Packs the pieces into groups that each fit in one network. A network can contain a topic only
 * once, so each piece of a split topic starts a new group.
 */
function grouped(pieces: readonly Piece[]): Piece[][] {
  const groups: Piece[][] = [];
  let room = 0;
  for (const piece of pieces) {
    const isWholeTopic = piece.start === piece.topic.start && piece.end === piece.topic.end;
    if (piece.candidates > room || !isWholeTopic) {
      groups.push([]);
      room = NETWORK_CANDIDATES;
    }
    groups.at(-1)?.push(piece);
    room -= piece.candidates;
  }
  return groups;
}

/** Finds the best choices of some partitions while all others keep theirs. */
function* optimize(problem: Distribution, pieces: readonly Piece[], effort: Effort): Steps<void> {
  const network = new FlowNetwork();
  const sink = network.addNode();
  const brokerNode = layer(network, () => sink, problem.totals, Weight.TOTAL);
  const open: { partition: number; edges: (FlowEdge | null)[] }[] = [];
  for (const { topic, start, end } of pieces) {
    const inTopic = new Counts();
    const partitions: number[] = [];
    for (let partition = topic.start; partition < topic.end; partition++) {
      inTopic.addAll(problem.chosenBy(partition), 1);
      const isInPiece = partition >= start && partition < end;
      if (isInPiece && isOpen(problem.choiceOf(partition))) partitions.push(partition);
      effort.add(3 * Cost.REPLICA);
      if (effort.isPauseDue) yield* effort.pause();
    }
    const topicNode = layer(network, brokerNode, inTopic, Weight.TOPIC);
    for (const partition of partitions) {
      const edges = addPartition(network, problem, partition, topicNode);
      open.push({ partition, edges });
      effort.add(edges.length * Cost.REPLICA);
      yield* effort.pause();
    }
  }
  yield* network.minimizeCost(effort);
  for (const { partition, edges } of open) {
    const { fixed, candidates } = problem.choiceOf(partition);
    problem.choose(partition, [...fixed, ...candidates.filter((_, i) => edges[i]?.flow === 1)]);
    yield;
  }
}

function isOpen({ size, fixed }: Choice): boolean {
  return fixed.length < size;
}

/** Splits the topics that can change into pieces. Returns none if the problem is too large. */
function* openPieces(problem: Distribution, maxCandidates: number, effort: Effort): Steps<Piece[]> {
  const pieces: Piece[] = [];
  let total = 0;
  for (const topic of problem.topics()) {
    let piece: Piece = { topic, ...topic, candidates: 0 };
    for (let partition = topic.start; partition < topic.end; partition++) {
      const choice = problem.choiceOf(partition);
      const candidates = isOpen(choice) ? choice.candidates.length : 0;
      total += candidates;
      if (total > maxCandidates || pieces.length > NETWORK_CANDIDATES) return [];
      if (piece.candidates + candidates > NETWORK_CANDIDATES) {
        pieces.push({ ...piece, end: partition });
        piece = { ...piece, start: partition, candidates: 0 };
      }
      piece.candidates += candidates;
      effort.add(choice.size * Cost.REPLICA);
      if (effort.isPauseDue) yield* effort.pause();
    }
    if (piece.candidates > 0) pieces.push(piece);
  }
  return pieces;
}

type Layer = (broker: number) => FlowNode;

/** Creates the node of a broker on demand, with its edge to the next layer. */
function layer(network: FlowNetwork, next: Layer, flows: Counts, slope: number): Layer {
  const nodes = new Map<number, FlowNode>();
  return (broker) => {
    let from = nodes.get(broker);
    if (from === undefined) {
      from = network.addNode();
      nodes.set(broker, from);
      network.addEdge({ from, to: next(broker), flow: flows.of(broker), cost: 0, slope });
    }
    return from;
  };
}

/** Adds a partition to the network. Returns an edge for each candidate, or null for a fixed one. */
function addPartition(
  network: FlowNetwork,
  problem: Distribution,
  partition: number,
  topicNode: Layer,
): (FlowEdge | null)[] {
  const { racks } = problem;
  const { fixed, free, candidates } = problem.choiceOf(partition);
  const chosen = problem.chosenBy(partition);
  const source = network.addNode();
  const rackNodes = new Map<number | undefined, FlowNode>();
  return candidates.map((broker) => {
    if (fixed.includes(broker)) return null;
    let rackNode = rackNodes.get(racks[broker]);
    if (rackNode === undefined) {
      rackNode = network.addNode();
      rackNodes.set(racks[broker], rackNode);
      const flow = chosen.filter((other) => racks[other] === racks[broker]).length;
      network.addEdge({ from: source, to: rackNode, flow, cost: 0, slope: Weight.RACK });
    }
    const flow = chosen.includes(broker) ? 1 : 0;
    const cost = free.includes(broker) ? 0 : Weight.COPY;
    return network.addEdge({ from: rackNode, to: topicNode(broker), flow, cost, slope: 0 });
  });
}
