/**
 * Three controller processes of Quorate or Apache, with listeners that require TLS and client
 * certificates.
 */

import { connect, createSecureContext } from "node:tls";
import { format } from "../../../host/controller/format/format.ts";
import { type LogEvent, parseEvent } from "../../../host/output/log-event.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { Authority } from "../certificates.ts";
import { CommandProcess } from "../controller-process.ts";
import { planControllers } from "../controllers.ts";
import { ApacheQuorum } from "../kafka/apache-quorum.ts";
import { NEWEST_VERSION } from "../kafka/releases.ts";
import { forwardPort } from "../network/forward-port.ts";
import { Link } from "../network/link.ts";
import type { Member } from "../side/kafka-side.ts";
import {
  CONTROLLER_HOST,
  CONTROLLER_IDS,
  type Properties,
  type Quorum,
  type QuorumOptions,
} from "./quorum.ts";

/** Starts `quorate controller` three times. */
export async function startOnMachines({
  folder,
  release,
  properties,
}: QuorumOptions): Promise<Quorum> {
  const tls = createTls(folder);
  const { clusterId, controllers, formatOptions } = await planControllers({
    folder,
    ids: CONTROLLER_IDS,
    format: { releaseVersion: release },
    properties: ({ port }) => ({ ...tls.properties, ...advertise(port), ...properties }),
  });
  const initialControllers = formatOptions.initialControllers!.replaceAll(
    LOOPBACK,
    CONTROLLER_HOST,
  );
  const lines: LogEvent[] = [];
  for (const controller of controllers) {
    await format(
      { ...formatOptions, initialControllers, config: controller.file },
      () => undefined,
    );
    controller.onLine = (line) => {
      const event = parseEvent(line);
      if (event) lines.push(event);
    };
  }
  const processes = controllers.map((controller) => {
    const command = new CommandProcess(controller);
    return Object.assign(command, { start: () => command.restart() });
  });
  const ports = controllers.map(({ port }) => port);
  const http = { url: controllers[0].baseUrl };
  const metricsUrls = controllers.map(({ baseUrl }) => `${baseUrl}/metrics`);
  const started = await startAll(processes, ports, tls);
  return { name: "quorate", clusterId, http, metricsUrls, lines, ...started };
}

/** Starts three Apache controllers, and waits until they serve requests. */
export async function startApache({ folder, release, properties }: QuorumOptions): Promise<Quorum> {
  const tls = createTls(folder);
  const ports = await freePorts(CONTROLLER_IDS.length);
  const { clusterId, controllers } = new ApacheQuorum(
    {
      folder,
      version: NEWEST_VERSION,
      releaseVersion: release,
      advertisedHost: CONTROLLER_HOST,
      properties: ({ id }) => ({ ...tls.properties, ...advertise(ports[id - 1]!), ...properties }),
    },
    ports,
  );
  const started = await startAll(controllers, ports, tls);
  return { name: "apache", clusterId, http: null, metricsUrls: [], lines: [], ...started };
}

function advertise(port: number): Properties {
  return { "advertised.listeners": `CONTROLLER://${CONTROLLER_HOST}:${port}` };
}

function createTls(folder: string) {
  const authority = new Authority(folder);
  const certificate = authority.issue("node", { keyType: "rsa" });
  return {
    secureContext: createSecureContext(authority.clientOptions(certificate)),
    properties: {
      ...authority.properties(certificate),
      "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
      "ssl.client.auth": "required",
    },
  };
}

interface Process extends Pick<Member, "start" | "kill"> {
  readonly pid: number | null | undefined;
  /** For a process whose `start` resolves before it serves requests. */
  waitRunning?(): Promise<void>;
}

async function startAll(
  processes: readonly Process[],
  ports: readonly number[],
  { secureContext, properties }: ReturnType<typeof createTls>,
): Promise<Omit<Quorum, "name" | "clusterId" | "http" | "metricsUrls" | "lines">> {
  const plainPorts = await freePorts(ports.length);
  const forwarders = await Promise.all(
    ports.map((port, index) =>
      forwardPort(plainPorts[index]!, async () => connect({ host: LOOPBACK, port, secureContext })),
    ),
  );
  const members = processes.map((each, index) => ({
    id: index + 1,
    port: plainPorts[index]!,
    get pid() {
      return each.pid ?? null;
    },
    async start() {
      await each.start();
      await each.waitRunning?.();
    },
    kill: () => each.kill(),
  }));
  await Promise.all(members.map((member) => member.start()));
  return {
    members,
    ports,
    brokerProperties: properties,
    restartInspected: null,
    async openRoute(address) {
      const link = new Link();
      for (const port of ports) await link.listen(address, port);
      return { link };
    },
    async close() {
      for (const stop of forwarders) stop();
      await Promise.all(members.map((member) => member.kill()));
    },
  };
}
