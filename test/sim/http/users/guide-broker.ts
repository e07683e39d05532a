/**
 * A broker that runs the plain loop of docs/getting-started/write-a-broker.md instead of a
 * `BrokerSession`. All its requests are long polls, and it has a gateway to itself, so no other
 * request can find a new leader for it.
 */

import { isTemporary } from "../../../../client/http/verdict.ts";
import { GUIDE_BROKER_ID } from "../plan.ts";
import { Program, sleep } from "../platform/clock.ts";
import type { HttpWorld } from "../world.ts";

const RETRY_MS = 500;

export class GuideBroker extends Program {
  /** The offset of the last COMMIT that it has seen. */
  offset = -1;
  readonly #world: HttpWorld;

  constructor(world: HttpWorld) {
    super(`broker ${GUIDE_BROKER_ID}`);
    this.#world = world;
  }

  get isFenced(): boolean {
    return this.#world.committed.view.broker(GUIDE_BROKER_ID)?.fenced ?? true;
  }

  /** Registers once. In a lull it asks to be fenced and pauses, so that the cluster can park. */
  async run(token: string): Promise<void> {
    const world = this.#world;
    const { brokers } = world.client({ token, isAlone: true });
    const listeners = [{ name: "HTTP", host: "brokers.test", port: GUIDE_BROKER_ID }];
    const registered = await brokers.register({ broker_id: GUIDE_BROKER_ID, listeners });
    const timeoutMs = 2 * world.plan.heartbeatIntervalMs;
    const oneAttempt = { maxTries: 1, timeoutMs, tryTimeoutMs: timeoutMs };
    let position: string | null = null;
    for (;;) {
      const body = {
        broker_epoch: registered.value.broker_epoch,
        current_metadata_offset: this.offset,
        want_fence: world.isLull,
        updates: { position, wait_ms: world.plan.heartbeatIntervalMs },
      };
      const sentMs = performance.now();
      try {
        const { value } = await brokers.heartbeat(GUIDE_BROKER_ID, body, oneAttempt);
        const updates: NonNullable<typeof value.updates> = value.updates!;
        position = updates.position;
        for (const event of updates.events) if (event.type === "COMMIT") this.offset = event.offset;
        if (value.is_fenced && world.isLull) await world.clock.until(() => !world.isLull);
      } catch (error) {
        if (!isTemporary(error)) throw error;
        await sleep(Math.max(sentMs + RETRY_MS - performance.now(), 0));
      }
    }
  }
}
