// The voters as the host of a node knows them. The host adds them to replies, and shares them with
// its isolate, so that gateways and peers find a controller that was added later.

import type { ControllerNode } from "../../../src/controller/node/node-event.ts";
import type { Env } from "../../bindings/env.ts";
import { learnVoters, type VoterView, viewOf } from "../../bindings/voter-view.ts";

export class KnownVoters {
  readonly #node: ControllerNode;
  readonly #env: Env;
  #view: VoterView | undefined;

  constructor(node: ControllerNode, env: Env) {
    this.#node = node;
    this.#env = env;
  }

  /** The voters and the leader at the last `update`. Undefined for a controller without records. */
  get view(): VoterView | undefined {
    return this.#view;
  }

  /** To be called at the start of the node, and after each `QuorumChange`. */
  update(): void {
    this.#view = viewOf(this.#node.knownQuorum());
    learnVoters(this.#view, this.#env);
  }
}
