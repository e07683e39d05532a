// Checks a running Kafka cluster before we read its metadata log. It finds the cluster ID, and
// verifies the Kafka release and our permissions, so that a mistake fails early and with advice.

import type { Socket } from "node:net";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import type { Address } from "../../../src/controller/config/properties/node-config.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { inMetadataTopic } from "../../../src/raft/metadata-partition.ts";
import type { ApiVersionRange, DialRequest } from "../../../workers/machine/dial.ts";
import { inTurns, withConnection } from "../../network/dialer/dial.ts";
import { call } from "../../network/dialer/handshake.ts";
import { addressText } from "../controller-file.ts";

/** How to reach the controllers of a running Kafka cluster. */
export interface ClusterOptions {
  readonly bootstrapController: readonly Address[];
  readonly commandConfig?: string;
  readonly clusterId?: string;
}

/**
 * No controller responds. The outage may be temporary, so the options are not necessarily wrong.
 */
export class UnreachableError extends Error {}

/** A controller responded but failed a check, so the security protocol is not the problem. */
class CheckError extends Error {}

/** The controllers run a release before Kafka 3.9. */
export class OldReleaseError extends CheckError {}

/** Longer than the dialer takes to report a failure. */
const TIMEOUT_MS = 15_000;
/** Kafka 3.9's Fetch version. Its controllers are the first to return the leader's address. */
export const FETCH_VERSION = 17;
/** The first version of DescribeCluster for controllers, and their endpoint type (KIP-919). */
const DESCRIBE_VERSION = 1;
const CONTROLLERS = 2;

/**
 * Returns the cluster id of the first controller that passes. Otherwise rejects with one line for
 * each address.
 */
export async function checkCluster(
  dialerPath: string,
  addresses: readonly Address[],
  expectedId: string | undefined,
): Promise<string> {
  let hasResponded = false;
  const checkAt = (request: DialRequest): Promise<string> =>
    withConnection({ dialerPath, timeoutMs: TIMEOUT_MS }, request, (socket, apiKeys) => {
      hasResponded = true;
      checkRelease(apiKeys);
      return checkAccess(socket, expectedId);
    });
  const check = (address: Address) => inTurns(address, checkAt, () => hasResponded);
  try {
    return await Promise.any(addresses.map(check));
  } catch (error) {
    const errors: Error[] = (error as AggregateError).errors;
    const lines = addresses.map(
      (address, index) =>
        `Cannot read from ${addressText(address)}: ${reasonOf(errors[index] as Error)}.`,
    );
    if (errors.some((one) => one instanceof OldReleaseError))
      throw new OldReleaseError(lines.join("\n"));
    const isDown = errors.every(({ cause }) => cause === "unreachable");
    throw new (isDown ? UnreachableError : Error)(lines.join("\n"));
  }
}

function reasonOf(error: Error): string {
  if (error instanceof CheckError || error.cause === "unreachable") return error.message;
  const reason = error.message.replaceAll("this controller", "this client");
  return `${reason}. --command-config sets the protocol and the credentials`;
}

function checkRelease(apiKeys: readonly ApiVersionRange[]): void {
  const rangeOf = (key: number) => apiKeys.find(({ apiKey }) => apiKey === key);
  if (rangeOf(APIS.fetchSnapshot.key) === undefined)
    throw new CheckError(
      "it is not a controller. Use the port of the listener in controller.listener.names",
    );
  if ((rangeOf(APIS.fetch.key)?.maxVersion ?? 0) < FETCH_VERSION)
    throw new OldReleaseError("its release is older than Kafka 3.9. Upgrade the controllers first");
}

async function checkAccess(socket: Socket, expectedId: string | undefined): Promise<string> {
  // An empty fetch is enough, because a controller checks the permission and the cluster ID first.
  const fetched = await call(socket, "fetch", FETCH_VERSION, { clusterId: expectedId ?? null });
  if (fetched.errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) {
    throw new CheckError(
      `its cluster id is not ${expectedId}. Check the address and --cluster-id, or use --data for another folder`,
    );
  }
  const described = await call(socket, "describeQuorum", DESCRIBE_VERSION, {
    topics: inMetadataTopic({}),
  });
  const missing = Object.entries({ ClusterAction: fetched, Describe: described })
    .filter(([, { errorCode }]) => errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    .map(([operation]) => `--operation ${operation}`);
  if (missing.length > 0) {
    throw new CheckError(
      `a permission is missing. Grant it with kafka-acls.sh --add --cluster ${missing.join(" ")} --allow-principal <principal>`,
    );
  }
  return expectedId ?? (await describeClusterId(socket));
}

async function describeClusterId(socket: Socket): Promise<string> {
  const request = { endpointType: CONTROLLERS };
  const { errorCode, clusterId } = await call(socket, "describeCluster", DESCRIBE_VERSION, request);
  if (errorCode === ErrorCode.NONE) return clusterId;
  throw new CheckError(
    `it does not reveal its cluster id (${errorName(errorCode)}). Pass --cluster-id with the id in the meta.properties of any node`,
  );
}
