/**
 * A resource that only one user changes, one request after the other. It must change exactly when
 * that user is told so: once for an accepted request, and never for a refused one.
 */

import { QuorateError } from "../../../../client/http/quorate-error.ts";
import { isTemporary } from "../../../../client/http/verdict.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import type { HttpWorld } from "../world.ts";

/** Null for a resource that does not exist. */
type Value = string | null;

export class OwnedResource {
  value: Value = null;
  readonly #world: HttpWorld;
  readonly #name: string;
  /** What the current request may change the value to. It stays after an unknown outcome. */
  #requested: Value = null;
  readonly #refused = new Set<Value>();

  constructor(world: HttpWorld, name: string, read: (view: MetadataView) => Value | undefined) {
    this.#world = world;
    this.#name = name;
    world.committed.listeners.push(() => this.#onValue(read(world.committed.view) ?? null));
  }

  /**
   * Sends a request for a new value. Returns null after a refusal, which `isTrue` must explain.
   * Throws a temporary error, after which the resource must get no further request.
   */
  async change<T>(
    value: Value,
    send: () => Promise<T>,
    isTrue: (refusal: QuorateError) => boolean = () => false,
  ): Promise<T | null> {
    const world = this.#world;
    const before = this.value;
    const fact = () =>
      `${this.#name} was ${before} and is ${this.value}, but the change to ${value}`;
    this.#requested = value;
    try {
      const response = await send();
      if (this.value !== value) world.fail("applied-once", `${fact()} is accepted`);
      world.coverage.count("change accepted");
      return response;
    } catch (error) {
      if (isTemporary(error) || !(error instanceof QuorateError)) throw error;
      if (this.value !== before || !isTrue(error))
        world.fail("refusal-is-true", `${fact()} gets: ${error.message}`);
      world.coverage.count("change refused");
      this.#requested = before;
      this.#refused.add(value);
      return null;
    }
  }

  #onValue(value: Value): void {
    if (value !== this.value && value !== this.#requested) {
      const check = this.#refused.has(value) ? "refusal-is-final" : "applied-once";
      this.#world.fail(
        check,
        `an old request changes ${this.#name} from ${this.value} to ${value}`,
      );
    }
    this.value = value;
  }
}
