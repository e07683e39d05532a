// Opens the network sockets of `quorate controller`, whose workerd process has none of its own. A
// "front" accepts the connections of each controller listener, the dialer connects to the other
// controllers, and the listener checker probes the brokers' ports.

import type { Listener } from "../../src/controller/config/properties/listeners.ts";
import { usesTls } from "../../src/controller/config/properties/listeners.ts";
import { startDialer } from "../network/dialer/dialer.ts";
import { startKafkaFront } from "../network/front/kafka-front.ts";
import { bindHost, canonicalHostName } from "../network/host-names.ts";
import { serveListenerChecks } from "../network/listener-checker.ts";
import { ListenerTls } from "../network/tls/listener-tls.ts";
import type { WriteLine } from "../output/write-event.ts";
import { type ControllerFile, listenerText } from "./controller-file.ts";
import type { SocketPaths } from "./controller-process.ts";

/** The TLS material of the listeners that have any, by name. */
export type Certificates = ReadonlyMap<string, ListenerTls>;

/** Rejects with a message that names the property of an unusable store. */
export async function openCertificates(
  { node, properties }: ControllerFile,
  writeLine: WriteLine,
): Promise<Certificates> {
  const byListener = new Map<string, ListenerTls>();
  for (const { name: listener, securityProtocol: protocol } of node.listeners) {
    if (!usesTls(protocol)) continue;
    byListener.set(listener, await ListenerTls.open({ listener, protocol, properties, writeLine }));
  }
  if (node.httpListener.protocol === "https") {
    // Only validate the stores here. The HTTP thread reads them again, and logs any warnings.
    const tls = await ListenerTls.open({
      listener: "HTTPS",
      protocol: "HTTPS",
      properties,
      writeLine: () => undefined,
    });
    tls.close();
  }
  return byListener;
}

/**
 * Returns the listeners with the ports that were bound. The sockets stay open until the process
 * exits. Rejects if one cannot be opened.
 */
export async function openNetwork(
  { node, properties, config }: ControllerFile,
  byListener: Certificates,
  { sockets, writeLine }: { readonly sockets: SocketPaths; readonly writeLine: WriteLine },
): Promise<readonly Listener[]> {
  await startDialer({
    path: sockets.dialer,
    properties: new Map(Object.entries(properties)),
    tls: byListener.get(node.listeners[0].name) ?? null,
  });
  await serveListenerChecks(sockets.checks);
  const listeners: Listener[] = [];
  for (const configured of node.listeners) {
    const { name: listener, host, port } = configured;
    const tls = byListener.get(listener) ?? null;
    const front = await startKafkaFront({
      listener,
      host: await bindHost(host),
      port,
      tls,
      socketPath: sockets.kafka,
      limits: { total: config.connections.maxTotal },
      acceptsPerSecond: config.connections.acceptsPerSecond,
      writeLine,
    });
    listeners.push({ ...configured, port: front.port });
  }
  return listeners;
}

/**
 * Returns the properties with `advertised.listeners` completed. A missing host becomes the
 * machine's full name, and port 0 becomes the port in `bound`.
 */
export async function advertisedProperties(
  { node, properties, unnamedListeners }: ControllerFile,
  bound: readonly Listener[],
): Promise<Record<string, string>> {
  const machine = unnamedListeners.length > 0 ? await canonicalHostName() : "";
  const advertised = node.advertisedListeners.map(({ name, host, port }) => ({
    name,
    host: unnamedListeners.includes(name) ? machine : host,
    port: port || (bound.find((one) => one.name === name)?.port ?? 0),
  }));
  return { ...properties, "advertised.listeners": advertised.map(listenerText).join() };
}
