// Warns about configs in imported metadata that Quorate ignores, or would refuse at their next
// change. Kafka 3.9 accepts some values that later releases and Quorate do not.

import { listed } from "../../src/base/name-list.ts";
import { withoutPauses } from "../../src/base/steps.ts";
import { alterationRefusal, knownConfigs } from "../../src/state/configs/config-alteration.ts";
import { ignoredConfigs } from "../../src/state/configs/controller-configs.ts";
import {
  ConfigResource,
  type MetadataView,
  NO_NODE_CONFIG,
} from "../../src/state/model/metadata-view.ts";
import { MetadataReader } from "../../src/state/table/metadata-reader.ts";
import { ViewCaches } from "../../src/state/table/view-caches.ts";
import type { ReplayedCopy } from "./replay.ts";

/** A group of resources whose next config change would be refused for the same reason. */
export interface InvalidConfig {
  readonly sentence: string;
  /**
   * One such resource, as kafka-configs.sh names it, and the config to delete to fix the problem.
   */
  readonly example: {
    readonly entityType: string;
    readonly entityName: string;
    readonly name: string;
  } | null;
}

const TIERED_STORAGE = "remote.log.storage.system.enable";
/**
 * The resource types to validate, by kafka-configs.sh entity type. Brokers validate their own
 * configs.
 */
const VALIDATED = {
  topics: ConfigResource.TOPIC,
  groups: ConfigResource.GROUP,
  "client-metrics": ConfigResource.CLIENT_METRICS,
};
const MAX_REASONS = 10;

/** Sentences about the configs that Quorate ignores, or that need a property. */
export function configNotes(view: MetadataView): string[] {
  const resourceType = ConfigResource.TOPIC;
  const settings = [...withoutPauses(view.configsOfType(resourceType))];
  const removed = settings
    .filter(
      ({ resourceName, name }) => !knownConfigs(view, { resourceType, resourceName }).has(name),
    )
    .map(({ resourceName, name }) => `${name} of ${resourceName}`);
  const tiered = settings
    .filter(
      ({ name, value }) =>
        name === "remote.storage.enable" && value.trim().toLowerCase() === "true",
    )
    .map(({ resourceName }) => resourceName);
  return [
    removed.length > 0
      ? `Kafka 4 no longer has these topic configs: ${listed(removed)}. They stay for older brokers, and can only be deleted.`
      : [],
    tiered.length > 0
      ? `The topics ${listed(tiered)} use tiered storage. Their configs can only change if the controllers have ${TIERED_STORAGE}=true.`
      : [],
    controllerNotes(view),
  ].flat();
}

function controllerNotes(view: MetadataView): string[] {
  const controllers = view.controllers();
  const listenerNames = controllers.flatMap(({ endpoints }) => endpoints.map(({ name }) => name));
  const ignored = ["", ...controllers.map(({ controllerId }) => String(controllerId))]
    .flatMap((resourceName) => ignoredConfigs(view, resourceName, listenerNames))
    .map(({ resourceName: id, name }) => `${name} of ${id === "" ? "all brokers" : `node ${id}`}`);
  if (ignored.length === 0) return [];
  return [
    `Quorate's controllers ignore these dynamic configs: ${listed(ignored)}. Put the limits and stores that they need into their properties.`,
  ];
}

export function invalidConfigs({ store, view: { offset } }: ReplayedCopy): InvalidConfig[] {
  const node = { ...NO_NODE_CONFIG, properties: new Map([[TIERED_STORAGE, "true"]]) };
  const view = new MetadataReader(store, offset, new ViewCaches(), node);
  const found = Object.entries(VALIDATED).flatMap(([entityType, resourceType]) => {
    const reasonWithout = (resourceName: string, ...deleted: readonly string[]) => {
      const changes = deleted.map((name) => ({ name, value: null }));
      const refusal = alterationRefusal(
        view,
        { resourceType, resourceName, changes },
        { forwarded: true },
      );
      return refusal?.message?.replace(/\.$/, "");
    };
    const names = new Set(
      [...withoutPauses(view.configsOfType(resourceType))].map((one) => one.resourceName),
    );
    return [...Map.groupBy(names, (name) => reasonWithout(name))].flatMap(([reason, refused]) => {
      const [entityName] = refused;
      if (reason === undefined || entityName === undefined) return [];
      const name = [...view.configs(resourceType, entityName).keys()].find(
        (one) => reasonWithout(entityName, one) !== reason,
      );
      return {
        sentence: `The next change of the configs of the ${entityType.replace("-", " ")} ${listed(refused)} is refused unless it corrects this: ${reason}.`,
        example: name === undefined ? null : { entityType, entityName, name },
      };
    });
  });
  const more = found.length - MAX_REASONS;
  const rest = { sentence: `Configs are invalid for ${more} more reasons.`, example: null };
  return more > 0 ? [...found.slice(0, MAX_REASONS), rest] : found;
}
