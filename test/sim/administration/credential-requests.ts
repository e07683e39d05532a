/** SCRAM credentials of users (KIP-554). */

import { credentialKey, credentialValue } from "../world/setting.ts";
import { type AdminClient, COMMON_USERS } from "./admin-client.ts";
import type { Area } from "./area.ts";

const USERS = [...COMMON_USERS, "ünï/côdé"];
const MECHANISMS = [1, 2];
const ITERATIONS = 4096;
const HASH_BYTES = 32;

export class CredentialRequests implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    const drawn = this.#admin.prng.below(6);
    if (drawn < 2) this.#upsert();
    else if (drawn < 4) this.#delete();
    else if (drawn < 5) this.#sendInvalid();
    else this.#describe();
  }

  #upsert(): void {
    const admin = this.#admin;
    const name = admin.pick(USERS);
    const mechanism = admin.pick(MECHANISMS);
    const iterations = ITERATIONS + admin.prng.below(100);
    const salt = this.#bytes(8);
    const upsertion = {
      name,
      mechanism,
      iterations,
      salt,
      saltedPassword: this.#bytes(mechanism === 1 ? HASH_BYTES : 2 * HASH_BYTES),
    };
    const change = {
      key: credentialKey(name, mechanism),
      value: credentialValue(iterations, salt),
    };
    const since = admin.world.committedEndOffset;
    admin.ask(
      "alterUserScramCredentials",
      { deletions: [], upsertions: [upsertion] },
      { user: admin.anyUser() },
      ({ results: [result] }) => {
        if (result !== undefined) admin.acknowledged(result, [change], since);
      },
    );
  }

  #delete(): void {
    const admin = this.#admin;
    const name = admin.pick(USERS);
    const mechanism = admin.pick(MECHANISMS);
    const since = admin.world.committedEndOffset;
    const change = { key: credentialKey(name, mechanism), value: null };
    admin.ask(
      "alterUserScramCredentials",
      { deletions: [{ name, mechanism }], upsertions: [] },
      { user: admin.anyUser() },
      ({ results: [result] }) => {
        if (result !== undefined) admin.acknowledged(result, [change], since);
      },
    );
  }

  #sendInvalid(): void {
    const admin = this.#admin;
    const salt = this.#bytes(4);
    const saltedPassword = this.#bytes(HASH_BYTES);
    const right = { name: "carol", mechanism: 1, iterations: ITERATIONS, salt, saltedPassword };
    const wrong = admin.pick([
      { ...right, name: "" },
      { ...right, mechanism: 9 },
      { ...right, iterations: 5 },
      { ...right, iterations: 1_000_000 },
      { ...right, saltedPassword: new Uint8Array(0) },
      right,
    ]);
    admin.ask(
      "alterUserScramCredentials",
      {
        deletions: [],
        upsertions: wrong === right ? [right, right] : [wrong],
      },
      { user: admin.anyUser() },
    );
  }

  #describe(): void {
    const admin = this.#admin;
    const names = [admin.pick(USERS), "nobody", ...(admin.once(3) ? ["nobody"] : [])];
    const users = admin.once(2) ? null : names.map((name) => ({ name }));
    admin.ask("describeUserScramCredentials", { users });
  }

  #bytes(length: number): Uint8Array {
    return new Uint8Array(length).map(() => this.#admin.prng.below(256));
  }
}
