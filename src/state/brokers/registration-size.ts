/**
 * Limits the size of the registrations of brokers and controllers, which Kafka does not. Each later change of a broker, such as
 * its fencing, rewrites its whole registration on all voters, and makes the active controller decode all others again.
 */

import type { BrokerState, ControllerState, MetadataView } from "../model/metadata-view.ts";

const MAX_ENTRIES = 64;
const MAX_CHARACTERS = 8192;
/** The racks of all brokers are sorted for each new topic. */
const MAX_RACK_CHARACTERS = 255;
/** In items (see `itemsOf`): about 4,000 brokers with one log directory, or 1,000 with 48. */
const MAX_ITEMS_OF_BROKERS = 65_536;
/** About 250 controllers. */
const MAX_ITEMS_OF_CONTROLLERS = 4096;
const CHARACTERS_PER_ITEM = 64;
const ITEMS_PER_UNIT = 128;

export const REGISTRATION_TOO_LARGE = `A registration can have ${MAX_ENTRIES} listeners, ${MAX_ENTRIES} features, and ${MAX_CHARACTERS} characters in all.`;
export const TOO_MANY_CONTROLLERS =
  "Too many controllers are registered. Unregister those that no longer exist.";

interface Registration {
  readonly endpoints: readonly { readonly name: string; readonly host: string }[];
  readonly features: readonly { readonly name: string }[];
  readonly rack?: string | null;
  readonly logDirs?: readonly unknown[];
  readonly failedLogDirs?: readonly unknown[];
  readonly cordonedLogDirs?: readonly unknown[] | null;
}

export function isRegistrationTooLarge(registration: Registration): boolean {
  const { endpoints, features, rack } = registration;
  if ((rack?.length ?? 0) > MAX_RACK_CHARACTERS) return true;
  if (endpoints.length > MAX_ENTRIES || features.length > MAX_ENTRIES) return true;
  return charactersOf(registration) > MAX_CHARACTERS;
}

/** Whether all brokers stay within their limit with this registration. One that does not grow always fits. */
export function fitsAmongBrokers(view: MetadataView, id: number, next: Registration): boolean {
  const isReplaced = ({ brokerId }: BrokerState) => brokerId === id;
  return fits(view.brokers(), isReplaced, next, MAX_ITEMS_OF_BROKERS);
}

/** The work of comparing a registration with those of all brokers, in units of the work budget. */
export function comparisonUnits(view: MetadataView): number {
  const items = view.brokers().reduce((sum, broker) => sum + itemsOf(broker), 0);
  return Math.floor(items / ITEMS_PER_UNIT);
}

/** Like `fitsAmongBrokers`, for controllers. */
export function fitsAmongControllers(view: MetadataView, id: number, next: Registration): boolean {
  const isReplaced = ({ controllerId }: ControllerState) => controllerId === id;
  return fits(view.controllers(), isReplaced, next, MAX_ITEMS_OF_CONTROLLERS);
}

function fits<T extends Registration>(
  all: readonly T[],
  isReplaced: (registration: T) => boolean,
  next: Registration,
  maxItems: number,
): boolean {
  const replaced = all.find(isReplaced);
  const growth = itemsOf(next) - (replaced === undefined ? 0 : itemsOf(replaced));
  return growth <= 0 || all.reduce((sum, one) => sum + itemsOf(one), growth) <= maxItems;
}

/** The registration itself, each element of its lists, and its text count as items. */
function itemsOf(registration: Registration): number {
  const { endpoints, features, logDirs, failedLogDirs, cordonedLogDirs } = registration;
  const lists = [endpoints, features, logDirs, failedLogDirs, cordonedLogDirs];
  const elements = lists.reduce((sum, list) => sum + (list?.length ?? 0), 0);
  return 1 + elements + Math.floor(charactersOf(registration) / CHARACTERS_PER_ITEM);
}

function charactersOf({ endpoints, features, rack }: Registration): number {
  let characters = rack?.length ?? 0;
  for (const { name, host } of endpoints) characters += name.length + host.length;
  for (const { name } of features) characters += name.length;
  return characters;
}
