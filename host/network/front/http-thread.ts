// The thread of the HTTP front and the gateway. The main thread carries the traffic between the
// voters, and HTTP clients must not occupy it.

import { constants, getPriority, setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import type { CertificateExpiry } from "../../../workers/gateway/http/front-headers.ts";
import { ListenerTls } from "../tls/listener-tls.ts";
import { openGateway } from "./gateway.ts";
import { startHttpFront } from "./http-front.ts";
import type { ThreadData } from "./threaded-http-front.ts";

/**
 * Lowers this thread's priority to a third of the usual CPU share on Linux. Any lower, and health
 * checks would time out on a busy machine.
 */
const NICE_STEPS = 5;

const { protocol, gateway, expiries, ...address } = workerData as ThreadData;
const writeLine = (line: string): void => console.log(line);
const listener = protocol.toUpperCase();
const { properties } = gateway;

// As in a Worker, the failure of one request does not end the others.
process.on("unhandledRejection", (error) => console.error("The gateway has failed:", error));

let otherExpiries = expiries;
parentPort?.on("message", (newer: readonly CertificateExpiry[]) => {
  otherExpiries = newer;
});
const tls =
  protocol === "https"
    ? await ListenerTls.open({ listener, protocol: "HTTPS", properties, writeLine })
    : null;
const { port } = await startHttpFront({
  ...address,
  listener,
  tls,
  gateway: await openGateway(gateway),
  expiries: () => [...otherExpiries, ...(tls?.expiries() ?? [])],
  writeLine,
});
try {
  // Only on Linux does a thread have a priority of its own.
  if (process.platform === "linux")
    setPriority(Math.min(getPriority() + NICE_STEPS, constants.priority.PRIORITY_LOW));
} catch {
  // A sandbox may forbid the call. The thread then keeps its normal priority.
}
parentPort?.postMessage(port);
