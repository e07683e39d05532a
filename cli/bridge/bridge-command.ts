// `quorate bridge`: waits for the cluster, and then starts a bridge (see host/bridge). The ports
// come from the metadata log, because that is where brokers learn them.

import type { Command } from "commander";
import type { KafkaQuorum } from "../../client/generated/types.ts";
import { Backoff, sleep } from "../../client/http/backoff.ts";
import { QuorateError } from "../../client/http/quorate-error.ts";
import { isDenial } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { startBridge, warnOfPermissions } from "../../host/bridge/bridge.ts";
import type { TokenOptions } from "../../host/bridge/bridge-token.ts";
import { bootstrapEndpointsOf, endpointsOf } from "../../host/bridge/endpoints.ts";
import { TOKEN_ADVICE } from "../../host/bridge/link.ts";
import { VoterFollower } from "../../host/bridge/voter-follower.ts";
import { gatewayClient } from "../../host/network/outbound/gateway-client.ts";
import { describeBroker } from "../../host/output/broker-properties.ts";
import { tlsAdviceFor } from "../../host/output/explain.ts";
import { checkPortsFree } from "../../host/ports.ts";
import { accessTokenOf, withTokenOptions } from "../command/access-token.ts";
import { urlOption, withClusterOption } from "../command/arguments.ts";
import { exitWithError } from "../command/exit-status.ts";
import { isJson, openServiceLog } from "../command/output.ts";
import { stopSignal } from "../command/stop-signal.ts";
import { logMessage as print } from "../server/log-message.ts";

const TIMEOUT_MS = 10_000;
const RETRY_MS = 2000;
/** The ports are stored in the cluster, so we cannot advise choosing a different port. */
const PORT_ADVICE =
  "The bridge needs this port for the brokers of this cluster. If the cluster itself or another bridge to it already listens there, you do not need this bridge. Otherwise stop the process that uses the port. If the bridges of two clusters share a machine, create the clusters with --kafka-port values at least 9 apart.";

export function defineBridgeCommand(command: Command): Command {
  return withClusterOption(withTokenOptions(command))
    .description(
      "connect the brokers on this machine to controllers on Cloudflare, by forwarding local ports",
    )
    .addOption(urlOption().makeOptionMandatory())
    .action(runBridge);
}

async function runBridge({
  url,
  tokenFile,
}: {
  readonly url: string;
  readonly tokenFile?: string;
}): Promise<void> {
  const serviceLog = openServiceLog(isJson() ? "json" : "text");
  void stopSignal()
    .then(() => serviceLog.flush())
    .then(() => process.exit(0));
  const token = accessTokenOf(tokenFile);
  const client = clientOf(url, token);
  const quorum = await waitForQuorum(client, print);
  const onTokenLost = (error: QuorateError): void =>
    void serviceLog.flush().then(() => exitWithError(refusalOf(error)));
  await bridgeQuorum(quorum, {
    url,
    token,
    tokenFile,
    onTokenLost,
    print,
    portAdvice: PORT_ADVICE,
  });
  const broker = describeBroker(
    quorum.cluster_id,
    bootstrapEndpointsOf(quorum),
    endpointsOf(quorum),
  );
  for (const line of ["", ...broker, ""]) print(line);
  if (token !== undefined) await warnOfPermissions(client, print);
  print("Press Ctrl-C to stop.");
}

interface BridgeSettings extends TokenOptions {
  readonly url: string;
  readonly print: (line: string) => void;
  /** The advice to add to the error if a port is in use. */
  readonly portAdvice: string;
}

/** Forwards each voter's port until this process exits, and opens ports for voters added later. */
export async function bridgeQuorum(
  quorum: KafkaQuorum,
  { url, print, portAdvice, ...tokenOptions }: BridgeSettings,
): Promise<void> {
  const endpoints = endpointsOf(quorum);
  const ports = new Map(endpoints.map(({ id, port }) => [id, port]));
  if (new Set(ports.values()).size < ports.size) {
    throw new Error(
      "The controllers of this cluster share a port. A bridge needs one for each, as `quorate cluster create` assigns them.",
    );
  }
  await checkPortsFree(endpoints.map(({ port }) => ({ port, advice: portAdvice })));
  const follower = new VoterFollower({ url, print, clientOf: (text) => clientOf(url, text) });
  const onVotersStale = (): void => follower.refresh();
  await follower.start(
    await startBridge({ url, ...tokenOptions, ports, print, onVotersStale }),
    quorum,
  );
}

function clientOf(url: string, token: string | undefined): QuorateClient {
  return gatewayClient({ url, token, timeoutMs: TIMEOUT_MS, maxTries: 1 });
}

/**
 * Retries until the cluster responds, so that a bridge can start first. Throws if the access token
 * is refused.
 */
export async function waitForQuorum(
  client: QuorateClient,
  print: (line: string) => void,
  retryMs = RETRY_MS,
): Promise<KafkaQuorum> {
  let lastMessage = "";
  const backoff = new Backoff({ firstMs: retryMs, maxMs: retryMs, hasJitter: false });
  for (;;) {
    const startMs = performance.now();
    try {
      return (await client.quorum.get()).value;
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      if (isDenial(error)) throw refusalOf(error);
      if (error.message !== lastMessage) printReason(error, print);
      lastMessage = error.message;
      await sleep(backoff.pauseAfterFailure(startMs));
    }
  }
}

function refusalOf(error: QuorateError): Error {
  return new Error(`${error.message} ${TOKEN_ADVICE}`, { cause: error });
}

function printReason({ message, status }: QuorateError, print: (line: string) => void): void {
  print(`Waiting for the cluster: ${message}`);
  const advice = status === null ? tlsAdviceFor(message) : null;
  if (advice !== null) print(advice);
}
