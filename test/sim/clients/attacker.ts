/**
 * Attacks the quorum while faults happen: a faulty peer with huge epochs, a thief of a replaced
 * secret, and a client that completes no request. Checks the rule `attacks-refused`; the other
 * invariants show that the quorum is unaffected.
 */

import type { Prng } from "../../../src/base/prng.ts";
import { METADATA_TOPIC } from "../../../src/base/uuid.ts";
import type { TokenChange } from "../../../src/controller/call-data/access-tokens.ts";
import type { RequestIdentity } from "../../../src/controller/call-data/request-identity.ts";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import { encodeRequest } from "../../../src/protocol/request-frame.ts";
import type { World } from "../world/world.ts";
import { KafkaLink } from "./kafka-link.ts";

const ATTACKER_ID = 2001;
const PAUSE_MS = 1500;
const HUGE_EPOCHS = [1_000_000, 2 ** 31 - 2, 2 ** 31 - 1];
/** Together more than the memory for requests in the plans with an attacker. */
const INCOMPLETE_REQUESTS = 3;
const INCOMPLETE_BYTES = 400_000;

export class Attacker {
  readonly #world: World;
  readonly #prng: Prng;
  #attacks = 0;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  start(): void {
    this.#world.lulls.after(this.#prng.below(2 * PAUSE_MS * this.#world.pauseFactor), () => {
      const { hosts, isHealed } = this.#world;
      const poisoned = hosts.find(
        ({ disk }) => (disk.election?.leaderEpoch ?? 0) >= Math.min(...HUGE_EPOCHS),
      );
      if (poisoned !== undefined)
        this.#world.stop("attacks-refused", `${poisoned.id} has entered a huge epoch`);
      if (isHealed) return;
      this.#attacks += 1;
      const attacks = [this.#sendHugeEpoch, this.#useReplacedSecret, this.#occupyMemory];
      attacks[this.#prng.below(attacks.length)]?.call(this, 1 + this.#prng.below(hosts.length));
      this.start();
    });
  }

  #sendHugeEpoch(controllerId: number): void {
    const epoch = HUGE_EPOCHS[this.#prng.below(HUGE_EPOCHS.length)] ?? 0;
    const api =
      (["vote", "beginQuorumEpoch", "endQuorumEpoch"] as const)[this.#prng.below(3)] ?? "vote";
    const id = controllerId + 1;
    const partition =
      api === "vote"
        ? { replicaId: id, replicaEpoch: epoch }
        : { leaderId: id, leaderEpoch: epoch };
    const body = { topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }] };
    this.#world.peerCalls.forge(
      controllerId,
      encodeRequest({ api, version: 0, correlationId: 0, clientId: "attacker", body }),
    );
  }

  /**
   * The owner rotates a token with an overlap; then the thief tries to rotate it with the first
   * secret.
   */
  #useReplacedSecret(): void {
    const tokenId = `stolen${String(this.#attacks).padStart(6, "0")}`;
    const hash = (n: number): Uint8Array => new Uint8Array(32).fill(n);
    const sender = {
      requestId: "attack",
      host: "10.0.0.66",
      credentials: { tokenId, secretHash: hash(1) },
    };
    const rotation = (n: number): TokenChange => ({
      what: "rotate",
      tokenId,
      secretHash: hash(n),
      overlapMs: 60_000,
    });
    const token = {
      tokenId,
      principal: "User:victim",
      secretHash: hash(1),
      description: "",
      lifetimeMs: null,
    };
    this.#change(null, { what: "create", ...token }, () => {
      this.#change(sender, rotation(2), () => {
        this.#change(sender, rotation(3), () => {
          this.#world.stop("attacks-refused", `a replaced secret has rotated ${tokenId}`);
        });
      });
    });
  }

  #change(sender: RequestIdentity | null, change: TokenChange, onChanged: () => void): void {
    const { gateway, leader } = this.#world;
    const onReply = (reply: ApiReply | null): void => {
      if (reply?.kind === "token-changed") onChanged();
    };
    gateway.call(ATTACKER_ID, leader?.id ?? 1, { kind: "change-token", sender, change }, onReply);
  }

  #occupyMemory(controllerId: number): void {
    const bytes = new Uint8Array(INCOMPLETE_BYTES);
    new DataView(bytes.buffer).setInt32(0, INCOMPLETE_BYTES);
    for (let i = 0; i < INCOMPLETE_REQUESTS; i++) {
      const link = new KafkaLink(this.#world, ATTACKER_ID, controllerId);
      link.sendBytes(bytes);
      this.#world.scheduler.after(PAUSE_MS, () => link.close());
    }
  }
}
