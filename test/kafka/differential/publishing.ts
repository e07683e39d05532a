/**
 * An Apache controller reads ACLs, tokens and features through asynchronous publishers, shortly
 * after it has responded. Quorate has no such delay. The next step therefore waits until Apache has
 * published the last change.
 */

import { ErrorCode } from "../../../src/base/error-code.ts";
import type { ApiName } from "../../../src/protocol/apis.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import type { ClusterModel } from "./model.ts";
import type { NormalRecord } from "./normalize.ts";
import type { Side } from "./side.ts";
import type { Body, Principal } from "./step.ts";
import { symbol } from "./symbols.ts";

const TIMEOUT_MS = 60_000;
const MOMENT_MS = 5;
const { DELEGATION_TOKEN_NOT_FOUND, DELEGATION_TOKEN_OWNER_MISMATCH, DELEGATION_TOKEN_EXPIRED } =
  ErrorCode;
const OTHER_PRINCIPAL: Principal = { type: "User", name: "nobody", tokenAuthenticated: false };
const EVERY_ACL: Body = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

/** Resolves once Apache uses `records`, which `model` already has. */
export async function awaitPublished(
  apache: Side,
  model: ClusterModel,
  records: readonly NormalRecord[],
): Promise<void> {
  const until = (isSo: () => Promise<boolean>) =>
    waitUntil("Apache has published its last records", TIMEOUT_MS, isSo, MOMENT_MS);
  const types = new Set(records.map(({ type }) => type));
  if (types.has("accessControlEntry") || types.has("removeAccessControlEntry")) {
    await until(async () => (await countAcls(apache)) === model.acls.size);
  }
  if (types.has("featureLevel")) await until(async () => await hasLevels(apache, model));
  for (const { type, data } of records) {
    if (type !== "delegationToken" && type !== "removeDelegationToken") continue;
    const token = String(data.tokenId);
    // Later responses depend only on whether the token has expired. All other periods are at least
    // an hour.
    const hasExpired = data.expirationTimestamp === "now+0s";
    const known = hasExpired ? DELEGATION_TOKEN_EXPIRED : DELEGATION_TOKEN_OWNER_MISMATCH;
    const expected = model.tokens.has(token) ? known : DELEGATION_TOKEN_NOT_FOUND;
    await until(async () => (await probeToken(apache, token)) === expected);
  }
}

async function countAcls(apache: Side): Promise<number> {
  const { resources } = await ask(apache, "describeAcls", EVERY_ACL);
  return (resources as readonly { acls: readonly unknown[] }[]).reduce(
    (count, { acls }) => count + acls.length,
    0,
  );
}

async function hasLevels(apache: Side, { features }: ClusterModel): Promise<boolean> {
  const body = { clientSoftwareName: "differential", clientSoftwareVersion: "1" };
  const { finalizedFeatures } = await ask(apache, "apiVersions", body, 3);
  const told = new Map(
    (finalizedFeatures as readonly { name: string; maxVersionLevel: number }[]).map(
      ({ name, maxVersionLevel }) => [name, maxVersionLevel],
    ),
  );
  return [...features].every(([name, level]) => (told.get(name) ?? 0) === level);
}

/**
 * The error code of a renewal by a principal that is neither owner nor renewer: the token is
 * unknown, expired or valid.
 */
async function probeToken(apache: Side, token: string): Promise<unknown> {
  const body = { hmac: symbol(`hmac/${token.slice(1)}`), renewPeriodMs: 1n };
  const { errorCode } = await ask(apache, "renewDelegationToken", body, 2, OTHER_PRINCIPAL);
  return errorCode;
}

async function ask(
  apache: Side,
  api: ApiName,
  body: Body,
  version = 2,
  principal: Principal | null = null,
): Promise<Readonly<Record<string, unknown>>> {
  const reply = await apache.call(api, version, body, principal);
  if (reply.kind !== "body") throw new Error(`Cannot ask Apache by ${api}: ${reply.kind}`);
  return reply.body;
}
