/** UpdateFeatures, UnregisterController, and SASL requests on a listener without SASL. */

import { encodeUtf8 } from "../../../src/base/byte-writer.ts";
import type { AdminClient } from "./admin-client.ts";
import type { Area } from "./area.ts";

/** FeatureUpdateKey.UpgradeType */
const UPGRADE = 1;
const SAFE_DOWNGRADE = 2;
const UNSAFE_DOWNGRADE = 3;
const timeoutMs = 5000;

export class FeatureRequests implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    const drawn = this.#admin.prng.below(8);
    if (drawn < 3) this.#update();
    else if (drawn < 4) this.#downgrade();
    else if (drawn < 6) this.#forgetController();
    else this.#logIn();
  }

  #update(): void {
    const admin = this.#admin;
    const level = admin.pick([
      ["metadata.version", 23 + admin.prng.below(11)],
      ["metadata.version", 34],
      ["eligible.leader.replicas.version", admin.prng.below(2)],
      ["transaction.version", admin.prng.below(3)],
      ["group.version", admin.prng.below(2)],
      ["kraft.version", 1],
      ["no.such.feature", 1],
    ] as const);
    const [feature, maxVersionLevel] = level;
    const featureUpdates = [{ feature, maxVersionLevel, upgradeType: UPGRADE }];
    admin.ask(
      "updateFeatures",
      { featureUpdates, validateOnly: admin.once(3), timeoutMs },
      { user: admin.anyUser(), version: admin.pick([1, 2]) },
    );
  }

  /**
   * Leaves out eligible.leader.replicas.version: the ELR that a downgrade leaves behind counts
   * again after an upgrade, also in Apache Kafka.
   */
  #downgrade(): void {
    const admin = this.#admin;
    const featureUpdates = [
      {
        feature: admin.pick(["metadata.version", "group.version", "transaction.version"]),
        maxVersionLevel: admin.pick([0, 0, 1, 21, 24]),
        upgradeType: admin.pick([SAFE_DOWNGRADE, UNSAFE_DOWNGRADE]),
      },
    ];
    const body = { featureUpdates, validateOnly: admin.once(3), timeoutMs };
    admin.ask("updateFeatures", body, { user: admin.anyUser() });
  }

  #forgetController(): void {
    const admin = this.#admin;
    const controllerId = admin.pick([admin.controllerId, 1, 2, 3, 77]);
    admin.ask("unregisterController", { controllerId }, { user: admin.anyUser() });
  }

  #logIn(): void {
    const admin = this.#admin;
    if (admin.once(2)) admin.ask("saslHandshake", { mechanism: "PLAIN" });
    else admin.ask("saslAuthenticate", { authBytes: encodeUtf8("alice") });
  }
}
