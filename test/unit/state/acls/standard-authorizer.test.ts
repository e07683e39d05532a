/** The rules of Apache Kafka's StandardAuthorizer. */

import { describe, expect, it } from "vitest";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../../src/protocol/acl-vocabulary.ts";
import { allows, decidingRule, ruleText } from "../../../../src/state/acls/standard-authorizer.ts";
import { acl, type Creation, stateWithAcls } from "./acls.ts";

const { READ, WRITE, DELETE, ALTER, DESCRIBE, CREATE, DESCRIBE_CONFIGS, ALTER_CONFIGS, ALL } =
  AclOperation;
const { DENY } = Permission;
const { PREFIXED } = PatternType;

const NOBODY_ELSE = { superUsers: new Set<string>(), allowEveryoneIfNoAclFound: false };
const ANYBODY_ELSE = { ...NOBODY_ELSE, allowEveryoneIfNoAclFound: true };

interface Asked {
  readonly principal?: string;
  readonly host?: string;
  readonly operation?: number;
  readonly name?: string;
  readonly settings?: typeof NOBODY_ELSE;
}

function may(acls: readonly Creation[], requested: Asked = {}): boolean {
  const { principal = "User:alice", host = "10.0.0.1", operation = READ } = requested;
  const { name: resourceName = "orders", settings = NOBODY_ELSE } = requested;
  const action = { operation, resourceType: ResourceType.TOPIC, resourceName };
  return allows(decidingRule(stateWithAcls(acls).view(), settings, { principal, host }, action));
}

const all = acl({ operation: ALL });

describe("StandardAuthorizer principals and hosts", () => {
  it("an ACL matches its principal, and the wildcard principal matches everyone", () => {
    expect(may([acl()])).toBe(true);
    expect(may([acl()], { principal: "User:bob" })).toBe(false);
    expect(may([acl()], { principal: "Group:alice" })).toBe(false);
    const anybody = acl({ principal: "User:*" });
    expect(may([anybody], { principal: "User:bob" })).toBe(true);
    expect(may([anybody], { principal: "Group:bob" })).toBe(true);
    expect(may([acl({ principal: "Group:*" })], { principal: "Group:bob" })).toBe(false);
  });

  it("a super user is authorized even when an ACL denies the operation", () => {
    const settings = { ...NOBODY_ELSE, superUsers: new Set(["User:root", "Group:root"]) };
    const denied = [acl({ principal: "User:*", operation: ALL, permissionType: DENY })];
    expect(may(denied, { principal: "User:root", settings })).toBe(true);
    expect(may(denied, { principal: "Group:root", settings })).toBe(true);
    expect(may(denied, { principal: "User:roo", settings })).toBe(false);
  });

  it("an ACL matches its host, any host as a wildcard, and the hosts of a CIDR range", () => {
    expect(may([acl({ host: "10.0.0.1" })])).toBe(true);
    expect(may([acl({ host: "10.0.0.2" })])).toBe(false);
    expect(may([acl({ host: "10.0.0.0/24" })])).toBe(true);
    expect(may([acl({ host: "10.0.0.0/24" })], { host: "10.0.1.1" })).toBe(false);
    expect(may([acl({ host: "::1/128" })], { host: "0:0:0:0:0:0:0:1" })).toBe(true);
    const denied = acl({ host: "10.0.0.0/24", permissionType: DENY });
    expect(may([acl(), denied])).toBe(false);
    expect(may([acl(), denied], { host: "10.0.1.1" })).toBe(true);
  });
});

