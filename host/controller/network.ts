// The network sockets of `quorate controller`: a front for each controller listener, and the dialer.

import { startDialer } from "../network/dialer/dialer.ts";
import { startKafkaFront } from "../network/front/kafka-front.ts";
import { ListenerTls } from "../network/tls/listener-tls.ts";
import type { WriteLine } from "../output/write-event.ts";
import { addressText, type ControllerFile } from "./controller-file.ts";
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
    if (protocol !== "SSL" && protocol !== "SASL_SSL") continue;
    byListener.set(listener, await ListenerTls.open({ listener, protocol, properties, writeLine }));
  }
  if (node.httpListener.protocol === "https") {
    // Only a check. The thread of the HTTP front reads the stores again, and reports the warnings.
    const options = { listener: "HTTPS", protocol: "HTTPS", properties } as const;
    (await ListenerTls.open({ ...options, writeLine: () => undefined })).close();
  }
  return byListener;
}

/**
 * Returns the listeners with the ports that were bound. The sockets stay open until the process exits. Rejects if one cannot be
 * opened.
 */
export async function openNetwork(
  { node, properties, config }: ControllerFile,
  byListener: Certificates,
  { sockets, writeLine }: { readonly sockets: SocketPaths; readonly writeLine: WriteLine },
): Promise<readonly string[]> {
  await startDialer({
    path: sockets.dialer,
    properties: new Map(Object.entries(properties)),
    tls: byListener.get(node.listeners[0].name) ?? null,
  });
  const listeners: string[] = [];
  for (const { name: listener, host, port } of node.listeners) {
    const tls = byListener.get(listener) ?? null;
    const front = await startKafkaFront({
      listener,
      host,
      port,
      tls,
      socketPath: sockets.kafka,
      limits: { total: config.connections.maxTotal },
      acceptsPerSecond: config.connections.acceptsPerSecond,
      writeLine,
    });
    listeners.push(`${listener}://${addressText({ host, port: front.port })}`);
  }
  return listeners;
}
