/**
 * Limits the size of the registrations of brokers and controllers, which Kafka does not. Each later change of a broker, such as
 * its fencing, rewrites its whole registration on all voters, and makes the active controller decode all others again.
 */

import type { MetadataView, ViewCache } from "../model/metadata-view.ts";
import { textSize } from "../model/text-size.ts";

const MAX_ENTRIES = 64;
const MAX_CHARACTERS = 8192;
/** The racks of all brokers are sorted for each new topic. */
const MAX_RACK_CHARACTERS = 255;
/** The items (see `itemsOf`) suffice for 2,048 brokers with 20 log directories, or 1,000 with 48. */
const LIMIT_OF_BROKERS: Size = { registrations: 2048, items: 65_536 };
const LIMIT_OF_CONTROLLERS: Size = { registrations: 256, items: 4096 };
const CHARACTERS_PER_ITEM = 64;
const ITEMS_PER_UNIT = 128;

export const REGISTRATION_TOO_LARGE = `A registration can have ${MAX_ENTRIES} listeners, ${MAX_ENTRIES} features, and ${MAX_CHARACTERS} characters in all.`;
export const TOO_MANY_CONTROLLERS =
  "Too many controllers are registered. Unregister those that no longer exist.";

interface Size {
  readonly registrations: number;
  readonly items: number;
}

/** Each heartbeat with other cordoned directories needs it. */
const SIZE_OF_BROKERS: ViewCache<{ size: Size | null }> = {
  group: "brokers",
  create: () => ({ size: null }),
};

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
  return fits(sizeOfBrokers(view), view.broker(id), next, LIMIT_OF_BROKERS);
}

/** The work of comparing a registration with those of all brokers, in units of the work budget. */
export function comparisonUnits(view: MetadataView): number {
  return Math.floor(sizeOfBrokers(view).items / ITEMS_PER_UNIT);
}

/** Like `fitsAmongBrokers`, for controllers. */
export function fitsAmongControllers(view: MetadataView, id: number, next: Registration): boolean {
  const all = view.controllers();
  const replaced = all.find(({ controllerId }) => controllerId === id) ?? null;
  return fits(sizeOf(all), replaced, next, LIMIT_OF_CONTROLLERS);
}

function fits(size: Size, replaced: Registration | null, next: Registration, limit: Size): boolean {
  if (replaced === null && size.registrations >= limit.registrations) return false;
  const growth = itemsOf(next) - (replaced === null ? 0 : itemsOf(replaced));
  return growth <= 0 || size.items + growth <= limit.items;
}

function sizeOfBrokers(view: MetadataView): Size {
  const cached = view.cached(SIZE_OF_BROKERS);
  cached.size ??= sizeOf(view.brokers());
  return cached.size;
}

function sizeOf(all: readonly Registration[]): Size {
  return { registrations: all.length, items: all.reduce((sum, one) => sum + itemsOf(one), 0) };
}

/** The registration itself, each element of its lists, and its text count as items. */
function itemsOf(registration: Registration): number {
  const { endpoints, features, logDirs, failedLogDirs, cordonedLogDirs } = registration;
  const lists = [endpoints, features, logDirs, failedLogDirs, cordonedLogDirs];
  const elements = lists.reduce((sum, list) => sum + (list?.length ?? 0), 0);
  return 1 + elements + Math.floor(charactersOf(registration) / CHARACTERS_PER_ITEM);
}

/** As JSON, in which all brokers are one response. */
function charactersOf({ endpoints, features, rack }: Registration): number {
  let characters = textSize(rack);
  for (const { name, host } of endpoints) characters += textSize(name) + textSize(host);
  for (const { name } of features) characters += textSize(name);
  return characters;
}
