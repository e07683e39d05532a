/**
 * Creates, extends and deletes topics that only administrators use, partly as users with a mutation
 * quota (KIP-599).
 */

import type { ForwardedUser } from "../clients/envelope-call.ts";
import { SERIAL_CONFIG } from "../invariant/clients/topics-as-requested.ts";
import { type AdminClient, COMMON_USERS } from "./admin-client.ts";
import type { Area } from "./area.ts";

const NAMES = ["admin-a", "admin-b", "admin-c", "admin-d"];
const MAX_PARTITIONS = 4;
const timeoutMs = 5000;

export class TopicRequests implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    const drawn = this.#admin.prng.below(6);
    if (drawn < 3) this.#create();
    else if (drawn < 4) this.#grow();
    else this.#delete();
  }

  #create(): void {
    const admin = this.#admin;
    const topics = NAMES.filter(() => admin.once(2)).map((name) => {
      const serial = admin.world.nextSerial();
      const numPartitions = 1 + admin.prng.below(MAX_PARTITIONS);
      admin.world.checker.attempt(serial, numPartitions);
      const configs = [{ name: SERIAL_CONFIG, value: String(serial) }];
      return { name, numPartitions, replicationFactor: 1 + admin.prng.below(3), configs };
    });
    const options = { user: this.#user(), version: admin.pick([5, 7, 7]) };
    admin.ask("createTopics", { topics, timeoutMs }, options);
  }

  #grow(): void {
    const admin = this.#admin;
    const topics = NAMES.map((name) => {
      return { name, count: 1 + admin.prng.below(2 * MAX_PARTITIONS), assignments: null };
    });
    const options = { user: this.#user(), version: admin.pick([2, 3, 3]) };
    admin.ask("createPartitions", { topics, timeoutMs }, options);
  }

  /** The common users have mutation quotas. */
  #user(): ForwardedUser | null {
    const admin = this.#admin;
    const name = admin.pick(COMMON_USERS);
    return admin.once(2) ? admin.anyUser() : { name, address: [10, 1, 0, 1], withToken: false };
  }

  #delete(): void {
    const admin = this.#admin;
    const topics = NAMES.filter(() => admin.once(2)).map((name) => ({ name }));
    admin.ask("deleteTopics", { topics, timeoutMs }, { user: this.#user() });
  }
}
