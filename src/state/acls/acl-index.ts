/**
 * Finds the ACLs that cover a resource, without reading all ACLs. For the topic `orders`, those are
 * the ACLs on that literal name, on the wildcard, and on prefixes such as `ord`.
 *
 * Most patterns have few ACLs, and we "read ahead" all of them. If a pattern has many, we read only
 * those for the requester. Results are cached until an ACL changes.
 */

import { BoundedCache, entrySize } from "../../base/bounded-cache.ts";
import { PatternType, WILDCARD, WILDCARD_PRINCIPAL } from "../../protocol/acl-vocabulary.ts";
import type { AclPattern, AclState, MetadataView, ViewCache } from "../model/metadata-view.ts";
import type { PrincipalAndHost } from "./authorizer.ts";

/** We read ahead at most this many ACLs, for one pattern or for all patterns under a prefix. */
const MAX_READ_AHEAD = 16;
/** If many prefixes of a name have ACLs, we read ahead only for this many of them. */
const MAX_READ_AHEAD_PATTERNS = 4;
/** Names come from clients, so the cache is bounded. A long name counts as several patterns. */
const MAX_CACHED = 4096;
/** The memory for a cached pattern with a few ACLs, including the authorizer's cached results. */
const BYTES_PER_ENTRY = 1024;
/** Enough for the CIDR blocks on all prefixes of one name. */
const MAX_CACHED_BLOCKS = 32_768;
const BYTES_PER_ACL = 256;

export interface PatternAcls {
  readonly pattern: AclPattern;
  /** The pattern's ACLs, or null if there are too many to read ahead. */
  readonly acls: readonly AclState[] | null;
}

/**
 * The prefixed patterns whose names begin with a prefix; null when they have too many ACLs to read
 * ahead.
 */
type Subtree = readonly PatternAcls[] | null;

const PATTERNS: ViewCache<BoundedCache<string, PatternAcls>> = {
  group: "acls",
  create: () => new BoundedCache(MAX_CACHED, BYTES_PER_ENTRY),
};
const SUBTREES: ViewCache<BoundedCache<string, Subtree>> = {
  group: "acls",
  create: () => new BoundedCache(MAX_CACHED, BYTES_PER_ENTRY),
};
/**
 * Caches a principal's ACLs on a pattern whose host is the wildcard or a CIDR block. They have to
 * be checked for every new client address.
 */
const BLOCKS: ViewCache<BoundedCache<string, readonly AclState[]>> = {
  group: "acls",
  create: () => new BoundedCache(MAX_CACHED_BLOCKS, BYTES_PER_ACL),
};

/**
 * The patterns that cover the name and have ACLs: longer names first, a literal before a prefix,
 * the wildcard last.
 */
export function coveringPatterns(
  view: MetadataView,
  resourceType: number,
  resourceName: string,
): readonly PatternAcls[] {
  const literal = { resourceType, patternType: PatternType.LITERAL, resourceName };
  const found = [aclsOn(view, literal), ...prefixesOf(view, resourceType, resourceName).reverse()];
  if (resourceName !== WILDCARD) found.push(aclsOn(view, { ...literal, resourceName: WILDCARD }));
  return found.filter(({ acls }) => acls?.length !== 0);
}

/** The ACLs of a pattern that may apply to a requester. The result can include others too. */
export function aclsFor(
  view: MetadataView,
  { pattern, acls }: PatternAcls,
  requester: PrincipalAndHost,
): readonly AclState[] {
  if (acls !== null) return acls;
  return [requester.principal, WILDCARD_PRINCIPAL].flatMap((principal) => [
    ...view.acls(undefined, { ...pattern, principal, host: requester.host }),
    ...blocksOf(view, pattern, principal),
  ]);
}

function blocksOf(view: MetadataView, pattern: AclPattern, principal: string): readonly AclState[] {
  const blocks = view.cached(BLOCKS);
  const key = JSON.stringify([pattern, principal]);
  const cached = blocks.get(key);
  if (cached !== undefined) return cached;
  const acls = [...view.acls(undefined, { ...pattern, principal, host: WILDCARD })];
  return blocks.set(key, acls, (1 + acls.length) * entrySize(key));
}

/** The prefixed patterns that cover a name and have ACLs, the shortest first. */
function prefixesOf(view: MetadataView, resourceType: number, name: string): PatternAcls[] {
  const found: PatternAcls[] = [];
  let nextSubtreeLength = 0;
  for (const prefix of beginningsOf(name)) {
    // Try to read everything under this prefix at once, but only each time its length has doubled.
    // Otherwise we would read the same rows again for every character.
    const isDue = prefix.length >= nextSubtreeLength;
    const subtree = isDue ? subtreeOf(view, resourceType, prefix) : null;
    if (isDue) nextSubtreeLength = 2 * prefix.length;
    if (subtree !== null) {
      found.push(...subtree.filter(({ pattern }) => name.startsWith(pattern.resourceName)));
      break;
    }
    if (prefix === "") continue;
    const pattern = { resourceType, patternType: PatternType.PREFIXED, resourceName: prefix };
    const own = aclsOn(view, pattern, found.length < MAX_READ_AHEAD_PATTERNS ? MAX_READ_AHEAD : 0);
    if (own.acls?.length !== 0) found.push(own);
  }
  return found;
}

/** Yields every prefix of a name, from the empty string on. It never splits a surrogate pair. */
function* beginningsOf(name: string): Iterable<string> {
  let prefix = "";
  yield prefix;
  for (const character of name) {
    prefix += character;
    yield prefix;
  }
}

function subtreeOf(view: MetadataView, resourceType: number, namePrefix: string): Subtree {
  const subtrees = view.cached(SUBTREES);
  const key = `${resourceType}/${namePrefix}`;
  const cached = subtrees.get(key);
  if (cached !== undefined) return cached;
  const patternType = PatternType.PREFIXED;
  const acls = view.firstAcls({ resourceType, patternType, namePrefix }, MAX_READ_AHEAD + 1);
  if (acls.length > MAX_READ_AHEAD) return subtrees.set(key, null);
  const subtree = [...Map.groupBy(acls, ({ resourceName }) => resourceName)]
    .sort(([a], [b]) => a.length - b.length)
    .map(([resourceName, own]) => ({
      pattern: { resourceType, patternType, resourceName },
      acls: own,
    }));
  return subtrees.set(key, subtree);
}

function aclsOn(view: MetadataView, pattern: AclPattern, maxAcls = MAX_READ_AHEAD): PatternAcls {
  const patterns = view.cached(PATTERNS);
  const key = `${pattern.resourceType}/${pattern.patternType}/${pattern.resourceName}`;
  const cached = patterns.get(key);
  if (cached !== undefined) return cached;
  const acls = view.firstAcls(pattern, maxAcls + 1);
  return patterns.set(key, { pattern, acls: acls.length > maxAcls ? null : acls });
}
