/**
 * The machines of one system: three with a delay between them, and one for the clients, which is
 * near to all three.
 */

import { once } from "node:events";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { freePorts } from "../../../host/ports.ts";
import { Authority, type Certificate } from "../../harness/certificates.ts";
import { forwardPort } from "../../harness/network/forward-port.ts";
import type { Host } from "../../harness/network/host.ts";
import { Network } from "../../harness/network/network.ts";
import { PacketDelay } from "../../harness/network/packet-delay.ts";
import type { TlsServer } from "../load/job.ts";

const ECHO = join(import.meta.dirname, "../echo-process.ts");
const ROUND_TRIPS = 21;

export interface Machines {
  /** For all files of the system. */
  readonly folder: string;
  readonly network: Network;
  readonly servers: readonly Host[];
  readonly client: Host;
  readonly delay: PacketDelay;
  readonly authority: Authority;
  /** Valid for all servers. */
  readonly certificate: Certificate;
}

export async function createMachines(folder: string, roundTripMs: number): Promise<Machines> {
  mkdirSync(folder, { recursive: true });
  const network = await Network.create();
  const servers: Host[] = [];
  for (const id of [1, 2, 3]) servers.push(await network.addHost(`c${id}.test`));
  const client = await network.addHost("client.test");
  const delay = await PacketDelay.start(network, servers, folder);
  await delay.setRoundTrip(roundTripMs);
  const authority = new Authority(join(folder, "tls"));
  const hosts = [...servers.flatMap(({ name, address }) => [name, address]), "127.0.0.1"];
  const certificate = authority.issue("server", { hosts });
  return { folder, network, servers, client, delay, authority, certificate };
}

export function tlsServer({ authority }: Machines, { name }: Host): TlsServer {
  return { host: name, ca: readFileSync(authority.path, "utf8") };
}

/**
 * A loopback port of this process that leads from the machine of the clients to a port of `host`,
 * with TLS if that is a server.
 */
export async function localPort(machines: Machines, host: Host, port: number): Promise<number> {
  const [local = 0] = await freePorts(1);
  await forwardPort(local, async () => {
    const socket = await machines.client.connect(host.name, port);
    return host === machines.client ? socket : connectTls({ ...tlsServer(machines, host), socket });
  });
  return local;
}

/** The shortest time in which one server gets 100 bytes back from another over TCP. */
export async function measureRoundTripMs({ servers }: Machines): Promise<number> {
  const [from, to] = servers as [Host, Host];
  const echo = to.spawn([process.execPath, "--no-warnings", ECHO, to.address], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  try {
    const [port] = await once(echo, "message");
    const socket = await from.connect(to.address, port);
    const elapsedMs: number[] = [];
    while (elapsedMs.length < ROUND_TRIPS) {
      const startMs = performance.now();
      socket.write(new Uint8Array(100));
      await once(socket, "data");
      elapsedMs.push(performance.now() - startMs);
    }
    socket.destroy();
    return Math.min(...elapsedMs);
  } finally {
    echo.kill();
  }
}
