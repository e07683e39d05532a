/** Numbers, durations and lists in English sentences. */

export type Severity = "info" | "warning" | "critical";

/** A number with separators: "25,000". */
export function grouped(count: number): string {
  return count.toLocaleString("en-US");
}

/** "1 partition", "25,000 partitions". */
export function counted(count: number, singular: string, plural = `${singular}s`): string {
  return `${grouped(count)} ${count === 1 ? singular : plural}`;
}

/** A duration in one unit: "9 s", "6 min". */
export function duration(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  if (ms < 120_000) return `${Math.floor(ms / 1000)} s`;
  if (ms < 7_200_000) return `${Math.floor(ms / 60_000)} min`;
  if (ms < 172_800_000) return `${Math.floor(ms / 3_600_000)} h`;
  return `${Math.floor(ms / 86_400_000)} days`;
}

const TIME_UNITS = [
  [86_400_000, "day", "days"],
  [3_600_000, "h"],
  [60_000, "min"],
  [1000, "s"],
] as const;
export const SIZE_UNITS = [
  [2 ** 40, "TiB"],
  [2 ** 30, "GiB"],
  [2 ** 20, "MiB"],
  [2 ** 10, "KiB"],
] as const;

/**
 * Formats a config value, and adds a readable unit to times and sizes: "2592000000 (30 days)". A
 * null value is a hidden secret, and an empty one is shown as "".
 */
export function configText(name: string, value: string | null): string {
  if (value === null) return "[hidden]";
  if (value.trim() === "") return JSON.stringify(value);
  if (!/\.(ms|bytes)$/.test(name) || !/^\d{1,15}$/.test(value)) return value;
  const unit = (name.endsWith(".ms") ? TIME_UNITS : SIZE_UNITS).find(
    ([size]) => Number(value) >= size,
  );
  if (unit === undefined) return value;
  const [size, singular, plural = singular] = unit;
  const exact = Number(value) / size;
  const rounded = Math.round(exact * 10) / 10;
  return `${value} (${rounded === exact ? "" : "about "}${counted(rounded, singular, plural)})`;
}

/**
 * Formats a topic's replication factor as "3", or as "1 to 2" if its partitions differ. `factors`
 * must be distinct and in ascending order.
 */
export function factorText(factors: readonly number[] = []): string {
  return factors.length > 1 ? `${factors[0]} to ${factors.at(-1)}` : String(factors[0] ?? "-");
}

/** What an ACL applies to: "PREFIXED TOPIC pay from *". */
export function aclTarget(acl: {
  readonly pattern_type: string;
  readonly resource_type: string;
  readonly resource_name: string;
  readonly host: string;
}): string {
  return `${acl.pattern_type} ${acl.resource_type} ${acl.resource_name} from ${acl.host}`;
}

/** "11, 12", or "none". */
export function idList(ids: readonly unknown[]): string {
  return ids.join(", ") || "none";
}

/** Like `idList`, but sorted. Use it where the order has no meaning, as in an ISR. */
export function idSet(ids: readonly number[]): string {
  return idList(ids.toSorted((a, b) => a - b));
}

/** "broker 11", "brokers 11, 12". */
export function brokerList(ids: readonly number[]): string {
  return `${ids.length === 1 ? "broker" : "brokers"} ${idList(ids)}`;
}

/** The ID in "12" or "Broker 12"; undefined for any other text. */
export function parseBrokerId(text: string): number | undefined {
  const [, id] = /^\s*(?:broker\s*)?(\d{1,10})\s*$/i.exec(text) ?? [];
  return id === undefined ? undefined : Number(id);
}

/** Splits a text after each full stop. */
export function sentencesOf(text: string): string[] {
  return text.split(/(?<=\.) /);
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Names a broker's state. After a shutdown both flags are set, and "fenced" takes precedence. */
export function brokerState(broker: {
  readonly is_fenced: boolean;
  readonly is_in_controlled_shutdown: boolean;
  readonly maintenance?: object | undefined;
  readonly is_silent?: boolean | undefined;
}): "fenced" | "silent" | "shutting down" | "in maintenance" | "active" {
  if (broker.is_fenced) return "fenced";
  if (broker.is_silent) return "silent";
  if (broker.is_in_controlled_shutdown) return "shutting down";
  return broker.maintenance === undefined ? "active" : "in maintenance";
}

/**
 * Completes a sentence such as "No partition is offline" for a list that omits the topics that the
 * caller may not describe. Without this, an empty list would be a false all-clear.
 */
export function noneVisible(none: string): string {
  return `${none}, or none that you may describe.`;
}
