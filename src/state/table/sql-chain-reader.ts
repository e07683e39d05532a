/**
 * Reads versions from SQLite for `SqlVersionedStore`, and verifies them. One damaged key can
 * misdirect SQLite's search for any other key, so we accept a version only if its link proves that
 * it is the right one (`linked-version.ts`). Otherwise these functions throw DamageError.
 *
 * In workerd, each result row costs about as much as a seek, so the queries concatenate many
 * versions into one blob. They leave out large keys and values, to stay below the limit of 2 MB.
 * `acceptOrRead` then fetches whatever is missing with a query of its own.
 */

import { DamageError } from "../../base/damage-error.ts";
import type { SqlValue } from "../../base/sql.ts";
import {
  CHAIN_END,
  comparePositions,
  covers,
  describePosition,
  type LinkedVersion,
  type Position,
  packedVersion,
  unpackVersions,
} from "./linked-version.ts";
import type { KeyRange, RowKey } from "./rows/row-key.ts";
import { type ChainSql, perTable, type StateTable } from "./sql-chains.ts";
import { IN_ROW_BYTES, stateOverflow } from "./sql-state-end.ts";

/** No version has a higher offset. */
export const LAST_OFFSET = 2 ** 48;

/** How many values we read in one blob. Without values, a blob has room for 1,024 versions. */
export const VALUES_PER_READ = 128;
const MAX_JOINED_KEY_BYTES = 1024;

function joinedVersion(hasValue: string): string {
  const isSmall = `ifnull(octet_length(value), 0) < ${IN_ROW_BYTES}`;
  const packed = packedVersion(`${hasValue} AND ${isSmall}`);
  return `iif(octet_length(key) + octet_length(link) <= ${MAX_JOINED_KEY_BYTES}, ${packed}, '')`;
}

const LAST = "ORDER BY key DESC, offset DESC LIMIT 1";

const ONE = perTable(
  (table) => `SELECT CAST(${packedVersion("? AND key = ?")} AS BLOB) AS packed
FROM ${table} WHERE (key, offset) <= (?, ?) ${LAST}`,
);

const MANY = perTable(
  (table) => `SELECT CAST(group_concat((
  SELECT ${joinedVersion("? AND key = wanted.value")}
  FROM ${table} WHERE (key, offset) <= (wanted.value, ?) ${LAST}
), '') AS BLOB) AS packed FROM json_each(?) AS wanted`,
);

/**
 * Walks the keys of a range. For each key it returns the version at the wanted offset, and the
 * newest version, whose link names the next key. Usually they are the same.
 *
 * The limit is `? + 0` because a bare parameter makes SQLite recompile the statement on each call.
 */
const BY_KEY = perTable(
  (table) => `WITH RECURSIVE keys(wanted) AS (
  SELECT ? UNION ALL
  SELECT (SELECT key FROM ${table} WHERE key > wanted AND key < ? ORDER BY key LIMIT 1)
  FROM keys WHERE wanted IS NOT NULL LIMIT ? + 0
)
SELECT CAST(group_concat((
  SELECT iif(offset <= ?, ${joinedVersion("? AND key = wanted")}, ifnull((
    SELECT ${joinedVersion("?")} FROM ${table} WHERE key = wanted AND offset <= ? ORDER BY offset DESC LIMIT 1
  ), '') || ${joinedVersion("0")})
  FROM ${table} WHERE key <= wanted ${LAST}
), '') AS BLOB) AS packed FROM keys`,
);

/**
 * Reads the versions after a position. It also checks the column types: one flipped bit can turn a
 * text into a blob with the same bytes, which passes the checksum but compares differently.
 */
const FOLLOWING = perTable(
  (table) => `SELECT CAST(group_concat(version, '') AS BLOB) AS packed FROM (
  SELECT iif(typeof(key) || typeof(link) = 'textblob', ${joinedVersion("?")}, '?') AS version
  FROM ${table} WHERE (key, offset) > (?, ?) ORDER BY key, offset LIMIT ? + 0
)`,
);

/**
 * From about this size, a row spills into SQLite's overflow pages, and searches among such rows
 * become many times slower.
 */
const LARGE_VERSION_BYTES = 900;
const LARGE_VERSIONS_PER_WINDOW = 32;

const inRange = (table: StateTable) => `FROM ${table} WHERE key > ? AND key < ? ORDER BY key`;
const NTH_IN_RANGE = perTable(
  (table) => `SELECT CAST(ifnull((
  SELECT large FROM (
    SELECT iif(octet_length(key) + octet_length(link) + ifnull(octet_length(value), 0) > ${LARGE_VERSION_BYTES}, ${packedVersion("0")}, NULL) AS large
    ${inRange(table)} LIMIT ? + 0
  ) WHERE large IS NOT NULL LIMIT 1 OFFSET ${LARGE_VERSIONS_PER_WINDOW}
), (SELECT ${packedVersion("0")} ${inRange(table)} LIMIT 1 OFFSET ? + 0)) AS BLOB) AS packed`,
);

interface ReadOptions {
  /** True to read the values as well, of the versions that have the wanted key. */
  readonly hasValues: boolean;
}

export const WITH_VALUES: ReadOptions = { hasValues: true };
export const WITHOUT_VALUES: ReadOptions = { hasValues: false };

