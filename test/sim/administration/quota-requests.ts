/** Quotas of users, client ids and addresses (KIP-546, KIP-612, KIP-599). */

import type { RequestInit } from "../../../src/protocol/apis.ts";
import type { QuotaEntityPart } from "../../../src/state/model/metadata-view.ts";
import { quotaKey } from "../world/setting.ts";
import { type AdminClient, COMMON_USERS } from "./admin-client.ts";
import type { Area } from "./area.ts";

type Entry = NonNullable<RequestInit<"alterClientQuotas">["entries"]>[number];

const MUTATION_RATE = "controller_mutation_rate";

export class QuotaRequests implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    if (this.#admin.once(5)) this.#sendInvalid();
    else this.#alter();
  }

  #alter(): void {
    const admin = this.#admin;
    const entity = this.#entity();
    const remove = admin.once(3);
    const { key, value } = this.#quota(entity);
    const validateOnly = admin.once(6) && key !== MUTATION_RATE && !remove;
    const change = { key: quotaKey(entity, key), value: remove ? null : String(value) };
    if (validateOnly) admin.world.checker.changeValidated(change);
    const entry: Entry = { entity, ops: [{ key, value: remove ? 0 : value, remove }] };
    const since = admin.world.committedEndOffset;
    admin.ask(
      "alterClientQuotas",
      { entries: [entry], validateOnly },
      { user: admin.anyUser() },
      ({ entries }) => {
        const [answer] = entries;
        if (answer !== undefined && !validateOnly) admin.acknowledged(answer, [change], since);
      },
    );
  }

  #sendInvalid(): void {
    const admin = this.#admin;
    const alice = [{ entityType: "user", entityName: "alice" }];
    const set = (key: string, value: number) => ({ key, value, remove: false });
    const rate = set("producer_byte_rate", 1000);
    const invalidRequests: Entry[] = [
      { entity: [], ops: [rate] },
      { entity: [{ entityType: "animal", entityName: "cat" }], ops: [rate] },
      { entity: [{ entityType: "user", entityName: "" }], ops: [rate] },
      { entity: [...alice, { entityType: "ip", entityName: "10.1.0.1" }], ops: [rate] },
      { entity: [{ entityType: "ip", entityName: "nowhere!" }], ops: [rate] },
      { entity: alice, ops: [set("no_such_rate", 1)] },
      { entity: alice, ops: [set("producer_byte_rate", -1)] },
      { entity: alice, ops: [set("producer_byte_rate", 1.5)] },
    ];
    const wrong = admin.pick(invalidRequests);
    const entries = admin.once(2) ? [wrong] : [wrong, wrong];
    admin.ask("alterClientQuotas", { entries }, { user: admin.anyUser() });
  }

  #entity(): QuotaEntityPart[] {
    const admin = this.#admin;
    const user = { entityType: "user", entityName: admin.pick([...COMMON_USERS, null]) };
    const client = {
      entityType: "client-id",
      entityName: admin.pick([admin.clientId, "some", null]),
    };
    const ip = { entityType: "ip", entityName: admin.pick(["10.1.0.1", "10.1.0.2", null]) };
    return admin.pick([[user], [user], [client], [user, client], [client, user], [ip]]);
  }

  /**
   * Mutation quotas apply to the common users only, so that the requests of all others are not
   * throttled.
   */
  #quota(entity: readonly QuotaEntityPart[]): { key: string; value: number } {
    const admin = this.#admin;
    const value = 1000 + admin.world.nextSerial();
    if (entity.some(({ entityType }) => entityType === "ip")) {
      return { key: "connection_creation_rate", value };
    }
    const isCommonUser = entity.some(
      ({ entityType, entityName }) => entityType === "user" && entityName !== null,
    );
    if (isCommonUser && admin.once(2)) {
      return { key: MUTATION_RATE, value: admin.pick([0.1, 0.5, 2]) };
    }
    const key = admin.pick(["producer_byte_rate", "consumer_byte_rate", "request_percentage"]);
    return { key, value: key === "request_percentage" ? value / 8 : value };
  }
}
