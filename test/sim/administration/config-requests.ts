/**
 * Sets, deletes, replaces, validates and describes configs of topics, brokers, client metrics and
 * groups (KIP-339, KIP-226).
 */

import { ConfigResource } from "../../../src/state/model/metadata-view.ts";
import { TOPIC_NAMES } from "../clients/client.ts";
import { FIRST_BROKER_ID } from "../plan.ts";
import { configKey, type SettingChange } from "../world/setting.ts";
import type { AdminClient, Result } from "./admin-client.ts";
import type { Area } from "./area.ts";

const Operation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;
/** Not a ConfigResource type. */
const NO_TYPE = 1;
const UNKNOWN_TYPE = 77;
const UNKNOWN_OPERATION = 9;
/** Broker loggers, which belong to a node and are not in the metadata. */
const LOGGERS = 8;

interface Resource {
  readonly type: number;
  readonly name: string;
}

interface ConfigChange {
  readonly name: string;
  readonly value: string | null;
}

export class ConfigRequests implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    const { prng } = this.#admin;
    const drawn = prng.below(10);
    if (drawn < 5) this.#change();
    else if (drawn < 6) this.#replace();
    else if (drawn < 8) this.#sendInvalid();
    else this.#read();
  }

  #change(): void {
    const admin = this.#admin;
    const resource = this.#resource();
    const configChange = this.#drawChange(resource);
    const isTried = admin.once(5);
    const change = {
      key: configKey(resource.type, resource.name, configChange.name),
      value: configChange.value,
    };
    if (isTried) this.#try(change);
    const configOperation = configChange.value === null ? Operation.DELETE : Operation.SET;
    const configs = [{ name: configChange.name, configOperation, value: configChange.value }];
    const resources = [{ resourceType: resource.type, resourceName: resource.name, configs }];
    const since = admin.world.committedEndOffset;
    admin.ask(
      "incrementalAlterConfigs",
      { resources, validateOnly: isTried },
      { user: admin.anyUser() },
      ({ responses }) => this.#check(responses[0], isTried ? [] : [change], since),
    );
  }

  /** AlterConfigs: configs that the request does not name return to their defaults. */
  #replace(): void {
    const admin = this.#admin;
    const resource = this.#resource();
    const configChange = this.#drawChange(resource);
    const configs =
      configChange.value === null ? [] : [{ name: configChange.name, value: configChange.value }];
    const isTried = admin.once(4);
    const change = {
      key: configKey(resource.type, resource.name, configChange.name),
      value: configChange.value,
      mayBeWriteBack: true,
    };
    if (isTried) this.#try(change);
    const resources = [{ resourceType: resource.type, resourceName: resource.name, configs }];
    const since = admin.world.committedEndOffset;
    admin.ask(
      "alterConfigs",
      { resources, validateOnly: isTried },
      { user: admin.anyUser() },
      ({ responses }) => this.#check(responses[0], isTried ? [] : [change], since),
    );
  }

  /** Requests that are refused, completely or in part. */
  #sendInvalid(): void {
    const admin = this.#admin;
    const { SET, APPEND, SUBTRACT } = Operation;
    const { TOPIC, BROKER } = ConfigResource;
    const topic = admin.pick(TOPIC_NAMES);
    const set = (name: string, value: string | null, configOperation: number = SET) => ({
      name,
      value,
      configOperation,
    });
    const on = (
      resourceType: number,
      resourceName: string,
      ...configs: ReturnType<typeof set>[]
    ) => ({
      resourceType,
      resourceName,
      configs,
    });
    const { CLIENT_METRICS, GROUP } = ConfigResource;
    const mistakes: ReturnType<typeof on>[][] = [
      [on(TOPIC, topic, set("cleanup.policy", "compact", admin.pick([APPEND, SUBTRACT])))],
      [on(TOPIC, topic, set("retention.ms", "soon"))],
      [on(TOPIC, topic, set("no.such.config", "1"))],
      [on(TOPIC, topic, set("segment.ms", null))],
      [on(TOPIC, topic, set("segment.ms", "7", APPEND))],
      [on(TOPIC, topic, set("segment.ms", "100000"), set("segment.ms", "200000"))],
      [on(TOPIC, topic, set("segment.ms", "100000", UNKNOWN_OPERATION))],
      [on(TOPIC, topic, set("flush.ms", "100000")), on(TOPIC, topic, set("flush.ms", "200000"))],
      [on(TOPIC, "no-such-topic", set("segment.ms", "100000"))],
      [on(TOPIC, "no such topic", set("segment.ms", "100000"))],
      [on(TOPIC, "", set("segment.ms", "100000"))],
      [on(BROKER, "a-broker", set("log.retention.ms", "100000"))],
      [on(BROKER, "9999", set("log.retention.ms", "100000"))],
      [on(LOGGERS, "1", set("kafka", "INFO"))],
      [on(CLIENT_METRICS, "m", set("interval.ms", "1"))],
      [on(GROUP, "g", set("consumer.session.timeout.ms", "soon"))],
      [on(admin.pick([NO_TYPE, UNKNOWN_TYPE]), "x", set("segment.ms", "1"))],
    ];
    const resources = admin.pick(mistakes);
    const options = { user: admin.anyUser() };
    if (admin.once(3))
      admin.ask("alterConfigs", { resources: resources.map(withoutOperations) }, options);
    else admin.ask("incrementalAlterConfigs", { resources }, options);
  }

  #read(): void {
    const admin = this.#admin;
    const wrong = admin.pick([
      { type: NO_TYPE, name: "x" },
      { type: ConfigResource.TOPIC, name: "no such topic" },
    ]);
    const { type, name } = admin.once(4) ? wrong : this.#resource();
    const resource = { resourceType: type, resourceName: name, configurationKeys: null };
    const randomController = 1 + admin.prng.below(admin.world.plan.controllers);
    admin.ask("describeConfigs", { resources: [resource] }, { controllerId: randomController });
  }

  #resource(): Resource {
    const { prng, world } = this.#admin;
    const drawn = prng.below(10);
    const brokerId = FIRST_BROKER_ID + prng.below(world.plan.brokers);
    if (drawn < 6) return { type: ConfigResource.TOPIC, name: this.#admin.pick(TOPIC_NAMES) };
    if (drawn < 7) return { type: ConfigResource.BROKER, name: String(brokerId) };
    if (drawn < 8) return { type: ConfigResource.BROKER, name: "" };
    if (drawn < 9) return { type: ConfigResource.CLIENT_METRICS, name: "metrics" };
    return { type: ConfigResource.GROUP, name: "group" };
  }

  /** Values that no other request sends, except for configs that affect partitions. */
  #drawChange({ type }: Resource): ConfigChange {
    const admin = this.#admin;
    const fresh = String(100_000 + admin.world.nextSerial());
    const names: Readonly<Record<number, readonly string[]>> = {
      [ConfigResource.TOPIC]: ["segment.ms", "flush.ms"],
      [ConfigResource.BROKER]: ["log.retention.ms", "log.segment.bytes"],
      [ConfigResource.CLIENT_METRICS]: ["interval.ms"],
      [ConfigResource.GROUP]: ["consumer.session.timeout.ms"],
    };
    const matters = type === ConfigResource.TOPIC || type === ConfigResource.BROKER;
    const drawn = matters ? admin.prng.below(8) : 7;
    if (drawn < 2) {
      return { name: "min.insync.replicas", value: admin.pick(["1", "2", "3", null]) };
    }
    if (drawn < 4) {
      const value = admin.pick(["true", "true", "false", null]);
      return { name: "unclean.leader.election.enable", value };
    }
    const name = admin.pick(names[type] ?? []);
    return { name, value: admin.once(4) ? null : fresh };
  }

  /**
   * Only unique values are checked: other requests may set the common ones without validateOnly.
   */
  #try(change: SettingChange): void {
    if (change.value !== null && Number(change.value) >= 100_000)
      this.#admin.world.checker.changeValidated(change);
  }

  #check(answer: Result | undefined, changes: readonly SettingChange[], since: number): void {
    if (answer !== undefined) this.#admin.acknowledged(answer, changes, since);
  }
}

interface Altered {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly ConfigChange[];
}

function withoutOperations({ resourceType, resourceName, configs }: Altered): Altered {
  const plain = configs.map(({ name, value }) => ({ name, value }));
  return { resourceType, resourceName, configs: plain };
}
