// The first requests on a connection to another controller, as a Kafka client sends them: ApiVersions, then SASL.

import type { Socket } from "node:net";
import { ErrorCode, errorName } from "../../src/base/error-code.ts";
import { attempt, MalformedError } from "../../src/base/malformed-error.ts";
import type { ApiName, RequestInit, ResponseOf } from "../../src/protocol/apis.ts";
import { CONTROLLER_SOFTWARE_NAME } from "../../src/protocol/controller-call.ts";
import { FrameSplitter, withLengthPrefix } from "../../src/protocol/frame-splitter.ts";
import { decodeResponse, encodeRequest } from "../../src/protocol/request-frame.ts";
import type { DialResult } from "../../workers/bindings/dial.ts";

const MAX_FRAME_BYTES = 65_536;
/** The first version with the name of the client's software. Every KRaft controller has it. */
const API_VERSIONS_VERSION = 3;

type Negotiated = Omit<Extract<DialResult, { kind: "connected" }>, "kind">;

/** Rejects with the error of the socket, a MalformedError or a PeerFailure. */
export async function handshake(socket: Socket): Promise<Negotiated> {
  const { errorCode, apiKeys } = await call(socket, "apiVersions", API_VERSIONS_VERSION, {
    clientSoftwareName: CONTROLLER_SOFTWARE_NAME,
    clientSoftwareVersion: "1",
  });
  if (errorCode !== ErrorCode.NONE) throw new Error(`ApiVersions: ${errorName(errorCode)}`);
  return { apiKeys, sessionLifetimeMs: 0 };
}

/** Sends a request on a connection that has no other one in progress. */
export async function call<N extends ApiName>(
  socket: Socket,
  api: N,
  version: number,
  body: RequestInit<N>,
): Promise<ResponseOf<N>> {
  const header = { api, version, correlationId: 0, clientId: CONTROLLER_SOFTWARE_NAME };
  socket.write(withLengthPrefix(encodeRequest({ ...header, body })));
  return decodeResponse(api, version, await nextFrame(socket)).body;
}

/** Reads one frame, which no bytes may follow, and pauses the socket. Rejects if the socket closes first. */
export function nextFrame(socket: Socket): Promise<Uint8Array> {
  const splitter = new FrameSplitter(MAX_FRAME_BYTES);
  return new Promise((resolve, reject) => {
    const onClose = (): void => reject(socket.errored ?? new Error("it closed the connection"));
    const onData = (bytes: Uint8Array): void => {
      const frames = attempt(() => splitter.push(bytes));
      const [frame, ...others] = frames instanceof MalformedError ? [] : frames;
      if (frame === undefined && !(frames instanceof MalformedError)) return;
      socket.pause().off("data", onData).off("close", onClose);
      if (frame !== undefined && others.length + splitter.bufferedBytes === 0) resolve(frame);
      else reject(new MalformedError("its response is not one of Kafka's protocol"));
    };
    if (socket.destroyed) onClose();
    else socket.on("data", onData).on("close", onClose).resume();
  });
}
