/**
 * Changes on any controller, and reads of committed state on the active controller, are authorized
 * by all ACLs that were acknowledged before the request. A revoked permission is refused
 * everywhere; a granted one is honored by a leader that has committed in its own epoch (KIP-11,
 * KIP-290). Controllers that answer from their own copy may be behind by design; they are not
 * probed.
 */

import { AclOperation, PatternType, Permission } from "../../../../src/protocol/acl-vocabulary.ts";
import { type Invariant, InvariantBroken, type Probe } from "../../world/observation.ts";
import type { AclText } from "../../world/setting.ts";

const { LITERAL, PREFIXED } = PatternType;
const { ALLOW, DENY } = Permission;
const { ALL, ALTER, ALTER_CONFIGS, DELETE, DESCRIBE, DESCRIBE_CONFIGS, READ, WRITE } = AclOperation;
const IMPLYING_DESCRIBE: readonly number[] = [READ, WRITE, DELETE, ALTER];

export class AclsEnforced implements Invariant {
  readonly name = "acls-enforced";

  onProbe(probe: Probe): void {
    const { rules, allowed, byLeader, principal, operation, resourceName } = probe;
    const expected = isAllowed(probe);
    if (allowed === expected || (expected && !byLeader)) return;
    const asks = `${principal} requests operation ${operation} on ${resourceName}`;
    const verdict = allowed ? "allowed" : "refused";
    throw new InvariantBroken(
      this.name,
      `${asks} and is ${verdict}, with the ACLs ${JSON.stringify(rules)}`,
    );
  }
}

/** DENY takes precedence over ALLOW; without an ALLOW the request is refused. */
function isAllowed(probe: Probe): boolean {
  const matching = probe.rules.filter((rule) => matches(rule, probe));
  if (matching.some(({ permissionType }) => permissionType === DENY)) return false;
  return matching.some(({ permissionType }) => permissionType === ALLOW);
}

function matches(rule: AclText, probe: Probe): boolean {
  return (
    (rule.principal === probe.principal || rule.principal === "User:*") &&
    (rule.host === "*" || rule.host === probe.host || isInBlock(probe.host, rule.host)) &&
    rule.resourceType === probe.resourceType &&
    covers(rule, probe.resourceName) &&
    includes(rule, probe.operation)
  );
}

function covers({ patternType, resourceName }: AclText, name: string): boolean {
  if (patternType === PREFIXED) return name.startsWith(resourceName);
  return patternType === LITERAL && (resourceName === "*" || resourceName === name);
}

function includes({ operation, permissionType }: AclText, requested: number): boolean {
  if (operation === ALL || operation === requested) return true;
  if (permissionType === DENY) return false;
  if (requested === DESCRIBE) return IMPLYING_DESCRIBE.includes(operation);
  return requested === DESCRIBE_CONFIGS && operation === ALTER_CONFIGS;
}

/** Supports only blocks of whole bytes, such as 10.1.0.0/16. */
function isInBlock(host: string, block: string): boolean {
  const [base = "", bits] = block.split("/");
  if (bits === undefined) return false;
  const bytes = Number(bits) / 8;
  return host.split(".").slice(0, bytes).join() === base.split(".").slice(0, bytes).join();
}
