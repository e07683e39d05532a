// The first start on a directory that was empty, when no operator has said whether the controller
// is new or has lost its disk. The controller runs as after a loss, so it neither votes nor
// acknowledges, and answers the same question of the others. It is new only if every other
// controller has reported that it has no log: a committed record is on at least one of them.

import { setTimeout as wait } from "node:timers/promises";
import type { FormatDocument } from "../../src/controller/call-data/format-document.ts";
import type { Address } from "../../src/controller/config/properties/node-config.ts";
import {
  CONTROLLER_CALL,
  type ControllerIdentity,
  decodeCallResponse,
  encodeControllerCall,
  encodeGeneration,
} from "../../src/protocol/controller-call.ts";
import { withLengthPrefix } from "../../src/protocol/frame-splitter.ts";
import type { DialRequest } from "../../workers/machine/dial.ts";
import { BOOTSTRAP_TURNS, withConnection } from "../network/dialer/dial.ts";
import { readResponse } from "../network/dialer/handshake.ts";
import { parseEvent } from "../output/log-event.ts";
import { type WriteLine, writeEvent } from "../output/write-event.ts";
import { addressText, type ControllerFile } from "./controller-file.ts";
import type { RunningController } from "./recovered-directory.ts";

export interface OtherController extends Address {
  /** Absent for a bootstrap server, which can be any controller. */
  readonly id?: number;
}

interface Question {
  readonly clusterId: string;
  readonly others: readonly OtherController[];
  /** Rejects if no Quorate controller responds. */
  readonly identify: (request: DialRequest) => Promise<ControllerIdentity>;
  /** Called once for each address and reason. */
  readonly onWaiting: (address: string, reason: string) => void;
  readonly pauseMs?: number;
}

interface UndecidedOptions {
  readonly nodeId: number;
  readonly document: FormatDocument;
  readonly sockets: { readonly dialer: string };
  readonly others: readonly OtherController[];
  readonly writeLine: WriteLine;
}

const LOSS_EVENTS = ["storage-lost", "repair-blocked"];
const PAUSE_MS = 250;
/** Longer than the timeout of the dialer, whose failure has the better reason. */
const TIMEOUT_MS = 15_000;

/**
 * The other voters, and the bootstrap servers that are no voters: those may have been added since
 * the cluster began.
 */
export function otherControllers(
  { node }: Pick<ControllerFile, "node">,
  { controllers }: Pick<FormatDocument, "controllers">,
): OtherController[] {
  const voters = controllers.length > 0 ? controllers : node.voters;
  const known = new Set(voters.map(addressText));
  return [
    ...voters.filter(({ id }) => id !== node.nodeId),
    ...node.bootstrapServers.filter((server) => !known.has(addressText(server))),
  ];
}

/**
 * Resolves with the address of a controller that has a log, or with null when each has reported
 * that it has none.
 */
export async function findLog(question: Question): Promise<string | null> {
  const { clusterId, others, identify, onWaiting, pauseMs = PAUSE_MS } = question;
  const found = Promise.withResolvers<string | null>();
  let isFound = false;
  const hasLogAt = async (request: DialRequest): Promise<boolean> => {
    const identity = await identify(request);
    if (identity.clusterId !== clusterId)
      throw new Error(`it belongs to the cluster ${identity.clusterId}`);
    if (identity.nodeId !== (request.nodeId ?? identity.nodeId))
      throw new Error(`controller ${identity.nodeId} answers at this address`);
    return identity.generation !== null;
  };
  // A bootstrap name can lead to this controller, and also to those that have the log.
  const hasLog = async ({ id: nodeId, host, port }: OtherController): Promise<boolean> => {
    if (nodeId !== undefined) return await hasLogAt({ host, port, nodeId });
    const answers = Array.from({ length: BOOTSTRAP_TURNS }, (_, turn) =>
      hasLogAt({ host, port, turn, isExact: true }),
    );
    const results = await Promise.allSettled(answers);
    if (results.some((one) => one.status === "fulfilled" && one.value)) return true;
    // Rejects if one of them has not reported.
    await Promise.all(answers);
    return false;
  };
  // One report is enough: a record that a controller gets later was not acknowledged by the lost
  // disk.
  const ask = async (other: OtherController): Promise<void> => {
    const reasons = new Set<string>();
    while (!isFound) {
      const result = await hasLog(other).catch((error: Error) => error.message);
      if (result === true) found.resolve(addressText(other));
      if (typeof result === "boolean" || isFound) return;
      if (!reasons.has(result)) onWaiting(addressText(other), result);
      reasons.add(result);
      await wait(pauseMs);
    }
  };
  void Promise.all(others.map(ask)).then(() => found.resolve(null));
  return await found.promise.finally(() => {
    isFound = true;
  });
}

/**
 * Runs the controller with `start`, and waits for the answer. A new controller is stopped for
 * `record`, and started again.
 */
export async function startUndecided(
  { nodeId, document, sockets, others, writeLine }: UndecidedOptions,
  start: (writeLine: WriteLine) => Promise<RunningController>,
  record: (isNew: boolean) => Promise<void>,
): Promise<RunningController> {
  // A new controller has lost nothing, so these faults are logged only after the answer.
  let held: string[] | null = [];
  const recovering = await start((line) => {
    if (held !== null && LOSS_EVENTS.includes(parseEvent(line)?.event ?? "")) held.push(line);
    else writeLine(line);
  });
  const address = await Promise.race([
    recovering.failed.then((error) => Promise.reject(error)),
    findLog({
      clusterId: document.clusterId,
      others,
      identify: (request) => identifyAt(sockets.dialer, nodeId, request),
      onWaiting: (at, reason) =>
        writeEvent(writeLine, "first-start-waiting", { controllerId: nodeId, address: at, reason }),
    }),
  ]);
  const isNew = address === null;
  const decision = { controllerId: nodeId, isNew, ...(!isNew && { address }) };
  writeEvent(writeLine, "first-start-decided", decision);
  if (isNew) await recovering.stop();
  await record(isNew);
  if (isNew) return await start(writeLine);
  for (const line of held) writeLine(line);
  held = null;
  return recovering;
}

function identifyAt(
  dialerPath: string,
  senderId: number,
  address: DialRequest,
): Promise<ControllerIdentity> {
  return withConnection({ dialerPath, timeoutMs: TIMEOUT_MS }, address, async (socket, apis) => {
    if (!apis.some(({ apiKey }) => apiKey === CONTROLLER_CALL.apiKey))
      throw new Error("it is a node of Apache Kafka. See docs/operating/migration.md");
    const call = encodeControllerCall({
      kind: "identify",
      correlationId: 0,
      senderId,
      payload: encodeGeneration(null),
    });
    socket.write(withLengthPrefix(call));
    const response = decodeCallResponse(await readResponse(socket));
    if (response instanceof Error) throw response;
    return JSON.parse(new TextDecoder().decode(response));
  });
}
