/**
 * Finds the ACLs whose patterns cover a resource name without reading all ACLs: those of the
 * literal name, of the wildcard, and of the prefixes of the name. Of a pattern with many ACLs it
 * reads only those of the requester. Results are cached until an ACL changes.
 */

import { BoundedCache, entrySize } from "../../base/bounded-cache.ts";
import { PatternType, WILDCARD, WILDCARD_PRINCIPAL } from "../../protocol/acl-vocabulary.ts";
import type { AclPattern, AclState, MetadataView, ViewCache } from "../model/metadata-view.ts";
import type { PrincipalAndHost } from "./authorizer.ts";

/**
 * The ACLs of a pattern, or of the prefixed patterns below a prefix, are read together when there
 * are at most this many.
 */
const MAX_READ_AHEAD = 16;
/** Of the nested prefixes of one name, only this many are read ahead. */
const MAX_READ_AHEAD_PATTERNS = 4;
/** Names come from clients, so the cache is bounded. A long name counts as several patterns. */
const MAX_CACHED = 4096;
/** With a few ACLs, and the decisions that the authorizer keeps for them. */
const BYTES_PER_ENTRY = 1024;
/** Enough for the CIDR blocks on all prefixes of one name. */
const MAX_CACHED_BLOCKS = 32_768;
const BYTES_PER_ACL = 256;

export interface PatternAcls {
  readonly pattern: AclPattern;
  /** Null when they are too many to read ahead. */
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
 * The ACLs of a pattern and principal for any host or a CIDR block. Each new address of a client
 * needs them.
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
  // An Apache controller treats the wildcard as an ordinary prefix of names that begin with an
  // asterisk.
  if (!resourceName.startsWith(WILDCARD)) {
    found.push(aclsOn(view, { ...literal, resourceName: WILDCARD }));
  }
  return found.filter(({ acls }) => acls?.length !== 0);
}

/** Those ACLs of a pattern that may apply to a requester, and possibly others. */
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

/** Shorter prefixes first. */
function prefixesOf(view: MetadataView, resourceType: number, name: string): PatternAcls[] {
  const found: PatternAcls[] = [];
  let nextSubtreeLength = 0;
  for (const prefix of beginningsOf(name)) {
    // Only when the length has doubled, or the same ACLs and deleted rows would be read again for
    // each character.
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

/** From the empty text to the name, by code point: half of a surrogate pair is not a prefix. */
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
