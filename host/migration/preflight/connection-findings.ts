// Tries TLS and SASL before Quorate replaces an Apache controller, to find the nodes that it would
// refuse or that would refuse it. OpenSSL rejects some certificates that Java accepts.

import { SECURITY_PROTOCOLS } from "../../../src/controller/config/properties/listeners.ts";
import { voterLogin } from "../../../src/controller/config/properties/sasl-config.ts";
import type { Endpoint } from "../../../src/raft/membership/voter-set.ts";
import type { BrokerState } from "../../../src/state/model/metadata-view.ts";
import { PeerFailure } from "../../../workers/machine/dial.ts";
import { addressText, type ControllerFile } from "../../controller/controller-file.ts";
import type { Certificates } from "../../controller/network.ts";
import type { ListenerTls } from "../../network/tls/listener-tls.ts";
import { predictClientRefusal } from "../../network/tls/strict-rules.ts";
import { firstError, tlsFailure } from "../../network/tls/tls-failures.ts";
import { blocker, type Finding, note } from "./finding.ts";
import { type ServerTrial, tryInMemory, tryServer } from "./trial-handshakes.ts";

/** The nodes of a cluster. */
export interface Peers {
  /** Unused if the properties have controller.quorum.voters. */
  readonly voters: readonly { readonly id: number; readonly endpoints: readonly Endpoint[] }[];
  readonly brokers: readonly Pick<BrokerState, "brokerId" | "fenced" | "endpoints">[];
}

/**
 * Tries each listener with its own certificate, the other voters, and the brokers. A node that does
 * not respond is no blocker.
 */
export async function connectionFindings(
  file: ControllerFile,
  certificates: Certificates,
  peers: Peers,
): Promise<Finding[]> {
  const { nodeId, listeners, advertisedListeners, voters } = file.node;
  const { name: first } = listeners[0];
  const ofLog = peers.voters.flatMap(({ id, endpoints }) =>
    endpoints.filter(({ name }) => name === first).map(({ host, port }) => ({ id, host, port })),
  );
  const others = (voters.length > 0 ? voters : ofLog).filter(({ id }) => id !== nodeId);
  const ofListeners = [...certificates].flatMap(([listener, tls]) => {
    const { host } =
      advertisedListeners.find(({ name }) => name === listener) ?? advertisedListeners[0];
    const isFirst = listener === first;
    return [
      ownFindings(tls, { listener, host, isFirst, connectsToVoters: isFirst && others.length > 0 }),
      ...peers.brokers.map((broker) => brokerFindings(tls, listener, broker)),
    ];
  });
  const ofVoters = others.map((voter) =>
    voterFindings(file, certificates.get(first) ?? null, voter),
  );
  return (await Promise.all([...ofListeners, ...ofVoters])).flat();
}

interface OwnListener {
  readonly listener: string;
  readonly host: string;
  /**
   * Whether this is the first listener. Only its certificate is also used as a client certificate.
   */
  readonly isFirst: boolean;
  readonly connectsToVoters: boolean;
}

/**
 * Connects a listener to itself, using our certificate as a stand-in for nodes that we cannot ask.
 * If Java would refuse it too, this is only a note. The cluster works with Apache, so the other
 * nodes must have different certificates or trust stores.
 */
async function ownFindings(
  tls: ListenerTls,
  { listener, host, isFirst, connectsToVoters }: OwnListener,
): Promise<Finding[]> {
  try {
    const { ofClient, ofServer } = await tryInMemory(tls, tls, host);
    const refusals = [ofClient, connectsToVoters ? ofServer : null].filter((one) => one !== null);
    return refusals.map(({ reason, isStricterThanJava }) => ({
      isBlocker: isStricterThanJava && isFirst,
      text: `The listener ${listener} would refuse a node with the certificate of this controller: ${reason}.`,
    }));
  } catch (error) {
    return [
      blocker(
        `The listener ${listener} cannot complete a handshake with itself: ${reasonOf(error as Error)}. Check that ssl.cipher.suites and ssl.enabled.protocols fit the type of its key.`,
      ),
    ];
  }
}

async function voterFindings(
  { properties }: ControllerFile,
  tls: ListenerTls | null,
  { id, host, port }: { readonly id: number; readonly host: string; readonly port: number },
): Promise<Finding[]> {
  const login = voterLogin(new Map(Object.entries(properties)));
  if (tls === null && login === null) return [];
  const voter = `Voter ${id} at ${addressText({ host, port })}`;
  try {
    const trial = await tryServer(tls, { host, port, nodeId: id }, { login });
    const reason = trial.refusal?.reason ?? refusalAsClient(trial, tls);
    return reason === null ? [] : [blocker(`${voter} would be refused: ${reason}.`)];
  } catch (error) {
    const reason = reasonOf(error as Error);
    // Only a note: a voter that is starting may close the connection, or lack its SCRAM
    // credentials.
    if (error instanceof PeerFailure || tlsFailure(error as Error) === null)
      return [note(`${voter} could not be checked: ${reason}.`)];
    return [
      blocker(
        `${voter} fails the handshake: ${reason}. See docs/operating/tls.md#troubleshooting.`,
      ),
    ];
  }
}

/**
 * Checks a broker's server certificates. We cannot see its client certificate, but most brokers use
 * the same certificate for both.
 */
async function brokerFindings(
  tls: ListenerTls,
  listener: string,
  { brokerId, fenced, endpoints }: Peers["brokers"][number],
): Promise<Finding[]> {
  if (fenced || tls.clientAuth === "none") return [];
  const reasons = endpoints
    .filter(({ securityProtocol }) => SECURITY_PROTOCOLS[securityProtocol]?.endsWith("SSL"))
    .map(async (endpoint) => {
      const trial = await tryServer(tls, endpoint);
      return trial.refusal?.isStricterThanJava ? trial.refusal.reason : refusalAsClient(trial, tls);
    });
  return (await Promise.allSettled(reasons)).flatMap((result) => {
    if (result.status === "rejected")
      return note(
        `The certificate of broker ${brokerId} could not be checked: ${reasonOf(result.reason)}.`,
      );
    if (result.value === null) return [];
    return note(
      `Broker ${brokerId} would be refused if it uses the certificate of its own listener for ${listener} too: ${result.value}.`,
    );
  });
}

function refusalAsClient({ chain }: ServerTrial, tls: ListenerTls | null): string | null {
  if (tls === null || tls.clientAuth === "none") return null;
  return predictClientRefusal(chain, tls.content("truststore")?.certificates ?? []);
}

function reasonOf(error: Error): string {
  const first = firstError(error);
  return tlsFailure(first) ?? first.message;
}
