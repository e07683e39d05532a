/**
 * Warns when the voters disagree on a protective property, such as `super.users`. The cluster would
 * then follow different rules after an election. We attach digests of our values to the messages
 * that controllers exchange anyway after a start or an election, and compare the digests that we
 * receive.
 */

import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { encodeUtf8 } from "../../../base/byte-writer.ts";
import type { Replica } from "../../../raft/replica.ts";
import { protectiveProperties } from "../../config/protective-properties.ts";
import type { Settings } from "../../config/settings.ts";
import type { Faults } from "../../engine/reporting/faults.ts";
import type { PeerMessages } from "./peer-messages.ts";

interface PropertyDigests {
  readonly controllerId: number;
  readonly clusterId: string;
  /** By property name. */
  readonly digests: Readonly<Record<string, string>>;
}

interface PropertyMonitorParts {
  readonly settings: Settings;
  readonly replica: Pick<Replica, "voters">;
  readonly faults: Faults;
  readonly peerMessages: PeerMessages;
}

const DIGEST_BYTES = 8;
const SECRET_NAME = "the value of delegation.token.secret.key";
/**
 * The secret's fingerprint is short so that it cannot confirm a guess: one in 65,536 wrong guesses
 * matches too. In return, we miss one difference in 65,536.
 */
const FINGERPRINT_BYTES = 2;

/**
 * Attaches the digests to all messages of `peerMessages`, and raises and clears the fault
 * `properties-differ`. It leaves out `keptNames`, on which the log makes the voters agree.
 */
export function monitorProperties(
  { settings, replica, faults, peerMessages }: PropertyMonitorParts,
  keptNames: readonly string[],
): void {
  const { controllerId, document, config, membership } = settings;
  // A controller that takes its voters from the log does not compare controller.quorum.voters. The
  // others may still have that property from before an upgrade to a dynamic quorum.
  const learnsVoters = membership.bootstrapVoters.length === 0;
  const values = [...protectiveProperties(config)].filter(
    ([name]) => !keptNames.includes(name) && (!learnsVoters || name !== "controller.quorum.voters"),
  );
  const digests = Object.fromEntries(values.map(([name, value]) => [name, digestOf(value)]));
  const secret = config.delegationTokenSecretKey;
  // The secret can differ only between self-hosted controllers, which each read their own file.
  if (secret !== null && config.listenerSecurity.size > 0) {
    digests[SECRET_NAME] = fingerprintOf(secret, document.clusterId);
  }
  const differences = new Map<number, readonly string[]>();
  const own = { controllerId, clusterId: document.clusterId, digests };
  peerMessages.attach<PropertyDigests>(own, (other, nowMs) => {
    const voterIds = replica.voters().map(({ id }) => id);
    const senderId = voterIds.find((id) => id === other.controllerId);
    if (other.clusterId !== own.clusterId || senderId === undefined) return;
    // Skip properties that the peer did not send, since it may run a different build.
    const differing = Object.keys(digests).filter(
      (name) => (other.digests?.[name] ?? digests[name]) !== digests[name],
    );
    differences.set(senderId, differing);
    const details = voterIds.flatMap((id) => {
      const names = differences.get(id) ?? [];
      return names.length === 0 ? [] : [`controller ${id} differs in ${names.join(", ")}`];
    });
    if (details.length === 0) faults.clear("properties-differ", nowMs);
    else faults.raise("properties-differ", details.join("; "), nowMs);
  });
}

function digestOf(value: unknown): string {
  return sha256(encodeUtf8(JSON.stringify(value)))
    .subarray(0, DIGEST_BYTES)
    .toHex();
}

function fingerprintOf(secret: string, clusterId: string): string {
  const full = hmac(sha256, encodeUtf8(secret), encodeUtf8(clusterId));
  return full.subarray(0, FINGERPRINT_BYTES).toHex();
}
