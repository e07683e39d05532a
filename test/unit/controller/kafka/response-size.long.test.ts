import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { importAcls } from "../../state/acls/acls.ts";

const LONG = "x".repeat(32_000);

test.each([
  ["one long array", 1],
  ["many short arrays", 20],
])("a response of more than 32 MiB in %s is refused", (_, patterns) => {
  const properties = {
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "allow.everyone.if.no.acl.found": "true",
  };
  const cluster = new Cluster({ seed: 1, controllers: 1, properties });
  cluster.format();
  const stream = cluster.connect(1);
  const entry = { resourceType: 2, resourcePatternType: 3, operation: 3, permissionType: 3 };
  for (let request = 0; request < 20; request++) {
    const creations = Array.from({ length: 27 }, (__, i) => ({
      ...entry,
      resourceName: `topic-${request % patterns}`,
      principal: `User:${request}-${i}-${LONG}`,
      host: LONG,
    }));
    importAcls(cluster, creations);
  }
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  const filter = { ...any, resourceNameFilter: null, principalFilter: null, hostFilter: null };
  expect(stream.call("describeAcls", filter)).toMatchObject({
    errorCode: ErrorCode.POLICY_VIOLATION,
    errorMessage: "The response exceeds 33554432 bytes. Divide the request.",
  });
});
