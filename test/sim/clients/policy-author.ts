/**
 * Sets and deletes topic policies, and protects and exempts topics. After the faults it deletes
 * all, so that writes can resume.
 */

import type { Prng } from "../../../src/base/prng.ts";
import type { PolicyBound, TopicPolicy } from "../../../src/state/model/topic-policy.ts";
import type { PolicyChange } from "../../../src/state/policies/decide-policy-change.ts";
import { pick } from "../pick.ts";
import type { World } from "../world/world.ts";
import { TOPIC_NAMES } from "./client.ts";

const CLIENT_ID = 7500;
const PAUSE_MS = 150;
/** A total must also stay right while its policy lasts through many changes of topics. */
const LONG_PAUSE_MS = 1500;
const FIRST_CHANGE_MS = 1000;
/** No policy may prevent the topic of `disk-operator.ts`. */
const FIRST_CHANGE_WITH_DISKS_MS = 3000;
const NAMES = ["first", "second"];
const ALL_NAMES = [...NAMES, ...TOPIC_NAMES.map((topic) => `protect-${topic}`)];

export class PolicyAuthor {
  readonly #world: World;
  readonly #prng: Prng;
  #openCalls = 0;
  /** The policies that may exist after the faults. */
  readonly #remaining = [...ALL_NAMES];

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  start(): void {
    const { hasPolicies, replacesDisks } = this.#world.plan;
    if (hasPolicies) this.#next(replacesDisks ? FIRST_CHANGE_WITH_DISKS_MS : FIRST_CHANGE_MS);
  }

  #next(delayMs: number): void {
    this.#world.lulls.after(delayMs, () => {
      const { isHealed } = this.#world;
      if (isHealed) this.#deleteRemaining();
      else this.#send(this.#drawChange());
      const pauseMs = !isHealed && this.#prng.below(6) === 0 ? LONG_PAUSE_MS : PAUSE_MS;
      if (this.#remaining.length > 0) this.#next(this.#prng.below(2 * pauseMs));
    });
  }

  #deleteRemaining(): void {
    // An open call could still set a policy.
    if (this.#openCalls > 0) return;
    for (const name of this.#remaining) {
      this.#send({ what: "delete", name }, () => {
        this.#remaining.splice(this.#remaining.indexOf(name), 1);
      });
    }
  }

  #drawChange(): PolicyChange {
    const prng = this.#prng;
    const topic = pick(prng, TOPIC_NAMES);
    return pick<PolicyChange>(prng, [
      { what: "set", policy: this.#drawPolicy(topic) },
      { what: "set", policy: this.#drawPolicy(topic) },
      { what: "delete", name: pick(prng, NAMES) },
      { what: "delete", name: `protect-${topic}` },
      { what: "protect", topic },
      { what: "unprotect", topic },
    ]);
  }

  #drawPolicy(topic: string): Extract<PolicyChange, { what: "set" }>["policy"] {
    const prng = this.#prng;
    const atMost = (name: string, max: number) => bound(name, null, String(max));
    const bounds = [
      atMost("partitions", 2 + prng.below(4)),
      atMost("max_topics", 2 + prng.below(2)),
      atMost("max_partitions", 6 + prng.below(6)),
      bound("replication_factor", "2", null),
      bound("min.insync.replicas", "2", null),
    ];
    return {
      name: pick(prng, NAMES),
      ...pick<Pick<TopicPolicy, "patternType" | "pattern">>(prng, [
        { patternType: "PREFIXED", pattern: "" },
        { patternType: "PREFIXED", pattern: "" },
        { patternType: "PREFIXED", pattern: topic.slice(0, 1) },
        { patternType: "LITERAL", pattern: topic },
      ]),
      action: pick(prng, ["block", "block", "warn"] as const),
      deletionProtection: prng.below(4) === 0,
      bounds: bounds.filter(() => prng.below(5) < 2),
      namePrefixes: [],
    };
  }

  #send(change: PolicyChange, onChanged?: () => void): void {
    const { gateway, leader, trace, coverage } = this.#world;
    const request = { kind: "change-policy", sender: null, change } as const;
    this.#openCalls += 1;
    gateway.call(CLIENT_ID, leader?.id ?? 1, request, (reply) => {
      this.#openCalls -= 1;
      trace.log("policies", () => `${JSON.stringify(change)}: ${reply?.kind ?? "unknown"}`);
      if (reply?.kind !== "policy-changed") return;
      coverage.count(`policy: ${change.what}`);
      onChanged?.();
    });
  }
}

function bound(name: string, min: string | null, max: string | null) {
  return { name, min, max, allowed: [] } satisfies PolicyBound;
}
