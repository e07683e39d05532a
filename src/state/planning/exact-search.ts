/**
 * Turns the result of the local search into the optimum, which can need chains of moves. Each choice is a unit of flow along
 * partition -> rack of the partition -> broker of the topic -> broker -> sink. A cost that rises with the flow evens out each layer.
 */

import type { Steps } from "../../base/steps.ts";
import { type Choice, Counts, type Distribution, type TopicRange } from "./distribution.ts";
import { Cost, type Effort } from "./effort.ts";
import { type FlowEdge, FlowNetwork, type FlowNode } from "./flow-network.ts";

/** The candidates of all partitions that can change. It limits the network to about 3 MB. */
const MAX_CANDIDATES = 12_000;

/** Each priority outweighs the lower ones, and the sums remain exact in a double. */
const Weight = { RACK: 2 ** 44, TOPIC: 2 ** 28, TOTAL: 2 ** 8, COPY: 1 } as const;

/** Changes nothing if the problem is too large. */
export function* searchExactly(problem: Distribution, effort: Effort): Steps<void> {
  const topics = yield* openTopics(problem, effort);
  if (topics === null) return;
  const network = new FlowNetwork();
  const sink = network.addNode();
  const brokerNode = layer(network, () => sink, problem.totals, Weight.TOTAL);
  const open: { partition: number; edges: (FlowEdge | null)[] }[] = [];
  for (const { start, end } of topics) {
    const inTopic = new Counts();
    const partitions: number[] = [];
    for (let partition = start; partition < end; partition++) {
      inTopic.addAll(problem.chosenBy(partition), 1);
      if (isOpen(problem.choiceOf(partition))) partitions.push(partition);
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

/** The topics with partitions that can change; null if they have too many candidates. */
function* openTopics(problem: Distribution, effort: Effort): Steps<TopicRange[] | null> {
  const topics: TopicRange[] = [];
  let candidates = 0;
  for (const topic of problem.topics()) {
    const earlier = candidates;
    for (let partition = topic.start; partition < topic.end; partition++) {
      const choice = problem.choiceOf(partition);
      if (isOpen(choice)) candidates += choice.candidates.length;
      if (candidates > MAX_CANDIDATES) return null;
      effort.add(choice.size * Cost.REPLICA);
      if (effort.isPauseDue) yield* effort.pause();
    }
    if (candidates > earlier) topics.push(topic);
  }
  return topics;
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

/** Returns the edge of each candidate, or null if it is fixed. */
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
