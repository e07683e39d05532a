// `quorate bridge`: runs beside brokers. It listens on one TCP port per controller and forwards
// each connection over a WebSocket to that controller, with backpressure in both directions.

import type { QuorateClient } from "../../client/quorate-client.ts";
import { isBrokerPrincipal } from "../../src/controller/requests/authorization/broker-principal.ts";
import { gatewayClient, gatewayWebSocket } from "../network/outbound/gateway-client.ts";
import { serviceTokenFor } from "../network/outbound/service-token.ts";
import { printable } from "../output/table.ts";
import { BridgePorts } from "./bridge-ports.ts";
import { BridgeToken, type TokenOptions } from "./bridge-token.ts";
import { CrashMonitor } from "./crash-monitor.ts";
import { Link, type LinkOptions } from "./link.ts";
import { RequestPacer } from "./request-pacer.ts";

/** What to bridge. */
interface BridgeOptions extends LinkOptions, TokenOptions {
  /** The local TCP port of each controller, by id. */
  ports: ReadonlyMap<number, number>;
}

/** A running bridge. */
export interface Bridge extends Pick<BridgePorts, "follow" | "close"> {
  readonly token: BridgeToken;
  readonly pacer: RequestPacer;
}

const PROBE_TIMEOUT_MS = 2000;

/** Starts listening; the controllers need not be reachable yet. */
export async function startBridge(options: BridgeOptions): Promise<Bridge> {
  const token = new BridgeToken(options);
  const pacer = new RequestPacer();
  const serviceToken = serviceTokenFor([options.url]);
  const dial: typeof gatewayWebSocket = (url, { headers, ...rest }) =>
    gatewayWebSocket(url, { ...rest, headers: { ...headers, ...serviceToken(url) } });
  const isAlive = () => isGatewayAlive(options.url).catch(() => false);
  const links = new Map<number, Link>();
  const linkTo = (controllerId: number): Link => {
    const parts = { token, pacer, crashes, dial, isAlive };
    const link = links.get(controllerId) ?? new Link(controllerId, parts, options);
    links.set(controllerId, link);
    return link;
  };
  const ports = new BridgePorts((id, local) => linkTo(id).forward(local));
  const crashes: CrashMonitor = new CrashMonitor((text) => {
    for (const id of ports.voterIds) linkTo(id).send(text);
  });
  const close = (): Promise<void> => {
    crashes.close();
    for (const link of links.values()) link.close();
    return ports.close();
  };
  const [failure] = await ports.follow(options.ports, []);
  if (failure === undefined) return { token, pacer, follow: ports.follow.bind(ports), close };
  await close();
  throw failure.error;
}

async function isGatewayAlive(url: string): Promise<boolean> {
  const options = { url: url.replace(/^ws/, "http"), maxTries: 1, timeoutMs: PROBE_TIMEOUT_MS };
  await gatewayClient(options).gateway.isAlive();
  return true;
}

/** Prints a warning unless the access token is restricted to what brokers do. */
export async function warnOfPermissions(
  client: QuorateClient,
  print: (line: string) => void,
): Promise<void> {
  // Ignore errors here. The first broker connection reports an unreachable gateway or a bad token.
  const principal = await client.caller().then(
    ({ value }) => value.principal,
    () => null,
  );
  if (principal === null || isBrokerPrincipal(principal)) return;
  print(
    `Warning: every local process gets the permissions of ${printable(principal)} through this bridge. Use a token from \`quorate token create --principal Broker:bridge\`.`,
  );
}