// A pattern with many ACLs is searched by host, and a pattern with few is read whole.
describe.each([0, 20])("hosts as addresses, among %i ACLs for other hosts", (count) => {
  const others = Array.from({ length: count }, (_, i) => acl({ host: `192.168.0.${i}` }));
  const decisions = (aclHost: string, host: string) => ({
    isAllowed: may([...others, acl({ host: aclHost })], { host }),
    isDenied: !may([...others, acl(), acl({ host: aclHost, permissionType: DENY })], { host }),
  });

  it.each([
    ["::1", "0:0:0:0:0:0:0:1"],
    ["0:0:0:0:0:0:0:1", "0:0:0:0:0:0:0:1"],
    ["2001:DB8:0::000A", "2001:db8:0:0:0:0:0:a"],
    ["fe80::1%2", "fe80:0:0:0:0:0:0:1"],
    ["fe80::1%eth0.5", "fe80:0:0:0:0:0:0:1"],
    ["::ffff:10.0.0.1", "10.0.0.1"],
    ["::FFFF:a00:1", "10.0.0.1"],
    ["0010.00.0.001", "10.0.0.1"],
    ["2001:DB8::/32", "2001:db8:0:0:0:0:0:a"],
    ["010.0.0.0/8", "10.0.0.1"],
  ])("an ACL for %s applies to %s", (aclHost, host) => {
    expect(decisions(aclHost, host)).toEqual({ isAllowed: true, isDenied: true });
  });

  it.each([
    ["::1", "127.0.0.1"],
    ["::10.0.0.1", "10.0.0.1"],
    ["010.0.0.1", "8.0.0.1"],
    ["10.1", "10.0.0.1"],
    ["10.0.0.1%eth0", "10.0.0.1"],
    ["[::1]", "0:0:0:0:0:0:0:1"],
    ["::1%", "0:0:0:0:0:0:0:1"],
    ["::1%1%2", "0:0:0:0:0:0:0:1"],
    ["localhost", "127.0.0.1"],
    ["::/0", "10.0.0.1"],
  ])("an ACL for %s does not apply to %s", (aclHost, host) => {
    expect(decisions(aclHost, host)).toEqual({ isAllowed: false, isDenied: false });
  });
});

describe("StandardAuthorizer resource patterns", () => {
  it("a DENY on the wildcard applies to a name that begins with an asterisk", () => {
    const denied = acl({ resourceName: "*", permissionType: DENY });
    expect(may([acl({ resourceName: "*a" }), denied], { name: "*a" })).toBe(false);
  });

  it("an ACL covers a resource by literal name, prefix or wildcard", () => {
    expect(may([acl()], { name: "orders" })).toBe(true);
    expect(may([acl()], { name: "orders2" })).toBe(false);
    const prefixed = acl({ resourceName: "ord", resourcePatternType: PREFIXED });
    expect(may([prefixed], { name: "orders" })).toBe(true);
    expect(may([prefixed], { name: "ord" })).toBe(true);
    expect(may([prefixed], { name: "or" })).toBe(false);
    expect(may([acl({ resourceName: "*" })])).toBe(true);
    expect(may([acl({ resourceName: "*" })], { name: "*" })).toBe(true);
    expect(may([acl({ resourceName: "*" })], { name: "*a" })).toBe(true);
    expect(may([acl({ resourceName: "*", resourcePatternType: PREFIXED })])).toBe(false);
    expect(may([acl({ resourceName: "*", resourcePatternType: PREFIXED })], { name: "*a" })).toBe(
      true,
    );
    expect(may([acl({ resourceType: ResourceType.GROUP })])).toBe(false);
  });

  it("prefixed ACLs cover resource names in any script", () => {
    const prefixed = acl({ resourceName: "a😀b", resourcePatternType: PREFIXED });
    const others = Array.from({ length: 100 }, (_, i) =>
      acl({
        resourceName: `a😀${String.fromCodePoint(0x1f600 + i)}`,
        resourcePatternType: PREFIXED,
      }),
    );
    expect(may([prefixed, ...others], { name: "a😀b/c" })).toBe(true);
    expect(may([prefixed, ...others], { name: "a😀c" })).toBe(false);
  });
});

describe("StandardAuthorizer operations", () => {
  it("an ACL matches its operation, and ALL matches every operation", () => {
    expect(may([acl({ operation: READ })], { operation: WRITE })).toBe(false);
    expect(may([all], { operation: WRITE })).toBe(true);
    expect(may([all], { operation: DESCRIBE_CONFIGS })).toBe(true);
  });

  it("an ALLOW of READ, WRITE, DELETE, ALTER or ALTER_CONFIGS implies DESCRIBE or DESCRIBE_CONFIGS", () => {
    const implied = (operation: number, requested: number) =>
      may([acl({ operation })], { operation: requested });
    const describing = [READ, WRITE, DELETE, ALTER, DESCRIBE];
    expect(describing.map((operation) => implied(operation, DESCRIBE))).toEqual(
      Array(5).fill(true),
    );
    const others = [CREATE, DESCRIBE_CONFIGS, ALTER_CONFIGS];
    expect(others.map((operation) => implied(operation, DESCRIBE))).toEqual([false, false, false]);
    expect(implied(ALTER_CONFIGS, DESCRIBE_CONFIGS)).toBe(true);
    expect(implied(ALTER, DESCRIBE_CONFIGS)).toBe(false);
    expect(implied(DESCRIBE, READ)).toBe(false);
  });

  it("a DENY ACL implies no other operation", () => {
    const denied = acl({ operation: READ, permissionType: DENY });
    expect(may([all, denied], { operation: DESCRIBE })).toBe(true);
    expect(may([all, denied], { operation: READ })).toBe(false);
    const deniedAll = acl({ operation: ALL, permissionType: DENY });
    expect(may([acl(), deniedAll], { operation: DESCRIBE })).toBe(false);
  });
});

