// The thread of the HTTP front. The main thread carries the traffic between the voters, and HTTP clients must not occupy it.

import { parentPort, workerData } from "node:worker_threads";
import type { CertificateExpiry } from "../../../workers/gateway/http/front-headers.ts";
import { ListenerTls } from "../tls/listener-tls.ts";
import { startHttpFront } from "./http-front.ts";
import { lowerPriority } from "./lower-priority.ts";
import type { ThreadData, ThreadMessage } from "./threaded-http-front.ts";

const { protocol, properties, expiries, ...address } = workerData as ThreadData;
const post = (message: ThreadMessage): void => parentPort?.postMessage(message);
const writeLine = (line: string): void => post({ line });
const listener = protocol.toUpperCase();

let ofOtherListeners = expiries;
parentPort?.on("message", (newer: readonly CertificateExpiry[]) => {
  ofOtherListeners = newer;
});
const tls =
  protocol === "https"
    ? await ListenerTls.open({ listener, protocol: "HTTPS", properties, writeLine })
    : null;
const { port } = await startHttpFront({
  ...address,
  listener,
  tls,
  expiries: () => [...ofOtherListeners, ...(tls?.expiries() ?? [])],
  writeLine,
});
if (process.platform === "linux") lowerPriority(0);
post({ port });
