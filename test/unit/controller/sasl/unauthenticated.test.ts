/** What a client can do on a listener with SASL before it has authenticated. */

import { beforeEach, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { APIS, type ApiName } from "../../../../src/protocol/apis.ts";
import { CONTROLLER_CALL } from "../../../../src/protocol/controller-call.ts";
import { withLengthPrefix } from "../../../../src/protocol/frame-splitter.ts";
import { SecuredCluster, SOFTWARE, scram } from "./secured-cluster.ts";

const TOO_EARLY = "a request came before the authentication that SASL_SSL requires";
const TOO_MUCH = "the client sent too much before its authentication";

let cluster: SecuredCluster;

beforeEach(() => {
  // Without an authorizer nothing else would stop a request.
  cluster = SecuredCluster.formatted({
    properties: { "authorizer.class.name": "" },
    bootstrap: [scram("bob", "secret")],
  });
});

test("every API other than ApiVersions and SaslHandshake closes the connection without a response", () => {
  const names = (Object.keys(APIS) as ApiName[]).filter(
    (api) => api !== "apiVersions" && api !== "saslHandshake",
  );
  for (const key of [...names.map((api) => APIS[api].key), -1, -2, CONTROLLER_CALL.apiKey]) {
    const stream = cluster.openSasl();
    stream.send(withLengthPrefix(Uint8Array.of(key >> 8, key, 0, 0, 0, 0, 0, 0, 0, 0)));
    expect([key, stream.frames, stream.closeReason]).toEqual([key, [], TOO_EARLY]);
  }
  expect(cluster.lines("authentication-failed")).toHaveLength(1);
});

test("ApiVersions is served twice", () => {
  const stream = cluster.openSasl();
  for (let i = 0; i < 3; i++) stream.post("apiVersions", SOFTWARE);
  expect([stream.frames.length, stream.closeReason]).toEqual([2, TOO_EARLY]);
});

test.each([
  [
    "GSSAPI",
    1,
    ErrorCode.UNSUPPORTED_SASL_MECHANISM,
    "the mechanism GSSAPI is not enabled, only PLAIN, SCRAM-SHA-256, SCRAM-SHA-512",
  ],
  ["PLAIN", 0, ErrorCode.UNSUPPORTED_VERSION, "SaslHandshake version 0 is not supported"],
])("a handshake for %s in version %i is refused", (mechanism, version, errorCode, reason) => {
  const stream = cluster.openSasl();
  expect(stream.call("saslHandshake", { mechanism }, version)).toEqual({
    errorCode,
    mechanisms: ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"],
  });
  expect(stream.closeReason).toBe("authentication failed");
  expect(cluster.lines("authentication-failed")).toMatchObject([{ reason }]);
});

test("a failure is reported after the delay, and no request or second attempt is served meanwhile", () => {
  const [waiting, retrying, requesting] = [1, 2, 3].map(() => {
    const stream = cluster.openSasl();
    stream.call("saslHandshake", { mechanism: "PLAIN" });
    stream.post("saslAuthenticate", { authBytes: Buffer.from("\0alice\0guess") });
    return stream;
  });
  retrying!.post("saslAuthenticate", { authBytes: Buffer.from("\0alice\0alice-secret") });
  requesting!.post("describeQuorum", {});
  cluster.run(99);
  expect(waiting!.frames).toEqual([]);
  cluster.run(1);
  expect(
    [waiting!, retrying!, requesting!].map(({ frames, closeReason }) => [
      frames.length,
      closeReason,
    ]),
  ).toEqual([
    [1, "authentication failed"],
    [0, TOO_EARLY],
    [0, TOO_EARLY],
  ]);
});

test("a client has 10 s and 8 KiB, also at a controller that is not formatted", () => {
  for (const target of [cluster, new SecuredCluster()]) {
    const [slow, large] = [target.openSasl(), target.openSasl()];
    large.send(Uint8Array.of(0, 1, 0, 0, ...new Uint8Array(8188)));
    expect(large.closeReason).toBeNull();
    large.send(new Uint8Array(1));
    expect(large.closeReason).toBe(TOO_MUCH);
    target.run(9999);
    expect(slow.call("apiVersions", SOFTWARE).errorCode).toBe(0);
    target.run(1);
    expect(slow.closeReason).toBe("the client did not authenticate in 10000 ms");
  }
});

test.each([
  ["PLAIN", ["admin\0alice\0alice-secret"]],
  ["PLAIN", ["\0eve\0"]],
  ["PLAIN", ["\0alice\0alice-secret\0"]],
  ["SCRAM-SHA-256", ["n,a=admin,n=bob,r=x"]],
  ["SCRAM-SHA-256", ["p=tls-unique,,n=bob,r=x"]],
  ["SCRAM-SHA-256", [`n,,n=${"é/".repeat(85)},r=x`, "c=biws,r=NONCE,p=AAAA"]],
  ["SCRAM-SHA-256", [`n,,n=${"é/".repeat(85)},r=x,tokenauth=true`, "c=biws,r=NONCE,p=AAAA"]],
  ["SCRAM-SHA-256", ["n,,n=bob,r=x", "c=biws,r=NONCE,p="]],
  ["SCRAM-SHA-256", ["n,,n=bob,r=x", "c=biws,r=NONCE,p=A==="]],
  ["SCRAM-SHA-256", ["n,,n=bob,r=x", `c=biws,r=NONCE,p=${"A".repeat(43)}=`]],
  ["SCRAM-SHA-256", ["n,,n=bob,r=x", "n,,n=bob,r=x"]],
])("the forged exchange %# of %s fails", (mechanism, messages) => {
  const stream = cluster.openSasl();
  stream.call("saslHandshake", { mechanism });
  let nonce = "";
  const codes = messages.map((message) => {
    const response = cluster.authenticate(stream, message.replace("NONCE", nonce));
    nonce = /^r=([^,]*)/.exec(Buffer.from(response?.authBytes ?? []).toString())?.[1] ?? "";
    return response?.errorCode;
  });
  expect([codes.at(-1), stream.rank]).toEqual([ErrorCode.SASL_AUTHENTICATION_FAILED, null]);
});

test("a SCRAM user name of more than 255 bytes is refused before it is looked up", () => {
  expect(cluster.verdict(scram("é".repeat(128), "x"))).toBe(
    "Authentication failed: the user name has more than 255 bytes",
  );
});

test("damaged requests neither stop the controller nor authenticate, and fill no log", () => {
  const prng = Prng.fromNumber(1);
  const texts = { PLAIN: "\0alice\0guess", "SCRAM-SHA-256": "n,a=bob,n=bob,r=x,tokenauth=true" };
  const streams = Array.from({ length: 400 }, (_, i) => {
    const [mechanism, text] = Object.entries(texts)[i % 2]!;
    const stream = cluster.openSasl();
    const events = [
      stream.event("apiVersions", SOFTWARE),
      stream.event("saslHandshake", { mechanism }),
      stream.event("saslAuthenticate", { authBytes: Buffer.from(text) }),
      stream.event("saslAuthenticate", { authBytes: Buffer.from("c=biws,r=x,p=AAAA") }),
    ];
    const damaged = events[prng.below(events.length)];
    if (damaged?.kind === "bytes")
      damaged.bytes[prng.below(damaged.bytes.length)] = prng.below(256);
    cluster.deliver(1, ...events);
    return stream;
  });
  expect(cluster.lines("authentication-failed").length).toBeLessThanOrEqual(20);
  cluster.run(10_100);
  expect(streams.filter(({ closeReason, rank }) => closeReason === null || rank !== null)).toEqual(
    [],
  );
});

test.each([
  [{}, 600_000],
  [{ "connections.max.idle.ms": "5000" }, 5000],
])(
  "with %j, a connection is closed after %i ms without a complete request",
  (properties, idleMs) => {
    const target = SecuredCluster.formatted({ properties });
    const [slow, active] = [1, 2].map(() => target.open(1, { listener: "OPEN" }));
    const certified = target.open(1, { listener: "TLS", certificatePrincipal: "User:CN=a" });
    const openAfter = (ms: number): boolean[] => {
      target.run(ms);
      return [slow, active, certified].map((stream) => stream!.closeReason === null);
    };
    expect(openAfter(idleMs - 1)).toEqual([true, true, true]);
    slow!.send(Uint8Array.of(0, 0, 0, 20, 0));
    active!.post("apiVersions", SOFTWARE);
    expect(openAfter(1)).toEqual([false, true, false]);
    expect(openAfter(idleMs - 1)).toEqual([false, false, false]);
  },
);
