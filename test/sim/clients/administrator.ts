/** Changes every kind of metadata, one random request after the other. */

import type { Prng } from "../../../src/base/prng.ts";
import { AclEnforcement } from "../administration/acl-enforcement.ts";
import { AclRequests } from "../administration/acl-requests.ts";
import { AdminClient } from "../administration/admin-client.ts";
import type { Area } from "../administration/area.ts";
import { ConfigRequests } from "../administration/config-requests.ts";
import { CredentialRequests } from "../administration/credential-requests.ts";
import { ElectionRequests } from "../administration/election-requests.ts";
import { FeatureRequests } from "../administration/feature-requests.ts";
import { InvalidEnvelopes } from "../administration/invalid-envelopes.ts";
import { QuotaRequests } from "../administration/quota-requests.ts";
import { ReassignmentRequests } from "../administration/reassignment-requests.ts";
import { TokenRequests } from "../administration/token-requests.ts";
import { TopicRequests } from "../administration/topic-requests.ts";
import type { World } from "../world/world.ts";

const PAUSE_MS = 120;

export class Administrator {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #areas: readonly Area[];

  constructor(world: World, id: number, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    const admin = new AdminClient(world, id, prng);
    const moves = new ReassignmentRequests(admin);
    this.#areas = [
      new ConfigRequests(admin),
      new ConfigRequests(admin),
      new AclRequests(admin),
      new AclEnforcement(admin),
      new AclEnforcement(admin),
      new AclEnforcement(admin),
      new QuotaRequests(admin),
      new CredentialRequests(admin),
      new TokenRequests(admin),
      moves,
      moves,
      new ElectionRequests(admin),
      new TopicRequests(admin),
      new FeatureRequests(admin),
      new InvalidEnvelopes(admin),
    ];
  }

  start(): void {
    this.#world.lulls.after(this.#prng.below(2 * PAUSE_MS * this.#world.pauseFactor), () => {
      if (this.#world.isOver) return;
      this.#areas[this.#prng.below(this.#areas.length)]?.act();
      this.start();
    });
  }

  /** A controller leads a new epoch. */
  onNewLeader(controllerId: number): void {
    if (this.#world.isOver) return;
    for (const area of this.#areas) area.onNewLeader?.(controllerId);
  }
}
