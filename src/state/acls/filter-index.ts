/**
 * Finds the filters of a DeleteAcls request that match an ACL, without trying each in turn. The
 * filters form a tree with one level for each field.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../protocol/acl-vocabulary.ts";
import type { AclPattern, AclState } from "../model/metadata-view.ts";
import type { AclFilter } from "./acl-filter.ts";

/** Null matches every value. */
type Field = string | number | null;

interface Branch<T> {
  children?: Map<Field, Branch<T>>;
  /** The values of the filters that end here. Set only on leaves. */
  values?: T[];
}

export class FilterIndex<T> {
  readonly #root: Branch<T> = {};

  /**
   * Adds a filter. One with a resource name is added once for each `pattern` that it matches (see
   * `patternsOf`).
   */
  add(filter: AclFilter, pattern: AclPattern | null, value: T): void {
    const { resourceType, patternType } = pattern ?? filter;
    const isAnyPattern = patternType === PatternType.ANY || patternType === PatternType.MATCH;
    const fields = [
      pattern?.resourceName ?? null,
      filter.principal,
      filter.host,
      resourceType === ResourceType.ANY ? null : resourceType,
      isAnyPattern ? null : patternType,
      filter.operation === AclOperation.ANY ? null : filter.operation,
      filter.permissionType === Permission.ANY ? null : filter.permissionType,
    ];
    let branch = this.#root;
    for (const field of fields) {
      branch.children ??= new SeededMap();
      const child = branch.children.get(field) ?? {};
      branch.children.set(field, child);
      branch = child;
    }
    branch.values ??= [];
    branch.values.push(value);
  }

  /**
   * The values of the filters that match. Visits at most two children of each branch, however many
   * filters there are.
   */
  matching(acl: AclState): T[] {
    const { resourceName, principal, host, resourceType, patternType } = acl;
    const fields = [resourceName, principal, host, resourceType, patternType];
    let branches = [this.#root];
    for (const field of [...fields, acl.operation, acl.permissionType]) {
      const next: Branch<T>[] = [];
      for (const { children } of branches) {
        const exact = children?.get(field);
        const any = children?.get(null);
        if (exact !== undefined) next.push(exact);
        if (any !== undefined) next.push(any);
      }
      if (next.length === 0) return [];
      branches = next;
    }
    return branches.flatMap(({ values = [] }) => values);
  }
}
