/**
 * Reports other controllers whose protective properties differ from those of this one: after an
 * election the cluster would follow other rules. Digests travel with the messages that controllers
 * exchange after a start and after an election, so the comparison causes no messages of its own.
 */

import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";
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
 * Misses one difference in 65,536, and that share of all wrong guesses of the secret has the same
 * fingerprint.
 */
const FINGERPRINT_BYTES = 2;

/**
 * Attaches the digests to all messages of `peerMessages`, and raises and clears the fault
 * `properties-differ`.
 */
export function monitorProperties({
  settings,
  replica,
  faults,
  peerMessages,
}: PropertyMonitorParts): void {
  const { controllerId, document, config, membership } = settings;
  // Such a controller takes the voters from the log, where an upgrade may have put those of the
  // others' properties.
  const learnsVoters = membership.bootstrapVoters.length === 0;
  const values = [...protectiveProperties(config)].filter(
    ([name]) => !learnsVoters || name !== "controller.quorum.voters",
  );
  const digests = Object.fromEntries(values.map(([name, value]) => [name, digestOf(value)]));
  const secret = config.delegationTokenSecretKey;
  // Only controllers with listeners read their secrets from files of their own.
  if (secret !== null && config.listenerSecurity.size > 0) {
    digests[SECRET_NAME] = fingerprintOf(secret, document.clusterId);
  }
  const differences = new Map<number, readonly string[]>();
  const own = { controllerId, clusterId: document.clusterId, digests };
  peerMessages.attach<PropertyDigests>(own, (other, nowMs) => {
    const voterIds = replica.voters().map(({ id }) => id);
    const senderId = voterIds.find((id) => id === other.controllerId);
    if (other.clusterId !== own.clusterId || senderId === undefined) return;
    // Another build may compare other properties.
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
  return bytesToHex(sha256(encodeUtf8(JSON.stringify(value))).subarray(0, DIGEST_BYTES));
}

function fingerprintOf(secret: string, clusterId: string): string {
  const full = hmac(sha256, encodeUtf8(secret), encodeUtf8(clusterId));
  return bytesToHex(full.subarray(0, FINGERPRINT_BYTES));
}
