/** Limits how many prefixed patterns cover one name, because an authorization reads the ACLs of all of them in one step. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap, SeededSet } from "../../base/seeded-keys.ts";
import type { Steps } from "../../base/steps.ts";
import { PatternType } from "../../protocol/acl-vocabulary.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { countBelow } from "../table/absent-key-cache.ts";
import { coveringPatterns } from "./acl-index.ts";

const MAX_NESTED_PREFIXES = 16;
const TOO_DEEP = new Refusal(
  ErrorCode.POLICY_VIOLATION,
  `One name can match ${MAX_NESTED_PREFIXES} different prefixes of ACLs.`,
);

/** The prefixes of the existing ACLs of one resource type, and those that one request has added. */
export class NestedPrefixes {
  readonly #view: MetadataView;
  readonly #resourceType: number;
  readonly #results = new SeededMap<string, Refusal | null>();
  /** The accepted prefixes, sorted. */
  readonly #added: string[] = [];

  constructor(view: MetadataView, resourceType: number) {
    this.#view = view;
    this.#resourceType = resourceType;
  }

  /** Error code: POLICY_VIOLATION. An existing prefix is always accepted. */
  *add(prefix: string): Steps<Refusal | null> {
    let result = this.#results.get(prefix);
    if (result === undefined) {
      result = (yield* this.#depthWith(prefix)) > MAX_NESTED_PREFIXES ? TOO_DEEP : null;
      this.#results.set(prefix, result);
      if (result === null) this.#added.splice(countBelow(this.#added, prefix), 0, prefix);
    }
    return result;
  }

  /** The length of the longest chain with a new prefix; 0 for an existing one. */
  *#depthWith(prefix: string): Steps<number> {
    const related = new SeededSet<string>();
    for (const { pattern } of coveringPatterns(this.#view, this.#resourceType, prefix)) {
      if (pattern.patternType === PatternType.PREFIXED) related.add(pattern.resourceName);
    }
    if (related.has(prefix)) return 0;
    for (let length = 1; length < prefix.length; length++) {
      if (this.#results.get(prefix.slice(0, length)) === null) related.add(prefix.slice(0, length));
      if (length % 32 === 0) yield;
    }
    for (const longer of this.#beginningWith(prefix)) {
      related.add(longer);
      yield;
    }
    return longestChain([prefix, ...related]);
  }

  *#beginningWith(namePrefix: string): Iterable<string> {
    const added = this.#added;
    for (let i = countBelow(added, namePrefix); added[i]?.startsWith(namePrefix); i++)
      yield added[i] as string;
    const scope = {
      resourceType: this.#resourceType,
      patternType: PatternType.PREFIXED,
      namePrefix,
    };
    for (const { resourceName } of this.#view.acls(undefined, scope)) yield resourceName;
  }
}

/** The greatest number of the distinct `prefixes` of which each begins with the previous one. */
function longestChain(prefixes: string[]): number {
  const chain: string[] = [];
  let longest = 0;
  for (const prefix of prefixes.sort()) {
    while (!prefix.startsWith(chain.at(-1) ?? "")) chain.pop();
    longest = Math.max(longest, chain.push(prefix));
  }
  return longest;
}
