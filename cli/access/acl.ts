// `quorate acl`: grants and removes the ACLs of common roles.

import type { AclEntry } from "../../client/areas/acls.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { CLUSTER_NAME, WILDCARD } from "../../src/protocol/acl-vocabulary.ts";
import { checkPrincipal } from "../command/arguments.ts";
import { type ConfirmOptions, confirm } from "../command/confirm.ts";
import { usageError } from "../command/exit-status.ts";
import { listOutput, type Output } from "../command/output.ts";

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

const ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

/** Creates the ACLs of the roles in one change. Asks first if that can lock out other clients. */
export async function allowRoles(
  client: QuorateClient,
  principal: string,
  options: Roles & ConfirmOptions,
): Promise<Output> {
  const acls = aclsOf(principal, options);
  const closed = options.yes ? [] : await openResources(client, acls);
  if (closed.length > 0) {
    await confirm(
      options,
      `With ${ALLOW_EVERYONE}=true, the first ACL on a resource closes it to everyone else. Kafka clients and brokers without their own ACLs would lose access to: ${closed.join(", ")}.`,
    );
  }
  const { value: failures } = await client.acls.createMany(acls);
  if (failures.length > 0) throw new Error(failures[0]?.message);
  return aclTable(acls);
}

/** Names the resources of `acls` that Kafka clients can use only as long as no ACL covers them. */
async function openResources(client: QuorateClient, acls: readonly AclEntry[]): Promise<string[]> {
  if (!(await allowsEveryone(client))) return [];
  const existing = await client.acls.search({}).all();
  const open = acls.filter((acl) => !existing.some((other) => covers(other, acl)));
  return [...new Set(open.map(describeResource))];
}

/** A value that is hidden from the caller counts as true. */
async function allowsEveryone(client: QuorateClient): Promise<boolean> {
  const { has_authorizer: hasAuthorizer, voters } = (await client.quorum.diagnostics()).value;
  const isOn = ({ name, value }: { name: string; value: string | null }): boolean =>
    name === ALLOW_EVERYONE && value?.trim().toLowerCase() !== "false";
  return (
    hasAuthorizer && voters.some(({ probe }) => probe && (probe.properties?.some(isOn) ?? true))
  );
}

/** Whether `acl` applies to every resource to which `other` applies. */
function covers(acl: AclEntry, other: AclEntry): boolean {
  if (acl.resource_type !== other.resource_type) return false;
  if (acl.pattern_type === "PREFIXED")
    return other.resource_name !== WILDCARD && other.resource_name.startsWith(acl.resource_name);
  const isSame = other.pattern_type === "LITERAL" && other.resource_name === acl.resource_name;
  return isSame || acl.resource_name === WILDCARD;
}

function describeResource({ resource_type: type, resource_name: name }: AclEntry): string {
  if (type === "CLUSTER") return "the cluster";
  return name === WILDCARD ? `all ${type.toLowerCase()}s` : `topics that begin with ${name}`;
}

/** Deletes the roles' ACLs, even if another role of the principal needs them too. */
export async function removeRoles(
  client: QuorateClient,
  principal: string,
  roles: Roles,
): Promise<Output> {
  const removed: AclEntry[] = [];
  for (const acl of aclsOf(principal, roles))
    removed.push(...(await client.acls.delete(acl)).value.data);
  return removedTable(removed, `${principal} has none of these ACLs.`);
}

/** Deletes every ACL that allows the principal something. Those that deny it something remain. */
export async function removeAllGrants(client: QuorateClient, principal: string): Promise<Output> {
  const any = { resource_type: "ANY", pattern_type: "ANY", operation: "ANY" } as const;
  const { value } = await client.acls.delete({ ...any, principal, permission: "ALLOW" });
  return removedTable(value.data, `No ACL allows ${principal} anything.`);
}

function removedTable(removed: readonly AclEntry[], ifEmpty: string): Output {
  const output = aclTable(removed, ifEmpty);
  return removed.length === 0 ? output : { ...output, lines: ["Removed:", ...output.lines] };
}

/** The ACLs of one principal, or all. */
export async function listAcls(client: QuorateClient, principal?: string): Promise<Output> {
  return aclTable(await client.acls.search({ principal }).all());
}

/**
 * The ACLs that make up the roles. Throws for an invalid principal or prefix, or if no role is set.
 */
export function aclsOf(
  principal: string,
  { readOnly, monitor, createPrefix = [], managePrefix = [] }: Roles,
): AclEntry[] {
  checkPrincipal(principal);
  const invalid = [...createPrefix, ...managePrefix].find((prefix) => !/^[\w.-]+$/.test(prefix));
  if (invalid !== undefined)
    throw usageError(
      `Invalid prefix "${invalid}". Allowed: letters, digits, ".", "_" and "-", without a wildcard.`,
    );
  const acls: AclEntry[] = [];
  const allow = (
    operations: readonly Operation[],
    type: AclEntry["resource_type"],
    name: string,
  ): void => {
    const isPrefix = type === "TOPIC" && name !== WILDCARD;
    for (const operation of operations)
      acls.push({
        resource_type: type,
        resource_name: name,
        pattern_type: isPrefix ? "PREFIXED" : "LITERAL",
        principal,
        host: WILDCARD,
        operation,
        permission: "ALLOW",
      });
  };
  if (readOnly) {
    allow(["READ", ...DESCRIBE], "CLUSTER", CLUSTER_NAME);
    allow(DESCRIBE, "TOPIC", WILDCARD);
    allow(DESCRIBE, "GROUP", WILDCARD);
  } else if (monitor) allow(["DESCRIBE"], "CLUSTER", CLUSTER_NAME);
  for (const prefix of createPrefix) allow(CREATE, "TOPIC", prefix);
  for (const prefix of managePrefix) allow(MANAGE, "TOPIC", prefix);
  if (acls.length > 0) return acls;
  throw usageError(
    "A role is required: --read-only, --monitor, --create-prefix or --manage-prefix.",
  );
}

function aclTable(acls: readonly AclEntry[], ifEmpty = "No ACLs."): Output {
  return listOutput(
    acls,
    {
      PRINCIPAL: (acl) => acl.principal,
      PERMISSION: (acl) => acl.permission,
      OPERATION: (acl) => acl.operation,
      RESOURCE: (acl) => acl.resource_type,
      PATTERN: (acl) => acl.pattern_type,
      NAME: (acl) => acl.resource_name,
      HOST: (acl) => acl.host,
    },
    ifEmpty,
  );
}
