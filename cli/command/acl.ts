// `quorate acl`: grants and removes the ACLs of common roles.

import type { AclEntry } from "../../src/client/areas/acls.ts";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { CLUSTER_NAME, WILDCARD } from "../../src/protocol/acl-vocabulary.ts";
import { checkPrincipal } from "./arguments.ts";
import { tableLines } from "./table.ts";

/** Each option is a role. They can be combined. */
export interface Roles {
  readonly readOnly?: boolean;
  readonly monitor?: boolean;
  readonly createPrefix?: readonly string[];
  readonly managePrefix?: readonly string[];
}

type Operation = AclEntry["operation"];

const DESCRIBE: readonly Operation[] = ["DESCRIBE", "DESCRIBE_CONFIGS"];
const CREATE: readonly Operation[] = ["CREATE", ...DESCRIBE];
const MANAGE: readonly Operation[] = [...CREATE, "ALTER", "ALTER_CONFIGS", "DELETE"];

/** Creates the ACLs of the roles in one change; returns the lines to print. */
export async function allowRoles(
  client: QuorateClient,
  principal: string,
  roles: Roles,
): Promise<string[]> {
  const acls = aclsOf(principal, roles);
  const { value: failures } = await client.acls.createMany(acls);
  if (failures.length > 0) throw new Error(failures[0]?.message);
  return linesOf(acls);
}

/** Deletes the ACLs of the roles, also those that another role shares; returns the lines to print. */
export async function removeRoles(
  client: QuorateClient,
  principal: string,
  roles: Roles,
): Promise<string[]> {
  const removed: AclEntry[] = [];
  for (const acl of aclsOf(principal, roles))
    removed.push(...(await client.acls.delete(acl)).value.data);
  return removed.length === 0
    ? [`${principal} has none of these ACLs.`]
    : ["Removed:", ...linesOf(removed)];
}

/** The ACLs of one principal, or all. */
export async function aclLines(client: QuorateClient, principal?: string): Promise<string[]> {
  const acls = await client.acls.search({ principal }).all();
  return acls.length === 0 ? ["No ACLs."] : linesOf(acls);
}

function aclsOf(
  principal: string,
  { readOnly, monitor, createPrefix = [], managePrefix = [] }: Roles,
): AclEntry[] {
  checkPrincipal(principal);
  const invalid = [...createPrefix, ...managePrefix].find((prefix) => !/^[\w.-]+$/.test(prefix));
  if (invalid !== undefined)
    throw new Error(
      `Invalid prefix "${invalid}". Allowed: letters, digits, ".", "_" and "-", without a wildcard.`,
    );
  const acls: AclEntry[] = [];
  const allow = (
    operations: readonly Operation[],
    type: AclEntry["resource_type"],
    name: string,
  ): void => {
    const isPrefix = type === "TOPIC" && name !== WILDCARD;
    const pattern = {
      resource_type: type,
      resource_name: name,
      pattern_type: isPrefix ? "PREFIXED" : "LITERAL",
    } as const;
    for (const operation of operations)
      acls.push({ ...pattern, principal, host: WILDCARD, operation, permission: "ALLOW" });
  };
  if (readOnly) {
    allow(["READ", ...DESCRIBE], "CLUSTER", CLUSTER_NAME);
    allow(DESCRIBE, "TOPIC", WILDCARD);
    allow(DESCRIBE, "GROUP", WILDCARD);
  } else if (monitor) allow(["DESCRIBE"], "CLUSTER", CLUSTER_NAME);
  for (const prefix of createPrefix) allow(CREATE, "TOPIC", prefix);
  for (const prefix of managePrefix) allow(MANAGE, "TOPIC", prefix);
  if (acls.length > 0) return acls;
  throw new Error(
    "A role is required: --read-only, --monitor, --create-prefix or --manage-prefix.",
  );
}

function linesOf(acls: readonly AclEntry[]): string[] {
  return tableLines(
    ["PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "PATTERN", "NAME", "HOST"],
    acls.map((acl) => [
      acl.principal,
      acl.permission,
      acl.operation,
      acl.resource_type,
      acl.pattern_type,
      acl.resource_name,
      acl.host,
    ]),
  );
}
