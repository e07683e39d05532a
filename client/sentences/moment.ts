/**
 * Reads a "moment", which is a point in the log's history given as an offset, a time or an age. The
 * CLI and the console share this parser, so each accepts what the other prints.
 */

// biome-ignore-all lint/style/noRestrictedGlobals: this file converts dates, and reads no clock.

/** If neither field is set, the moment is now. */
export interface Moment {
  readonly offset?: number;
  readonly timestampMs?: number;
}

export interface MomentContext {
  readonly nowMs: number;
  /** The zone of a time that names none, such as "UTC". Default: `localZone`. */
  readonly zone?: string | undefined;
  /** The zone of the user's own clock. Default: this computer's. */
  readonly localZone?: string;
  /** A time without a date is on the day of this instant. Default: `nowMs`. */
  readonly dayMs?: number | undefined;
  /** Whether a time without milliseconds means the end of its second, rather than the start. */
  readonly roundsUp?: boolean;
}

export const MOMENT_FORMS =
  "an offset, a time such as 14:03 or 2026-01-31T14:03Z, an age such as 10m, or now";

/** This computer's zone, which has no name that Intl knows if it was set as in TZ=JST-9. */
const LOCAL = "local time";
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** The controllers' clocks can be ahead of the user's, so a time this close is not refused. */
const CLOCK_SKEW_MS = 300_000;
const UNITS_MS = { ms: 1, s: 1000, m: 60_000, h: HOUR_MS, d: DAY_MS };

const OFFSET = /^(?:offset )?(\d{1,15})(?: \(.*\))?$/i;
const AGE = /^-?(\d{1,15}) ?(ms|s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)(?: ago)?$/;
/** The time in the name of a backup. */
const COMPACT_TIME = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;
const TIME =
  /^(?:(\d{4}-\d\d-\d\d)(?:[ T]|$))?(?:(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)? ?([a-z+-]\S*)?)?$/i;
const FIXED_ZONE = /^(?:Z|UTC|GMT)?(?:([+-])([01]?\d)(?::?([0-5]\d))?)?$/i;

/**
 * Parses one of `MOMENT_FORMS`.
 *
 * @throws {RangeError} with the reason, if the text does not name exactly one moment of the past.
 */
export function parseMoment(input: string, context: MomentContext): Moment {
  const text = input.trim().replace(/\s+/g, " ");
  if (/^(now|just now|live)$/i.test(text)) return {};
  const [, offset] = OFFSET.exec(text) ?? [];
  if (offset !== undefined) return { offset: Number(offset) };
  // A single "M" could mean months.
  const [, count, unit] = AGE.exec(/\d ?M\b/.test(text) ? text : text.toLowerCase()) ?? [];
  const timestampMs =
    unit === undefined
      ? timestampOf(text, context)
      : context.nowMs - Number(count) * UNITS_MS[(unit === "ms" ? unit : unit[0]) as "s"];
  return { timestampMs: Math.max(timestampMs, 0) };
}

/** For a history whose states reach further back than the log, in which times are looked up. */
export function olderStatesText(oldestOffset: number): string {
  return `Older states, back to offset ${oldestOffset}, are kept without their times and records.`;
}

function timestampOf(text: string, context: MomentContext): number {
  const { nowMs, dayMs = nowMs, localZone = LOCAL, roundsUp = false } = context;
  const [match, date, hour = "0", minute = "00", second = "00", fraction, namedZone] =
    TIME.exec(text.replace(COMPACT_TIME, "$1-$2-$3T$4:$5:$6Z")) ?? [];
  if (!match) throw new RangeError(`Cannot read "${text}". Expected ${MOMENT_FORMS}.`);
  // Intl knows some abbreviations, but reads BST as Bangladesh's time.
  if (namedZone && !namedZone.includes("/") && !FIXED_ZONE.test(namedZone))
    throw unknownZone(namedZone);
  const zone = namedZone ?? context.zone ?? localZone;

  const clock = `${hour.padStart(2, "0")}:${minute}:${second}`;
  const restMs = Number((fraction ?? (roundsUp ? "999" : "")).padEnd(3, "0").slice(0, 3));
  const timestampMs = instantOf(date ?? dateIn(zone, dayMs), clock, zone) + restMs;
  if (timestampMs <= nowMs + CLOCK_SKEW_MS) return timestampMs;

  // In the morning, 23:50 means last night. But a time that is about to come, or that has passed on
  // the user's own clock, was more likely meant for today.
  const hasPassedLocally =
    namedZone === undefined && clock <= wallClock(localZone, nowMs).slice(11);
  if (date === undefined && timestampMs > nowMs + HOUR_MS && !hasPassedLocally)
    return instantOf(dateIn("UTC", Date.parse(dateIn(zone, nowMs)) - DAY_MS), clock, zone) + restMs;
  const now = wallClock(zone, nowMs).replace("T", " ");
  throw new RangeError(
    `"${text}" is in the future: it is now ${now} ${zone}. Add the date or the zone that you mean.`,
  );
}

/** The instant at which the clocks of a zone show this date and time. */
function instantOf(date: string, clock: string, zone: string): number {
  const shown = `${date}T${clock}`;
  const asUtcMs = Date.parse(`${shown}Z`);
  // The zone's offset can change on that day, so try the offsets before and after it.
  const candidates = Number.isNaN(asUtcMs)
    ? []
    : [-DAY_MS, DAY_MS].map((shiftMs) => asUtcMs - zoneOffsetMs(zone, asUtcMs + shiftMs));
  const [instant, other] = new Set(candidates.filter((ms) => wallClock(zone, ms) === shown));
  if (instant === undefined) throw new RangeError(`${date} ${clock} does not exist in ${zone}.`);
  if (other === undefined) return instant;
  const [first, second] = [instant, other].map((ms) => `${wallClock("UTC", ms)}Z`);
  throw new RangeError(`${date} ${clock} occurred twice in ${zone}. Use ${first} or ${second}.`);
}

/** "2026-01-31T14:03:22" */
function wallClock(zone: string, timestampMs: number): string {
  return new Date(timestampMs + zoneOffsetMs(zone, timestampMs)).toISOString().slice(0, 19);
}

function dateIn(zone: string, timestampMs: number): string {
  return wallClock(zone, timestampMs).slice(0, 10);
}

function zoneOffsetMs(zone: string, timestampMs: number): number {
  if (zone === LOCAL) return -new Date(timestampMs).getTimezoneOffset() * 60_000;
  const fixed = FIXED_ZONE.test(zone) ? zone : offsetName(zone, timestampMs);
  const [, sign, hours = 0, minutes = 0] = FIXED_ZONE.exec(fixed) ?? [];
  return (sign === "-" ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * 60_000);
}

/** "GMT+09:00" */
function offsetName(timeZone: string, timestampMs: number): string {
  try {
    const format = Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
    return format.formatToParts(timestampMs).at(-1)?.value ?? "";
  } catch {
    throw unknownZone(timeZone);
  }
}

function unknownZone(zone: string): RangeError {
  return new RangeError(
    `"${zone}" is not a time zone. Use the 24-hour clock, with a zone such as UTC, +09:00 or Asia/Tokyo.`,
  );
}
