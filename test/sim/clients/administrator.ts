/** Sends one random request after the other, for every kind of metadata or for uneven topics. */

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
import { UnevenConfigs } from "../min-isr/uneven-configs.ts";
import { UnevenReassignments } from "../min-isr/uneven-reassignments.ts";
import { UnevenTopics } from "../min-isr/uneven-topics.ts";
import type { World } from "../world/world.ts";

/** What an administrator does. An area that is listed twice gets twice as many requests. */
interface Duties {
  areasOf(admin: AdminClient): Area[];
  pauseMs(world: World): number;
}

const EVERYTHING: Duties = {
  areasOf(admin) {
    const moves = new ReassignmentRequests(admin);
    return [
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
  },
  pauseMs: ({ pauseFactor }) => 120 * pauseFactor,
};

export const UNEVEN_TOPIC_DUTIES: Duties = {
  areasOf: (admin) => [
    new UnevenTopics(admin),
    new UnevenReassignments(admin),
    new UnevenConfigs(admin),
  ],
  pauseMs: () => 200,
};

export class Administrator {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #duties: Duties;
  readonly #areas: readonly Area[];

  constructor(world: World, id: number, prng: Prng, duties = EVERYTHING) {
    this.#world = world;
    this.#prng = prng;
    this.#duties = duties;
    this.#areas = duties.areasOf(new AdminClient(world, id, prng));
  }

  start(): void {
    this.#world.lulls.after(this.#prng.below(2 * this.#duties.pauseMs(this.#world)), () => {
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
