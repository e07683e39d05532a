/**
 * Solves the minimum-cost flow problem for `exact-search.ts`. It starts from a valid flow, and
 * keeps sending one unit around a cycle of negative cost until there is none (Klein, 1967). It
 * finds those cycles by running Bellman-Ford, and following the parent edges.
 */

import type { Steps } from "../../base/steps.ts";
import { Cost, type Effort } from "./effort.ts";

export interface FlowNode {
  distance: number;
  /** The edge that has last lowered the distance, in either direction. */
  parent: FlowEdge | null;
  /** The last walk along the parents that has reached this node. */
  walk: number;
}

export interface FlowEdge {
  readonly from: FlowNode;
  readonly to: FlowNode;
  flow: number;
  /**
   * One more unit costs `cost + slope * flow`. An edge without a slope carries at most one unit.
   */
  readonly cost: number;
  readonly slope: number;
}

export class FlowNetwork {
  readonly #nodes: FlowNode[] = [];
  readonly #edges: FlowEdge[] = [];
  #walks = 0;

  addNode(): FlowNode {
    const node = { distance: 0, parent: null, walk: 0 };
    this.#nodes.push(node);
    return node;
  }

  addEdge(edge: FlowEdge): FlowEdge {
    this.#edges.push(edge);
    return edge;
  }

  /**
   * Reroutes the flow until its cost is minimal. Each node's inflow minus outflow stays the same.
   */
  *minimizeCost(effort: Effort): Steps<void> {
    while (this.#relax()) {
      this.#cancelCycles();
      // Paths use edges in both directions, so alternating the order saves rounds.
      this.#edges.reverse();
      effort.add((this.#edges.length + this.#nodes.length) * Cost.EDGE);
      yield* effort.pause();
    }
  }

  /** Returns whether a distance has changed. */
  #relax(): boolean {
    let hasChanged = false;
    const reach = (node: FlowNode, distance: number, edge: FlowEdge): void => {
      if (distance >= node.distance) return;
      node.distance = distance;
      node.parent = edge;
      hasChanged = true;
    };
    for (const edge of this.#edges) {
      const { from, to, flow, cost, slope } = edge;
      if (slope > 0 || flow === 0) reach(to, from.distance + cost + slope * flow, edge);
      if (flow > 0) reach(from, to.distance - cost - slope * (flow - 1), edge);
    }
    return hasChanged;
  }

  #cancelCycles(): void {
    const firstWalk = this.#walks + 1;
    for (let node of this.#nodes) {
      this.#walks += 1;
      while (node.walk < firstWalk && node.parent !== null) {
        node.walk = this.#walks;
        node = otherEnd(node.parent, node);
      }
      if (node.walk !== this.#walks) continue;
      for (let edge = node.parent; edge !== null; edge = node.parent) {
        edge.flow += edge.to === node ? 1 : -1;
        node.parent = null;
        node = otherEnd(edge, node);
      }
    }
  }
}

function otherEnd({ from, to }: FlowEdge, node: FlowNode): FlowNode {
  return node === to ? from : to;
}
