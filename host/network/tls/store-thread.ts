// The thread that reads one JKS or PKCS12 store. The library derives keys from passwords in
// JavaScript, which on the main thread would hold up the traffic between the voters during a
// reload.

import { parentPort, workerData } from "node:worker_threads";
import { readJavaStore } from "./java-store.ts";

parentPort?.postMessage(readJavaStore(workerData));