describe("StandardAuthorizer precedence", () => {
  it("a DENY ACL wins over an ALLOW on any other pattern", () => {
    const denials = [
      acl({ permissionType: DENY }),
      acl({ permissionType: DENY, resourceName: "o", resourcePatternType: PREFIXED }),
      acl({ permissionType: DENY, resourceName: "*" }),
    ];
    const allowing = [
      acl(),
      acl({ resourceName: "or", resourcePatternType: PREFIXED }),
      acl({ resourceName: "*" }),
    ];
    for (const denial of denials) expect(may([...allowing, denial])).toBe(false);
    expect(may(allowing)).toBe(true);
  });
});

describe("StandardAuthorizer defaults", () => {
  it("allow.everyone.if.no.acl.found applies only to resources that no ACL covers", () => {
    expect(may([], { settings: NOBODY_ELSE })).toBe(false);
    expect(may([], { settings: ANYBODY_ELSE })).toBe(true);
    const other = acl({ resourceName: "others" });
    expect(may([other], { settings: ANYBODY_ELSE })).toBe(true);
  });

  it("an operation is denied when ACLs cover the resource but none of them matches", () => {
    const covering = [
      acl({ principal: "User:bob", host: "1.1.1.1", operation: DELETE }),
      acl({ principal: "User:bob", resourceName: "*" }),
      acl({ principal: "User:bob", resourceName: "o", resourcePatternType: PREFIXED }),
      acl({ principal: "User:bob", permissionType: DENY }),
    ];
    for (const one of covering) expect(may([one], { settings: ANYBODY_ELSE })).toBe(false);
  });
});

describe("StandardAuthorizer deciding rule", () => {
  const who = { principal: "User:alice", host: "10.0.0.1" };
  const action = { operation: READ, resourceType: ResourceType.TOPIC, resourceName: "orders" };
  const text = (acls: readonly Creation[], settings = NOBODY_ELSE) =>
    ruleText(decidingRule(stateWithAcls(acls).view(), settings, who, action));

  it("the deciding rule is printed as in Apache's audit log", () => {
    expect(text([])).toBe("DefaultDeny");
    expect(text([], ANYBODY_ELSE)).toBe("DefaultAllow");
    expect(text([acl({ operation: WRITE })], ANYBODY_ELSE)).toBe("DefaultDeny");
    expect(text([], { ...NOBODY_ELSE, superUsers: new Set(["User:alice"]) })).toBe("SuperUser");
    expect(text([acl({ permissionType: DENY })])).toBe(
      "MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=orders, patternType=LITERAL, " +
        "principal=User:alice, host=*, operation=READ, permissionType=DENY])",
    );
  });

  it("the deciding rule is the DENY ACL with the longest name, then the first by operation, principal and host", () => {
    const denial = (changes: Partial<Creation>) => acl({ permissionType: DENY, ...changes });
    const acls = [
      denial({ resourceName: "*" }),
      denial({ resourceName: "ord", resourcePatternType: PREFIXED }),
      denial({ resourcePatternType: PREFIXED }),
      denial({ host: "10.0.0.1" }),
      denial({ principal: "User:*" }),
      denial({ operation: ALL, host: "10.0.0.1" }),
      acl(),
    ];
    const orders: string[] = [];
    for (let rest = acls; rest.length > 1;) {
      const rule = decidingRule(stateWithAcls(rest).view(), NOBODY_ELSE, who, action);
      if (rule.kind !== "acl") throw new Error(rule.kind);
      const { id: _, patternType: resourcePatternType, ...entry } = rule.acl;
      const at = rest.findIndex(
        (one) =>
          JSON.stringify(acl(one)) === JSON.stringify(acl({ ...entry, resourcePatternType })),
      );
      orders.push(String(acls.indexOf(rest[at] ?? acl())));
      rest = rest.filter((_, position) => position !== at);
    }
    expect(orders).toEqual(["5", "4", "3", "2", "1", "0"]);
  });
});
