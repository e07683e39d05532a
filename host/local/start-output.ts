// What `quorate start` prints when the quorum is ready. A service's output ends up in a log, so it
// names the files of tokens, and never the tokens themselves.

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { clusterPath } from "../../client/http/cluster-path.ts";
import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";
import { ADMIN_PRINCIPAL } from "../../src/controller/config/administrator.ts";
import type { LocalToken } from "../../workers/bindings/host.ts";
import { describeBroker, TIMEOUT_ADVICE } from "../output/broker-properties.ts";
import { PATH_LINE } from "../output/command-path.ts";
import { shellWord } from "../output/shell-word.ts";
import { printable } from "../output/table.ts";
import { adminTokenFile } from "../storage/secrets/local-access.ts";
import { DEMO_DATA } from "./demo/demo.ts";

/** A quorum that accepts requests. */
interface Summary {
  readonly data: string;
  readonly baseUrl: string;
  readonly clusterId: string;
  /** Whether this start has created the cluster. */
  readonly isNew: boolean;
  readonly endpoints: readonly ControllerEndpoint[];
  /** Whether each controller is a `quorate controller`. */
  readonly isLaunched: boolean;
  /** Whether the data is removed after the stop. */
  readonly isTemporary: boolean;
  /** The duration of the start. */
  readonly seconds: string;
  /** Whether HTTP clients need an access token. */
  readonly isRequired: boolean;
  readonly localToken?: LocalToken | undefined;
}

const OPEN_VOTERS =
  "The controllers do not authenticate each other: every local process can act as a voter, with all permissions.";

/** Describes how to use the quorum, one line each. */
export function describeQuorum(summary: Summary, isDemo = false): string[] {
  const { baseUrl, clusterId, isNew, endpoints, seconds } = summary;
  const { sentence, curlOption } = describeAccess(summary);
  const ports = endpoints.map(({ host, port }) => `${host}:${port}`).join(" ");
  return [
    `Quorate is ready after ${seconds} s. ${isNew ? "Created a new cluster." : "Opened the existing cluster."}`,
    "",
    `Console     ${baseUrl}`,
    `HTTP        ${baseUrl}`,
    `Controllers ${ports}`,
    `Cluster id  ${printable(clusterId)}`,
    `Data        ${summary.data}`,
    "",
    sentence,
    ...(summary.isLaunched ? [OPEN_VOTERS] : []),
    "",
    ...(isDemo
      ? describeDemo(summary.data)
      : [...describeBroker(clusterId, endpoints), "", ...TIMEOUT_ADVICE]),
    "",
    "Try:",
    "",
    `  curl ${curlOption}${baseUrl}${clusterPath(clusterId)}/brokers`,
    "",
    `Press Ctrl-C to stop. The data is ${summary.isTemporary ? "then deleted" : "kept"}.`,
  ];
}

function describeAccess({ data, isRequired, localToken }: Summary): {
  readonly sentence: string;
  readonly curlOption: string;
} {
  const bearer = (token: string): string => `-H "Authorization: Bearer ${token}" `;
  const bearerIn = (path: string): string => bearer(`$(cat ${shellWord(path)})`);
  if (localToken !== undefined) {
    const sentence = `The cluster has an authorizer, so the HTTP API requires the token in ${localToken.path}.`;
    return { sentence, curlOption: bearerIn(localToken.path) };
  }
  if (!isRequired) {
    const sentence =
      "The HTTP API requires no access token: it is reachable from this machine only.";
    return { sentence, curlOption: "" };
  }
  const required = "The HTTP API requires an access token.";
  const path = adminTokenFile(data);
  if (!existsSync(path)) return { sentence: required, curlOption: bearer("$QUORATE_TOKEN") };
  const sentence = `${required} The first token of ${ADMIN_PRINCIPAL} is in ${path}.`;
  return { sentence, curlOption: bearerIn(path) };
}

/** Describes how to let a broker of the demo fail. `data` is an absolute path. */
export function describeDemo(data: string): string[] {
  const option = data === resolve(DEMO_DATA) ? "" : ` --data ${shellWord(data)}`;
  return [
    "Brokers 11, 12 and 13 are simulated and store no messages. Open the console, then run in another terminal in this folder:",
    "",
    `  ${PATH_LINE}`,
    `  quorate demo silence 12${option}`,
    `  quorate demo revive 12${option}`,
  ];
}
