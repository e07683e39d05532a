// The network sockets of `quorate controller`: a front for each listener and for HTTP, and the dialer.

import { startDialer } from "../dialer/dialer.ts";
import { startHttpFront } from "../front/http-front.ts";
import { startKafkaFront } from "../front/kafka-front.ts";
import { ListenerTls } from "../tls/listener-tls.ts";
import type { WriteLine } from "../tls/write-event.ts";
import { addressText, type ControllerFile } from "./controller-file.ts";
import type { SocketPaths } from "./controller-process.ts";

/** The TLS material of the listeners that have any. */
export interface Certificates {
  readonly byListener: ReadonlyMap<string, ListenerTls>;
  readonly http: ListenerTls | null;
}

interface Network {
  /** As in `listeners`, with the ports that were bound. */
  readonly listeners: readonly string[];
  readonly httpUrl: string;
}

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
  const options = { listener: "HTTPS", protocol: "HTTPS", properties, writeLine } as const;
  const http = node.httpListener.protocol === "https" ? await ListenerTls.open(options) : null;
  return { byListener, http };
}

/** The sockets stay open until the process exits. Rejects if one cannot be opened. */
export async function openNetwork(
  { node, properties }: ControllerFile,
  { byListener, http }: Certificates,
  { sockets, writeLine }: { readonly sockets: SocketPaths; readonly writeLine: WriteLine },
): Promise<Network> {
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
      writeLine,
    });
    listeners.push(`${listener}://${addressText({ host, port: front.port })}`);
  }
  const { protocol, ...address } = node.httpListener;
  const { port } = await startHttpFront({
    ...address,
    listener: protocol.toUpperCase(),
    tls: http,
    monitored: [...byListener.values(), http].filter((tls) => tls !== null),
    socketPath: sockets.http,
    writeLine,
  });
  return {
    listeners,
    httpUrl: `${protocol}://${addressText({ host: address.host || "0.0.0.0", port })}`,
  };
}
