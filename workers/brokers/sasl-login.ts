// The SASL exchange of a TCP client with the gateway. It follows the rules of a controller's listener, with PLAIN as the only mechanism.

import { attempt, MalformedError } from "../../src/base/malformed-error.ts";
import { complete, countSteps } from "../../src/base/steps.ts";
import {
  type DecodedRequest,
  readFrame,
  responseWithoutMetadata,
} from "../../src/controller/kafka/kafka-requests.ts";
import { MAX_BYTES } from "../../src/controller/kafka/sasl-connections.ts";
import type { ListenerSecurity } from "../../src/controller/properties/sasl-config.ts";
import {
  type Failure,
  type MechanismServer,
  OTHER_AUTHORIZATION_ID,
  type Success,
  UNVERIFIABLE,
  violation,
} from "../../src/controller/sasl/sasl-outcome.ts";
import { type SaslResult, SaslSession } from "../../src/controller/sasl/sasl-session.ts";
import { APIS, type Api, type RequestOf } from "../../src/protocol/apis.ts";
import { PREFIX_BYTES } from "../../src/protocol/frame-splitter.ts";
import { encodeResponseFrame, readRequest } from "../../src/protocol/request-frame.ts";
import { decodePlainMessage, type PlainMessage } from "../../src/protocol/sasl/plain-message.ts";

/** Sessions have no lifetime, because the controller checks the token again for each request. */
const LISTENER: ListenerSecurity = {
  name: "GATEWAY",
  securityProtocol: "SASL_PLAINTEXT",
  mechanisms: new Map([
    ["PLAIN", { mechanism: "PLAIN", options: new Map(), maxReauthMs: Number.POSITIVE_INFINITY }],
  ]),
  failureDelayMs: 100,
};

type Verify<S> = (message: PlainMessage) => Promise<S | Failure>;

/**
 * Resolves to the result of `verify` once the client has got its response, and reads no byte after that request. Resolves to null
 * or rejects if the connection must be closed. The session admits at most four requests.
 */
export async function logIn<S extends Success>(
  socket: Socket,
  verify: Verify<S>,
): Promise<S | null> {
  const reader = socket.readable.getReader({ mode: "byob" });
  const writer = socket.writable.getWriter();
  // A session is synchronous, so the credentials are verified before it gets their message.
  let outcome = UNVERIFIABLE as S | Failure;
  const mechanism: MechanismServer = function* verified() {
    yield* countSteps(0);
    return outcome;
  };
  const session = new SaslSession(LISTENER, { begin: () => mechanism }, "");
  while (outcome.kind !== "success") {
    const frame = await readRequestFrame(reader);
    if (typeof session.route(readRequest(frame).api, Date.now()) !== "string") return null;
    const request = readFrame(frame);
    if (request.api === "saslAuthenticate") outcome = await outcomeOf(request, verify);
    const { bytes, hasFailed } = respond(session, request);
    if (hasFailed) await scheduler.wait(LISTENER.failureDelayMs);
    if (bytes !== null) await writer.write(bytes);
    if (hasFailed) return null;
  }
  reader.releaseLock();
  writer.releaseLock();
  return outcome;
}

function outcomeOf<S>({ body }: DecodedRequest, verify: Verify<S>): Failure | Promise<S | Failure> {
  const message = attempt(() =>
    decodePlainMessage((body as RequestOf<"saslAuthenticate">).authBytes),
  );
  if (message instanceof MalformedError) return violation(message.message);
  const { authorizationId, username } = message;
  return authorizationId === "" || authorizationId === username
    ? verify(message)
    : OTHER_AUTHORIZATION_ID;
}

function respond(session: SaslSession, request: DecodedRequest) {
  if (request.api === "apiVersions")
    return { bytes: responseWithoutMetadata(request), hasFailed: false };
  const { version, correlationId } = request.frame;
  const body = request.body as RequestOf<"saslHandshake"> & RequestOf<"saslAuthenticate">;
  const { response, failure }: SaslResult =
    request.api === "saslHandshake"
      ? session.onHandshake(body.mechanism, version, Date.now())
      : complete(session.onAuthenticate(body.authBytes, Date.now()));
  const api: Api = APIS[request.api];
  const bytes = response && encodeResponseFrame(api, version, correlationId, response as never);
  return { bytes, hasFailed: failure !== undefined };
}

/** Rejects for an invalid length, and if the connection ends. */
async function readRequestFrame(reader: ReadableStreamBYOBReader): Promise<Uint8Array> {
  const read = async (size: number): Promise<Uint8Array> => {
    const { value } = await reader.readAtLeast(size, new Uint8Array(size));
    if (value?.length !== size) throw new MalformedError("the connection has ended");
    return value;
  };
  const prefix = await read(PREFIX_BYTES);
  const length = new DataView(prefix.buffer, prefix.byteOffset).getInt32(0);
  if (length > 0 && length <= MAX_BYTES) return read(length);
  throw new MalformedError(`frame of ${length} bytes: 1 to ${MAX_BYTES} bytes are allowed`);
}
