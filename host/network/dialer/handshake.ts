// The first requests on a connection to another controller, as a Kafka client sends them:
// ApiVersions, then SASL.

import { pbkdf2Sync, randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { attempt, MalformedError } from "../../../src/base/malformed-error.ts";
import type { ApiName, RequestInit, ResponseOf } from "../../../src/protocol/apis.ts";
import { CONTROLLER_SOFTWARE_NAME } from "../../../src/protocol/controller-call.ts";
import { PREFIX_BYTES, withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { decodePeerResponse, encodeRequest } from "../../../src/protocol/request-frame.ts";
import { type SaslLogin, saslClient } from "../../../src/protocol/sasl/sasl-client.ts";
import {
  API_VERSIONS_REQUEST,
  type DialResult,
  PeerFailure,
} from "../../../workers/machine/dial.ts";
import { readBytes } from "../front/read-header.ts";

const MAX_FRAME_BYTES = 65_536;
/** The first versions with SaslAuthenticate, and with the lifetime of the session (KIP-368). */
const SASL_VERSION = 1;

type Negotiated = Omit<Extract<DialResult, { kind: "connected" }>, "kind">;

/** Rejects with the error of the socket, a MalformedError or a PeerFailure. */
export async function handshake(socket: Socket, login: SaslLogin | null): Promise<Negotiated> {
  const { api, version, body } = API_VERSIONS_REQUEST;
  const { errorCode, apiKeys } = await call(socket, api, version, body);
  if (errorCode === ErrorCode.BROKER_NOT_AVAILABLE) {
    const detail =
      "its listener responds, but its controller does not run. Check that controller's log";
    throw new PeerFailure("unreachable", detail);
  }
  if (errorCode !== ErrorCode.NONE) throw new Error(`ApiVersions: ${errorName(errorCode)}`);
  return { apiKeys, sessionLifetimeMs: login === null ? 0 : await authenticate(socket, login) };
}

/** Resolves to the lifetime of the session in ms; 0 if it has no limit. */
async function authenticate(socket: Socket, login: SaslLogin): Promise<number> {
  const { mechanism, username } = login;
  const failure = (reason: string) =>
    new PeerFailure("authentication-failed", `${mechanism} as ${username}: ${reason}`);
  const { errorCode, mechanisms } = await call(socket, "saslHandshake", SASL_VERSION, {
    mechanism,
  });
  if (errorCode !== ErrorCode.NONE) {
    const hasSasl = errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM;
    throw failure(
      hasSasl ? `it enables only ${mechanisms.join(", ")}` : "its listener has no SASL",
    );
  }
  const exchange = saslClient(login, { nonce: randomUUID(), pbkdf2: pbkdf2Sync });
  let lifetimeMs = 0n;
  for (let step = exchange.next(); step.done !== true;) {
    const response = await call(socket, "saslAuthenticate", SASL_VERSION, {
      authBytes: step.value,
    });
    if (response.errorCode !== ErrorCode.NONE) {
      throw failure(response.errorMessage ?? errorName(response.errorCode));
    }
    const next = attempt(() => exchange.next(response.authBytes));
    if (next instanceof MalformedError) throw failure(next.message);
    step = next;
    lifetimeMs = response.sessionLifetimeMs;
  }
  return Number(lifetimeMs);
}

/** Sends a request on a connection that has no other one in progress. */
export async function call<N extends ApiName>(
  socket: Socket,
  api: N,
  version: number,
  body: RequestInit<N>,
  maxResponseBytes = MAX_FRAME_BYTES,
): Promise<ResponseOf<N>> {
  const request = { api, version, correlationId: 0, clientId: CONTROLLER_SOFTWARE_NAME, body };
  socket.write(withLengthPrefix(encodeRequest(request)));
  return decodePeerResponse(api, version, await readResponse(socket, maxResponseBytes)).body;
}

/** The next frame of a connection, without its length prefix. */
export async function readResponse(
  socket: Socket,
  maxBytes = MAX_FRAME_BYTES,
): Promise<Uint8Array> {
  const prefix = await readBytes(socket, PREFIX_BYTES);
  const length = new DataView(prefix.buffer, prefix.byteOffset).getInt32(0);
  if (length > 0 && length <= maxBytes) return await readBytes(socket, length);
  throw new MalformedError("it does not respond in the Kafka protocol");
}
