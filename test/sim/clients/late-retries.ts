/**
 * Two HTTP clients that share a config and an ACL. The first requests what is already the case, so
 * its request succeeds without a change. The second changes it. Then another attempt of the first
 * request arrives, which must not undo that.
 */

import type { Prng } from "../../../src/base/prng.ts";
import type { WriteApi } from "../../../src/controller/call-data/api.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../src/protocol/acl-vocabulary.ts";
import { ConfigResource } from "../../../src/state/model/metadata-view.ts";
import { pick } from "../pick.ts";
import type { World } from "../world/world.ts";
import { IdempotentWrites, type KeyedWrite } from "./idempotent-writes.ts";
import { LeaderHint } from "./leader-hint.ts";

const CLIENT_ID = 5000;
const PAUSE_MS = 300;
const PATIENCE_MS = 1000;
/** No other simulated client uses a resource or a user with this name. */
const NAME = "retried";
const ConfigOperation = { SET: 0, DELETE: 1 } as const;

interface Change {
  readonly api: WriteApi;
  readonly body: unknown;
}

/** A setting: the requests for each of its values, and the one that was sent last. */
interface SharedSetting {
  readonly changes: readonly Change[];
  last: Change;
}

export class LateRetries {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #leader: LeaderHint;
  readonly #writes: IdempotentWrites;
  readonly #settings: SharedSetting[];

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    this.#leader = new LeaderHint(world.plan.controllers, prng);
    this.#writes = new IdempotentWrites(world, CLIENT_ID, {
      prng,
      ask: (request, done) => this.#ask(request, done),
    });
    const hasAcls = "authorizer.class.name" in world.plan.properties;
    this.#settings = hasAcls ? [sharedConfig(), sharedAcl()] : [sharedConfig()];
  }

  /** Does nothing in a plan without late retries. */
  start(): void {
    const delayMs = this.#world.plan.idempotencyKeys?.lateRetryMs;
    if (delayMs !== undefined) this.#afterUpTo(2 * PAUSE_MS, () => this.#round(delayMs));
  }

  #round(delayMs: number): void {
    const setting = pick(this.#prng, this.#settings);
    const unchanging = this.#keyed(setting.last);
    const others = setting.changes.filter((change) => change !== setting.last);
    setting.last = pick(this.#prng, others);
    const retry = (): void =>
      this.#writes.send(unchanging, ({ reply }) => {
        if (reply?.kind === "written" && reply.replayed === true) {
          this.#world.coverage.count(`late retry of ${unchanging.api} replayed`);
        }
        this.start();
      });
    const overwrite = (): void =>
      this.#writes.send(this.#keyed(setting.last), () => this.#afterUpTo(delayMs, retry));
    this.#writes.send(unchanging, () => this.#afterUpTo(1, overwrite));
  }

  #keyed({ api, body }: Change): KeyedWrite {
    const idempotency = this.#writes.uniqueKey(this.#world.nextSerial());
    return { kind: "write", sender: null, api, body, idempotency };
  }

  #afterUpTo(delayMs: number, act: () => void): void {
    this.#world.lulls.after(this.#prng.below(delayMs), () => {
      if (!this.#world.isOver) act();
    });
  }

  #ask(request: ApiRequest, done: (reply: ApiReply | null) => void): void {
    const target = this.#leader.current;
    const onReply = (reply: ApiReply | null): void => {
      this.#leader.onReply(target, reply);
      done(reply);
    };
    this.#world.gateway.call(CLIENT_ID, target, request, onReply, PATIENCE_MS);
  }
}

function sharedConfig(): SharedSetting {
  const change = (value: string | null): Change => {
    const configOperation = value === null ? ConfigOperation.DELETE : ConfigOperation.SET;
    const configs = [{ name: "interval.ms", configOperation, value }];
    const resource = { resourceType: ConfigResource.CLIENT_METRICS, resourceName: NAME, configs };
    return { api: "incrementalAlterConfigs", body: { resources: [resource] } };
  };
  const unset = change(null);
  return { changes: [unset, change("1000"), change("2000")], last: unset };
}

function sharedAcl(): SharedSetting {
  const principal = `User:${NAME}`;
  const entry = { operation: AclOperation.READ, permissionType: Permission.ALLOW };
  const creation = {
    resourceType: ResourceType.GROUP,
    resourceName: NAME,
    resourcePatternType: PatternType.LITERAL,
    principal,
    host: "*",
    ...entry,
  };
  const filter = {
    resourceTypeFilter: ResourceType.GROUP,
    resourceNameFilter: NAME,
    patternTypeFilter: PatternType.LITERAL,
    principalFilter: principal,
    hostFilter: "*",
    ...entry,
  };
  const absent: Change = { api: "deleteAcls", body: { filters: [filter] } };
  return {
    changes: [absent, { api: "createAcls", body: { creations: [creation] } }],
    last: absent,
  };
}
