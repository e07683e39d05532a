// Validates the configs of a source as a later change would. Kafka 3.9 accepts values that later releases and Quorate refuse.

import { alterationRefusal } from "../../src/state/configs/config-alteration.ts";
import { ConfigResource, NO_NODE_CONFIG } from "../../src/state/model/metadata-view.ts";
import { MetadataReader } from "../../src/state/table/metadata-reader.ts";
import { ViewCaches } from "../../src/state/table/view-caches.ts";
import { listed } from "./checks.ts";
import { unknownTopicConfigs } from "./first-snapshot.ts";
import type { ReplayedCopy } from "./replay.ts";

const TIERED_STORAGE = "remote.log.storage.system.enable";
/** Brokers validate their own configs. */
const VALIDATED = {
  topics: ConfigResource.TOPIC,
  groups: ConfigResource.GROUP,
  "client metrics": ConfigResource.CLIENT_METRICS,
};
const MAX_REASONS = 10;

/** Sentences about the configs that the new controllers remove, or that would make them refuse changes. */
export function configNotes(replayed: ReplayedCopy): string[] {
  const { view } = replayed;
  const removed = unknownTopicConfigs(view).map((one) => `${one.name} of ${one.resourceName}`);
  const tiered = [...view.configsOfType(ConfigResource.TOPIC)]
    .filter(
      ({ name, value }) =>
        name === "remote.storage.enable" && value.trim().toLowerCase() === "true",
    )
    .map(({ resourceName }) => resourceName);
  return [
    removed.length > 0 ? `Unknown topic configs are removed: ${listed(removed)}.` : [],
    tiered.length > 0
      ? `The topics ${listed(tiered)} use tiered storage. Their configs can only change if the controllers have ${TIERED_STORAGE}=true.`
      : [],
    invalidConfigs(replayed),
  ].flat();
}

function invalidConfigs({ store, view: { offset } }: ReplayedCopy): string[] {
  const node = { ...NO_NODE_CONFIG, properties: new Map([[TIERED_STORAGE, "true"]]) };
  const view = new MetadataReader(store, offset, new ViewCaches(), node);
  const notes = Object.entries(VALIDATED).flatMap(([kind, resourceType]) => {
    const names = new Set([...view.configsOfType(resourceType)].map((one) => one.resourceName));
    const byReason = Map.groupBy(names, (resourceName) => {
      const unchanged = { resourceType, resourceName, changes: [] };
      return alterationRefusal(view, unchanged, { forwarded: true })?.message?.replace(/\.$/, "");
    });
    return [...byReason].flatMap(([reason, refused]) =>
      reason === undefined
        ? []
        : `The next change of the configs of the ${kind} ${listed(refused)} is refused unless it corrects this: ${reason}.`,
    );
  });
  const more = notes.length - MAX_REASONS;
  return more > 0
    ? [...notes.slice(0, MAX_REASONS), `Configs are invalid for ${more} more reasons.`]
    : notes;
}
