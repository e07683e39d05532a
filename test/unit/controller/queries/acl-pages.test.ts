/** Pages of ACLs, with and without a filter that names a resource. */

import { expect, test } from "vitest";
import { complete } from "../../../../src/base/steps.ts";
import type { Page } from "../../../../src/controller/call-data/api.ts";
import type { ReadContext } from "../../../../src/controller/requests/reads/queries/read-entry.ts";
import { listReads } from "../../../../src/controller/requests/reads/queries/read-lists.ts";
import { PatternType } from "../../../../src/protocol/acl-vocabulary.ts";
import { filterOf } from "../../../../src/state/acls/acl-filter.ts";
import { acl, aclFilter, stateWithAcls } from "../../state/acls/acls.ts";

const resourcePatternType = PatternType.PREFIXED;
const view = stateWithAcls([
  acl({ resourceName: "orders", resourcePatternType }),
  acl({ resourceName: "orders-eu", resourcePatternType }),
  acl({ resourceName: "orders.eu", resourcePatternType }),
]).view();

/** The resource names on all pages of one ACL each. */
function namesOnPages(changes: Parameters<typeof aclFilter>[0]): string[] {
  const names: string[] = [];
  let after: string | null = null;
  const context = { areAclsServed: true } as ReadContext;
  do {
    const filter = filterOf(aclFilter(changes));
    const page: Page = { after, limit: 1 };
    const result = complete(listReads.acls.run(view, { filter, page }, context));
    names.push(...result.acls.map(({ resourceName }) => resourceName));
    after = result.next;
  } while (after !== null);
  return names;
}

test("a filter by resource name returns pages of ACLs in the order of the unfiltered list", () => {
  const all = namesOnPages({});
  expect(all).toHaveLength(3);
  const filter = {
    resourceTypeFilter: 2,
    resourceNameFilter: "orders-eu-1",
    patternTypeFilter: PatternType.MATCH,
  };
  expect(namesOnPages(filter)).toEqual(all.filter((name) => name !== "orders.eu"));
});
