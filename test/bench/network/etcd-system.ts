/** Three etcd members with TLS and their default settings. */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Host } from "../../harness/network/host.ts";
import { msUntilFirstPut } from "../first-write.ts";
import { spawnLogged, terminate } from "../processes.ts";
import { etcdProgram, statusOf } from "../side/etcd-side.ts";
import { localPort, type Machines, tlsServer } from "./machines.ts";
import type { System } from "./system.ts";

const CLIENT_PORT = 2379;
const PEER_PORT = 2380;
/** A put at a follower takes two round trips. */
const PUT_TIMEOUT_MS = 250;
/** Enough for the handshakes with a distant member. */
const ASK_TIMEOUT_MS = 5000;
const SETTLE_TIMEOUT_MS = 60_000;

/** Members are named by their index in `machines.servers`. They end with their network. */
interface EtcdMembers extends Pick<System, "settledLeader" | "pidOf"> {
  /** Loopback ports of this process that lead to their client ports. */
  readonly ports: readonly number[];
  /** Stops a member in an orderly way, and starts it again. */
  restart(member: number): Promise<void>;
}

export async function startEtcdMembers(machines: Machines): Promise<EtcdMembers> {
  const { servers, folder } = machines;
  const start = (host: Host) =>
    spawnLogged(
      host,
      [etcdProgram(), ...argumentsOf(machines, host)],
      join(folder, `${host.name}.log`),
    );
  const children = servers.map(start);
  const ports: number[] = [];
  for (const host of servers) ports.push(await localPort(machines, host, CLIENT_PORT));
  return {
    ports,
    settledLeader: () => settledLeader(ports),
    pidOf: (member) => children[member]!.pid!,
    async restart(member) {
      await terminate(children[member]?.pid);
      children[member] = start(servers[member]!);
    },
  };
}

export async function startEtcdSystem(machines: Machines): Promise<System> {
  const { servers } = machines;
  const { ports, pidOf } = await startEtcdMembers(machines);
  let jobs = 0;
  return {
    name: "etcd",
    machines,
    settledLeader: () => settledLeader(ports),
    pidOf,
    prepareLoss: async () => void (await msUntilFirstPut(ports, performance.now(), 2000)),
    firstWrite: (lost, metric, startMs) =>
      metric === "direct"
        ? msUntilFirstPut(ports.toSpliced(lost, 1), startMs, PUT_TIMEOUT_MS)
        : null,
    close: () => Promise.resolve(),
    rejoin: () => Promise.resolve(),
    prepareLoad: () => Promise.resolve(),
    load: async (load, clients, durationMs) => {
      const tls = tlsServer(machines, servers[await settledLeader(ports)]!);
      const job = { wire: "etcd-put", port: CLIENT_PORT, replicationFactor: 0 } as const;
      const prefix = `load-${++jobs}`;
      return load.run({ ...job, tls, clients, durationMs, prefix, keepsConnections: true });
    },
  };
}

async function settledLeader(ports: readonly number[]): Promise<number> {
  for (const endMs = performance.now() + SETTLE_TIMEOUT_MS; performance.now() < endMs;) {
    const statuses = await Promise.all(
      ports.map((clientPort) => statusOf({ clientPort }, ASK_TIMEOUT_MS)),
    );
    const [first] = statuses;
    const isLevel = statuses.every(
      (one) => one?.leader === first?.leader && one?.raftIndex === first?.raftIndex,
    );
    const leader = statuses.findIndex((one) => one?.leader && one.leader === one.header.member_id);
    if (isLevel && leader !== -1) return leader;
    await sleep(250);
  }
  throw new Error("The members of etcd do not catch up");
}

function argumentsOf({ servers, folder, authority, certificate }: Machines, host: Host): string[] {
  const peerUrl = ({ name }: Host): string => `https://${name}:${PEER_PORT}`;
  const options = {
    name: host.name,
    "data-dir": join(folder, host.name),
    "listen-client-urls": `https://0.0.0.0:${CLIENT_PORT}`,
    "advertise-client-urls": `https://${host.name}:${CLIENT_PORT}`,
    "listen-peer-urls": `https://0.0.0.0:${PEER_PORT}`,
    "initial-advertise-peer-urls": peerUrl(host),
    "initial-cluster": servers.map((one) => `${one.name}=${peerUrl(one)}`).join(),
    "cert-file": certificate.chainPath,
    "key-file": certificate.keyPath,
    "peer-cert-file": certificate.chainPath,
    "peer-key-file": certificate.keyPath,
    "peer-trusted-ca-file": authority.path,
    "log-level": "error",
  };
  return Object.entries(options).map(([option, value]) => `--${option}=${value}`);
}
