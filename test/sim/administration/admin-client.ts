/**
 * Sends the requests of an administrator: over its own connection, or forwarded by a broker for a
 * user.
 */

import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import type { Prng } from "../../../src/base/prng.ts";
import {
  APIS,
  type ApiName,
  type RequestInit,
  type ResponseOf,
} from "../../../src/protocol/apis.ts";
import { callInEnvelope, type ForwardedUser, SIMULATED_USER } from "../clients/envelope-call.ts";
import { KafkaLink } from "../clients/kafka-link.ts";
import { LeaderHint } from "../clients/leader-hint.ts";
import { codesOf } from "../clients/response-error-codes.ts";
import { minimumRequestsOf } from "../min-isr/minimum-requests.ts";
import { SUPER_USERS } from "../plan.ts";
import type { SettingChange } from "../world/setting.ts";
import type { World } from "../world/world.ts";

const REQUEST_TIMEOUT_MS = 5000;

/** Users whose only permissions are those that administrators grant. */
export const COMMON_USERS: readonly string[] = ["alice", "bob"];

interface SendOptions {
  /**
   * Forwards the request through a broker. APIs that cannot be forwarded are sent directly all the
   * same.
   */
  readonly user?: ForwardedUser | null;
  readonly version?: number;
  /** The controller crashes right after its response; the connection is used for nothing else. */
  readonly crashesController?: boolean;
  /** The controller to send to; by default the last known leader. */
  readonly controllerId?: number;
}

/** The result that an API returns for each item of a request. */
export interface Result {
  readonly errorCode: number;
}

export class AdminClient {
  readonly world: World;
  readonly prng: Prng;
  readonly #id: number;
  readonly #directory: LeaderHint;
  readonly #links = new Map<number, KafkaLink>();

  constructor(world: World, id: number, prng: Prng) {
    this.world = world;
    this.prng = prng;
    this.#id = id;
    this.#directory = new LeaderHint(world.plan.controllers, prng);
  }

  get clientId(): string {
    return `sim-${this.#id}`;
  }

  /** The last known leader. */
  get controllerId(): number {
    return this.#directory.current;
  }

  /** A random element. */
  pick<T>(from: readonly T[]): T {
    return from[this.prng.below(from.length)] as T;
  }

  /** True once in `times`, on average. */
  once(times: number): boolean {
    return this.prng.below(times) === 0;
  }

  /**
   * Null for a request over the own connection, or a user for whom a broker forwards the request.
   */
  anyUser(): ForwardedUser | null {
    const drawn = this.prng.below(6);
    if (drawn < 2) return null;
    const name = drawn < 4 ? SIMULATED_USER : this.pick(COMMON_USERS);
    return { name, address: [10, 1, 0, this.prng.below(3)], withToken: this.once(12) };
  }

  /** Sends a request. `done` gets the response, and is not called when the outcome is unknown. */
  ask<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    options: SendOptions = {},
    done: (response: ResponseOf<N>) => void = () => {},
    failed: () => void = () => {},
  ): void {
    const target = options.controllerId ?? this.#directory.current;
    const link = options.crashesController
      ? new KafkaLink(this.world, this.#id, target)
      : this.#link(target);
    link.crashesController = options.crashesController ?? false;
    const timeout = this.world.scheduler.after(REQUEST_TIMEOUT_MS, () => link.close());
    const user = APIS[api].forwardable ? (options.user ?? null) : null;
    const minimums = minimumRequestsOf(api, body);
    for (const request of minimums) this.world.checker.minimumRequested(request);
    const onEnd = (response: ResponseOf<N> | null): void => {
      this.world.scheduler.cancel(timeout);
      if (options.crashesController) link.close();
      const codes = response === null ? null : codesOf(response);
      this.world.trace.log(`administrator ${this.#id}`, () =>
        formatRequest(api, body, user, codes),
      );
      if (codes === null || codes.has(ErrorCode.NOT_CONTROLLER)) this.#directory.failed(target);
      else for (const request of minimums) this.world.checker.minimumAnswered(request);
      for (const code of codes ?? []) {
        if (code === ErrorCode.UNKNOWN_SERVER_ERROR && this.#mayBeUnknown(user)) {
          this.world.coverage.count("ACLs not known yet");
        } else this.world.countResponse(api, code);
      }
      if (response === null) failed();
      else done(response);
    };
    if (user === null) {
      link.call(api, body, onEnd, options.version);
    } else {
      const onEnvelope = (code: number): void => this.world.countResponse("envelope", code);
      const { clientId } = this;
      const version = options.version ?? APIS[api].request.maxVersion;
      callInEnvelope(link, { api, body, user, clientId, version, onEnd, onEnvelope });
    }
  }

  /** The connection to the last known leader, for requests that `ask` cannot express. */
  connection(): KafkaLink {
    return this.#link(this.#directory.current);
  }

  /** Checks an acknowledged change: without an error it must have been made since `sinceOffset`. */
  acknowledged(
    { errorCode }: Result,
    changes: readonly SettingChange[],
    sinceOffset: number,
  ): void {
    if (errorCode !== ErrorCode.NONE) return;
    for (const change of changes)
      this.world.checker.settingAcknowledged({ ...change, sinceOffset });
  }

  /** Whether a controller may refuse a user because it does not know the ACLs yet. */
  #mayBeUnknown(user: ForwardedUser | null): boolean {
    const { properties } = this.world.plan;
    return "authorizer.class.name" in properties && !isSuperUser(user);
  }

  #link(controllerId: number): KafkaLink {
    const known = this.#links.get(controllerId);
    if (known !== undefined && !known.isBroken) return known;
    const link = new KafkaLink(this.world, this.#id, controllerId);
    this.#links.set(controllerId, link);
    return link;
  }
}

function isSuperUser(user: ForwardedUser | null): boolean {
  return user === null || SUPER_USERS.includes(`User:${user.name}`);
}

function formatRequest(
  api: string,
  body: object,
  user: ForwardedUser | null,
  codes: ReadonlySet<number> | null,
): string {
  const request = JSON.stringify(body, (_, value) =>
    typeof value === "bigint" ? String(value) : value instanceof Uint8Array ? value.join() : value,
  );
  const result = codes === null ? "unknown" : [...codes].map(errorName).join(" ");
  return `${api} as ${user?.name ?? "itself"}: ${result || "answered"}; ${request}`;
}
