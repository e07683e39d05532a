/**
 * Deployments that name new super users, roll back to earlier ones, or leave the authorizer out.
 * Some controllers miss a deployment, and keep an older one even when they restart. No controller
 * may serve with older values than were committed, and the last deployment must take effect.
 */

import { Prng } from "../../../src/base/prng.ts";
import { ADMIN_PRINCIPAL } from "../../../src/controller/config/administrator.ts";
import {
  AUTHORIZER,
  omittedValues,
  type PropertyValues,
  SUPER_USERS,
  valuesToKeep,
} from "../../../src/controller/config/kept-properties.ts";
import type { NodeOptions } from "../../../src/controller/node/part-event.ts";
import { pick } from "../pick.ts";
import { type Plan, SUPER_USERS as USUAL_SUPER_USERS } from "../plan.ts";
import type { ControllerHost } from "../world/controller-host.ts";
import type { ControllerInstance } from "../world/controller-instance.ts";
import type { World } from "../world/world.ts";

const STREAM = 42;
const KEPT = "protections-are-kept";

export function withDeployments(plan: Plan): Plan {
  return { ...plan, hasDeployments: true };
}

export class Deployments {
  readonly #world: World;
  /** The super users of each deployment so far; null if it names none. */
  readonly #named: (string | null)[] = [superUsersOf(0)];
  /** The deployment of each host that has got beyond the first. */
  readonly #deployed = new Map<number, number>();
  /** Each committed record, with the earliest deployment that explains it. */
  readonly #committed: { readonly offset: number; readonly deployment: number }[] = [];
  /** The committed offset that each instance had applied after its previous transaction. */
  readonly #applied = new WeakMap<ControllerInstance, number>();
  #checkedBatches = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** What a host passes to a new node, if it would otherwise pass `properties`. */
  optionsOf(id: number, properties: PropertyValues): Pick<NodeOptions, "properties" | "kept"> {
    const { plan, isRestored } = this.#world;
    if (!plan.hasDeployments) return { properties };
    // A simulated broker does not copy extension records, so the operator names the values again.
    const named = this.#named[isRestored ? 0 : (this.#deployed.get(id) ?? 0)] ?? null;
    if (named !== null) return { properties: { ...properties, [SUPER_USERS]: named }, kept: {} };
    return { properties: omittedValues(properties, { [AUTHORIZER]: "" }), kept: {} };
  }

  start(): void {
    const { plan, scheduler } = this.#world;
    if (!plan.hasDeployments) return;
    const prng = Prng.fromNumber(plan.seed * 4096 + STREAM);
    const next = (): void => {
      if (this.#world.isHealed) return;
      if (this.#world.allowsFaults) this.#deploy(prng);
      scheduler.after(500 + prng.below(5000), next);
    };
    scheduler.after(1500, next);
  }

  /** Gives the last deployment to the controllers that have missed it. */
  finish(): void {
    for (const host of this.#world.hosts) this.#update(host, 0);
  }

  /** To be called after each transaction. */
  observe(instance: ControllerInstance): void {
    const world = this.#world;
    const { parts } = instance.node;
    if (!world.plan.hasDeployments || world.isRestored || parts === null) return;
    this.#readCommitted();
    const { metadata, leadership, replica, settings, keeper } = parts;
    // The newest leader has every committed record, even before it knows that they are committed.
    const isNewest = leadership.isActive && replica.epoch >= this.#lastCommittedEpoch();
    const endOffset = isNewest ? Infinity : (this.#applied.get(instance) ?? 0);
    this.#applied.set(instance, metadata.committedEndOffset);
    const last = this.#committed.findLast(({ offset }) => offset < endOffset);
    if (last === undefined || (keeper?.stored === null && !leadership.isActive)) return;
    const { properties } = settings.config;
    const hasAuthorizer = properties.get(AUTHORIZER) === world.plan.properties[AUTHORIZER];
    const superUsers = properties.get(SUPER_USERS) ?? "";
    if (hasAuthorizer && this.#named.includes(superUsers, last.deployment)) return;
    const values = JSON.stringify(valuesToKeep(Object.fromEntries(properties)));
    world.stop(KEPT, `${instance.host.id} runs with ${values} after deployment ${last.deployment}`);
  }

  /** To be called when the quorum has been idle for a while. */
  checkInForce(): void {
    const world = this.#world;
    const named = this.#named.at(-1);
    if (!world.plan.hasDeployments || named === null) return;
    for (const { id, instance } of world.hosts) {
      const superUsers = instance?.node.parts?.keeper?.stored?.values[SUPER_USERS];
      if (superUsers !== named) world.stop("deployment-takes-effect", `${id} keeps ${superUsers}`);
    }
  }

  #deploy(prng: Prng): void {
    const world = this.#world;
    const kind = pick(prng, ["new values", "rollback", "omission"] as const);
    // Until the first values are committed, nothing keeps the authorizer that the clients expect.
    if (kind === "omission" && this.#committed.length === 0) return;
    const named = {
      "new values": superUsersOf(this.#named.length),
      rollback: pick(prng, this.#named),
      omission: null,
    }[kind];
    this.#named.push(named);
    world.trace.log("deployment", () => `${this.#named.length - 1} names ${named}`);
    world.coverage.count(`deployment: ${kind}`);
    for (const host of world.hosts) {
      // Voters that have missed it could become a majority by the removal of the others.
      const isMissed = world.plan.voterChanges === undefined && prng.below(3) === 0;
      if (isMissed) world.coverage.count("deployment: missed");
      else this.#update(host, prng.below(300));
    }
  }

  #update(host: ControllerHost, downMs: number): void {
    const newest = this.#named.length - 1;
    if ((this.#deployed.get(host.id) ?? 0) === newest) return;
    this.#deployed.set(host.id, newest);
    host.endStaleInstance();
    if (host.instance !== null)
      this.#world.faults.inject({ kind: "crash", target: host.id, downMs });
  }

  #lastCommittedEpoch(): number {
    return this.#world.checker.committedHistory.batches.at(-1)?.leaderEpoch ?? 0;
  }

  #readCommitted(): void {
    const history = this.#world.checker.committedHistory;
    for (const { baseOffset: offset } of history.batches.slice(this.#checkedBatches)) {
      const [record] = history.entryAt(offset)?.records ?? [];
      if (record?.type !== "keptProperties") continue;
      const value = record.data.properties.find(({ name }) => name === SUPER_USERS)?.value ?? "";
      const previous = this.#committed.at(-1)?.deployment ?? 0;
      const deployment = this.#named.indexOf(value, previous);
      if (deployment < 0) this.#world.stop(KEPT, `${value} has undone deployment ${previous}`);
      this.#committed.push({ offset, deployment });
    }
    this.#checkedBatches = history.batches.length;
  }
}

function superUsersOf(deployment: number): string {
  return [...USUAL_SUPER_USERS, ADMIN_PRINCIPAL, `User:deployed-${deployment}`].join(";");
}
