/**
 * A cluster whose controllers have a listener for each kind of authentication, and the SASL clients
 * of its tests.
 */

import { pbkdf2Sync } from "node:crypto";
import { bytesToHex } from "@noble/hashes/utils.js";
import type { BootstrapCredential } from "../../../../src/controller/call-data/format-document.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import type { RequestInit, ResponseOf } from "../../../../src/protocol/apis.ts";
import { decodeResponse } from "../../../../src/protocol/request-frame.ts";
import { SCRAM_ALGORITHMS, type ScramMechanism } from "../../../../src/protocol/sasl/mechanisms.ts";
import { type SaslLogin, saslClient } from "../../../../src/protocol/sasl/sasl-client.ts";
import { keysOf } from "../../../../src/protocol/sasl/scram-proofs.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { ADMIN, hashOf } from "../gateway-calls/http-client.ts";

export const HOST = "10.0.0.1";
export const SOFTWARE = { clientSoftwareName: "test", clientSoftwareVersion: "1" };
const SECURITY = "org.apache.kafka.common.security";
const USERS = ["admin", "alice", "broker", "voter"].map((name) => `user_${name}="${name}-secret"`);

const PROPERTIES = {
  "controller.listener.names": "SASL,TLS,OPEN",
  listeners: "SASL://:1,TLS://:2,OPEN://:3",
  "listener.security.protocol.map": "SASL:SASL_SSL,TLS:SSL,OPEN:PLAINTEXT",
  "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
  "listener.name.sasl.plain.sasl.jaas.config": `${SECURITY}.plain.PlainLoginModule required ${USERS.join(" ")};`,
  "listener.name.sasl.scram-sha-256.sasl.jaas.config": `${SECURITY}.scram.ScramLoginModule required username=voter password=configured;`,
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:admin;User:broker;User:voter",
  "delegation.token.secret.key": "key",
};

export function plain(username: string, password = `${username}-secret`): SaslLogin {
  return { mechanism: "PLAIN", username, password };
}

export function scram(
  username: string,
  password: string,
  mechanism: ScramMechanism = "SCRAM-SHA-256",
) {
  return { mechanism, username, password };
}

type ScramLogin = ReturnType<typeof scram>;

export function upsertion({ mechanism, username: name, password }: ScramLogin) {
  const { number, hash, digest } = SCRAM_ALGORITHMS[mechanism];
  const salt = Buffer.from(`salt of ${password}`);
  const saltedPassword = pbkdf2Sync(password, salt, 4096, hash.outputLen, digest);
  return { name, mechanism: number, iterations: 4096, salt, saltedPassword };
}

export function upserting(login: ScramLogin): RequestInit<"alterUserScramCredentials"> {
  return { upsertions: [upsertion(login)] };
}

function bootstrapCredential(login: ScramLogin): BootstrapCredential {
  const { saltedPassword, salt, ...rest } = upsertion(login);
  const { storedKey, serverKey } = keysOf(SCRAM_ALGORITHMS[login.mechanism].hash, saltedPassword);
  const keys = { storedKey: bytesToHex(storedKey), serverKey: bytesToHex(serverKey) };
  return { ...rest, ...keys, salt: bytesToHex(salt) };
}

interface Options {
  readonly controllers?: number;
  readonly properties?: Readonly<Record<string, string>>;
  /** As with `--add-scram`. */
  readonly bootstrap?: readonly ScramLogin[];
}

/** Not formatted yet. */
export class SecuredCluster extends Cluster {
  constructor({ controllers = 1, properties, bootstrap = [] }: Options = {}) {
    const secretHash = bytesToHex(hashOf(ADMIN.secret));
    super({
      seed: 7,
      controllers,
      metadataVersion: 33,
      properties: { ...PROPERTIES, ...properties },
      accessToken: { tokenId: ADMIN.tokenId, principal: "User:admin", secretHash },
    });
    Object.assign(this.document, { scramCredentials: bootstrap.map(bootstrapCredential) });
  }

  static formatted(options?: Options): SecuredCluster {
    const cluster = new SecuredCluster(options);
    cluster.format();
    return cluster;
  }

  openSasl(id = 1, host = HOST): Stream {
    return this.open(id, { listener: "SASL", host });
  }

  /** The response to one SaslAuthenticate request; null if the connection is closed instead. */
  authenticate(stream: Stream, bytes: Uint8Array | string): ResponseOf<"saslAuthenticate"> | null {
    stream.post("saslAuthenticate", { authBytes: Buffer.from(bytes) });
    this.runUntil(() => stream.frames.length > 0 || stream.closeReason !== null, "SASL responds");
    const frame = stream.frames.shift();
    return frame === undefined ? null : decodeResponse("saslAuthenticate", 2, frame).body;
  }

  /** Runs an exchange on a connection, and returns its last response. */
  exchange(stream: Stream, login: SaslLogin): ResponseOf<"saslAuthenticate"> | null {
    stream.call("saslHandshake", { mechanism: login.mechanism });
    const client = saslClient(login, { nonce: "nonce", pbkdf2: pbkdf2Sync });
    let response: ResponseOf<"saslAuthenticate"> | null = null;
    for (let step = client.next(); step.done !== true; step = client.next(response.authBytes)) {
      response = this.authenticate(stream, step.value);
      if (response?.errorCode !== 0) break;
    }
    return response;
  }

  /** "authenticated", "disconnected" or the error message. */
  verdict(login: SaslLogin, id = 1, host = HOST): string {
    const response = this.exchange(this.openSasl(id, host), login);
    return response === null ? "disconnected" : (response.errorMessage ?? "authenticated");
  }

  /** An authenticated connection. */
  login(login: SaslLogin, id = 1): Stream {
    const stream = this.openSasl(id);
    const response = this.exchange(stream, login);
    if (response?.errorCode !== 0) throw new Error(`Cannot log in: ${response?.errorMessage}`);
    return stream;
  }

  lines(name: string) {
    return this.logged.filter(({ event }) => event === name).map(({ fields }) => fields);
  }

  /** The principal of a connection, as the audit log names it. */
  principalOf(stream: Stream): unknown {
    stream.call("deleteTopics", { topics: [{ name: "none" }], timeoutMs: 1000 });
    return this.lines("audit").at(-1)?.principal;
  }
}
