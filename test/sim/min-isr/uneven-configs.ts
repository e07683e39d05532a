/**
 * Changes min.insync.replicas for the uneven topics and for the cluster. Like many tools, it also
 * reads a topic's configs, changes another one, and writes them all back.
 */

import type { AdminClient } from "../administration/admin-client.ts";
import type { Area } from "../administration/area.ts";
import { isHeld, MIN_ISR } from "../world/logged-minimums.ts";
import { configKey } from "../world/setting.ts";
import { UNEVEN_TOPICS } from "./uneven-topics.ts";

const TOPIC = 2;
const BROKER = 4;
const SET = 0;
const DELETE = 1;

export class UnevenConfigs implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    const admin = this.#admin;
    const view = admin.pick(admin.world.brokers).image.view();
    const storedIn = (topic: string) => view.configs(TOPIC, topic).get(MIN_ISR) ?? null;
    const held = UNEVEN_TOPICS.filter((name) => isHeld(storedIn(name)));
    const topic = admin.pick(held.length > 0 && !admin.once(4) ? held : UNEVEN_TOPICS);
    const value = storedIn(topic);
    const drawn = admin.prng.below(12);
    if (drawn === 0 && admin.world.plan.unevenTopics?.changesMinimum)
      this.#set(BROKER, "", admin.pick(["1", "2", "2", "3"]));
    // A topic with its own value is never held, so few topics keep one for long.
    else if (drawn < 3 || (value !== null && !isHeld(value) && drawn < 9))
      this.#set(TOPIC, topic, null);
    else if (drawn < 5) this.#set(TOPIC, topic, admin.pick(["1", "1", "01", "2", "3"]));
    else this.#writeBack(topic, value);
  }

  #set(resourceType: number, resourceName: string, value: string | null): void {
    const admin = this.#admin;
    const configs = [{ name: MIN_ISR, configOperation: value === null ? DELETE : SET, value }];
    const resources = [{ resourceType, resourceName, configs }];
    const since = admin.world.committedEndOffset;
    const key = configKey(resourceType, resourceName, MIN_ISR);
    // The very text of a held value counts as a write-back, also on its own.
    const change = { key, value: shown(value), mayBeWriteBack: isHeld(value) };
    admin.ask("incrementalAlterConfigs", { resources }, {}, ({ responses: [answer] }) => {
      if (answer !== undefined) admin.acknowledged(answer, [change], since);
    });
  }

  /** Leaves out the throttles, which would outlast their operation if they were written back. */
  #writeBack(resourceName: string, value: string | null): void {
    const admin = this.#admin;
    const edited = { name: "segment.ms", value: String(100_000 + admin.world.nextSerial()) };
    const configs = value === null ? [edited] : [{ name: MIN_ISR, value: shown(value) }, edited];
    const resource = { resourceType: TOPIC, resourceName };
    const since = admin.world.committedEndOffset;
    const done = ({ responses: [answer] }: { responses: readonly { errorCode: number }[] }) => {
      if (answer === undefined) return;
      const change = { key: configKey(TOPIC, resourceName, edited.name), value: edited.value };
      admin.acknowledged(answer, [change], since);
      if (answer.errorCode === 0 && isHeld(value))
        admin.world.coverage.count("uneven topics: hold written back");
    };
    if (admin.once(2)) {
      admin.ask("alterConfigs", { resources: [{ ...resource, configs }] }, {}, done);
      return;
    }
    const sets = configs.map((config) => ({ ...config, configOperation: SET }));
    admin.ask("incrementalAlterConfigs", { resources: [{ ...resource, configs: sets }] }, {}, done);
  }
}

/** DescribeConfigs shows a number without leading zeros. */
function shown(value: string | null): string | null {
  return value === null ? null : String(Number(value));
}
