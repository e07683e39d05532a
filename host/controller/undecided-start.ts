// Finds out whether a container with an empty directory is a new controller or has lost its disk. A
// controller that has forgotten its log must not vote as if it were new.
//
// We start it as if the disk were lost, so that it neither votes nor acknowledges records, and ask
// the other controllers whether they have a log. Meanwhile it answers the same question from them.
// It is new only if all of them say no, because at least one would have any committed record.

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
/** Longer than the dialer's timeout, so that we get the dialer's more precise error. */
const TIMEOUT_MS = 15_000;

/**
 * The controllers to ask: the other initial voters, and any additional bootstrap servers, which may
 * have become voters since the cluster was created.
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
  // A bootstrap name can stand for several controllers, including ourselves, so try its addresses
  // in turn.
  const hasLog = async ({ id: nodeId, host, port }: OtherController): Promise<boolean> => {
    if (nodeId !== undefined) return await hasLogAt({ host, port, nodeId });
    const answers = Array.from({ length: BOOTSTRAP_TURNS }, (_, turn) =>
      hasLogAt({ host, port, turn, isExact: true }),
    );
    const results = await Promise.allSettled(answers);
    if (results.some((one) => one.status === "fulfilled" && one.value)) return true;
    // Reject if any address did not answer, because it may have a log.
    await Promise.all(answers);
    return false;
  };
  // One answer from each controller is enough. If it gets a record later, our lost disk cannot have
  // acknowledged that record.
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
 * Starts the controller, finds out whether it is new, and passes the answer to `record`. A new
 * controller is stopped before that call, and started again afterwards.
 */
export async function startUndecided(
  { nodeId, document, sockets, others, writeLine }: UndecidedOptions,
  start: (writeLine: WriteLine) => Promise<RunningController>,
  record: (isNew: boolean) => Promise<void>,
): Promise<RunningController> {
  // Hold back the log lines about lost storage. They would be false alarms for a new controller.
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