/**
 * The last version at or before a position. If the row has none, this belongs to an earlier key.
 */
export function versionAt(
  sql: ChainSql,
  position: Position,
  { hasValues }: ReadOptions,
): LinkedVersion {
  const { key, offset } = position;
  const [version] = query(sql, ONE, Number(hasValues), key, key, offset);
  if (version !== undefined && covers(version, position)) return version;
  throw new DamageError("state", `a row is missing or misplaced at ${describePosition(position)}`);
}

/**
 * Like `versionAt`, for many positions. It needs only a few queries if they all have the same
 * offset, or are newer than every stored version.
 */
export function versionsAt(
  sql: ChainSql,
  positions: readonly Position[],
  options: ReadOptions,
): LinkedVersion[] {
  const versions: LinkedVersion[] = [];
  for (let first = 0; first < positions.length; first += VALUES_PER_READ) {
    const part = positions.slice(first, first + VALUES_PER_READ);
    const keys = part.map(({ key }) => key).filter((key) => key.length <= MAX_JOINED_KEY_BYTES);
    const offset = Math.max(...part.map((position) => position.offset));
    const joined = query(sql, MANY, Number(options.hasValues), offset, JSON.stringify(keys));
    let next = 0;
    for (const position of part) {
      const version = joined[next];
      if (version !== undefined && covers(version, { key: position.key, offset })) next += 1;
      versions.push(acceptOrRead(sql, version, position, options));
    }
  }
  return versions;
}

/**
 * For each key of a range, its newest version or tombstone at or below `atOffset`. The cost does
 * not depend on the number of other versions. The first statement reads `expected` keys, and each
 * further one twice as many.
 */
export function* versionsIn(
  sql: ChainSql,
  range: KeyRange,
  atOffset: number,
  options: ReadOptions & { readonly expected: number },
): Iterable<LinkedVersion> {
  const isInRange = (key: RowKey) => key < range.end && key < CHAIN_END.key;
  const values = Number(options.hasValues);
  let key = range.start;
  // Ask for one more key, because the query counts the range's start, which is rarely a real key.
  for (let wanted = options.expected + 1; isInRange(key); wanted *= 2) {
    const count = Math.min(wanted, VALUES_PER_READ);
    const joined = query(sql, BY_KEY, key, range.end, count, atOffset, values, values, atOffset);
    let next = 0;
    const read = (position: Position, how: ReadOptions): LinkedVersion => {
      while (comparePositions(joined[next]?.next ?? CHAIN_END, position) <= 0) next += 1;
      return acceptOrRead(sql, joined[next], position, how);
    };
    for (let i = 0; i < count && isInRange(key); i++) {
      const version = read({ key, offset: atOffset }, options);
      if (version.key === key && key !== "") yield version;
      const isLast = version.next.key !== key;
      key = (isLast ? version : read({ key, offset: LAST_OFFSET }, WITHOUT_VALUES)).next.key;
    }
  }
}

/**
 * The version at a position and the `count` following ones, or fewer at the end of the table. Also
 * verifies that the table has no other rows between them. Large values are not read.
 */
export function versionsFrom(
  sql: ChainSql,
  position: Position,
  count: number,
  { hasValues }: ReadOptions,
): LinkedVersion[] {
  let last = versionAt(sql, position, WITHOUT_VALUES);
  const joined = query(sql, FOLLOWING, Number(hasValues), last.key, last.offset, count);
  const versions = [last];
  let next = 0;
  while (versions.length <= count && last.next.key !== CHAIN_END.key) {
    last = acceptOrRead(sql, joined[next], last.next, WITHOUT_VALUES);
    if (last === joined[next]) next += 1;
    versions.push(last);
  }
  if (next === joined.length) return versions;
  throw new DamageError("state", `an unlinked row follows ${describePosition(position)}`);
}

/**
 * Returns the key that comes about `count` versions into a range, or earlier if they are large.
 * Returns the end of the range if it has fewer versions.
 */
export function keyAfterVersions(sql: ChainSql, { start, end }: KeyRange, count: number): RowKey {
  // `state_page` has a separate index, so large rows do not slow down a search there.
  const measured = sql.table === "state" ? count : 0;
  const key = query(sql, NTH_IN_RANGE, start, end, measured, start, end, count)[0]?.key;
  if (key === undefined || (key > start && key < end)) return key ?? end;
  throw new DamageError("state", "a row is misplaced");
}

function acceptOrRead(
  sql: ChainSql,
  version: LinkedVersion | undefined,
  position: Position,
  options: ReadOptions,
): LinkedVersion {
  if (version === undefined || !covers(version, position)) return versionAt(sql, position, options);
  const lacksValue = options.hasValues && version.value === undefined;
  return lacksValue && version.key === position.key ? versionAt(sql, position, options) : version;
}

function query(
  sql: ChainSql,
  statements: Readonly<Record<StateTable, string>>,
  ...params: SqlValue[]
): LinkedVersion[] {
  const packed = sql.all(statements[sql.table], ...params)[0]?.packed;
  if (!(packed instanceof Uint8Array)) return [];
  return unpackVersions(packed, (position, bytes) => stateOverflow(sql).completed(position, bytes));
}
