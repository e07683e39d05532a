// The TLS material of one listener, from Kafka's `ssl.*` properties. It serves the connections that the listener accepts and
// those that the controller opens to other voters, and follows changes of its files.

import { constants } from "node:crypto";
import { isIP, type Socket } from "node:net";
import {
  type ConnectionOptions,
  checkServerIdentity,
  createSecureContext,
  type SecureContext,
  type SecureContextOptions,
} from "node:tls";
import {
  voterPrincipalProblem,
  voterPrincipals,
} from "../../src/controller/properties/voter-principals.ts";
import { PeerFailure } from "../../workers/bindings/dial.ts";
import type { CertificateExpiry } from "../../workers/gateway/http/front-headers.ts";
import { cipherOptions } from "./cipher-options.ts";
import { principalMapping } from "./principal-mapping.ts";
import { type HandshakeOutcome, type ServerSettings, serverHandshake } from "./server-handshake.ts";
import { expiryMs } from "./store-content.ts";
import { StoreSource } from "./store-source.ts";
import { subjectName } from "./subject-name.ts";
import { propertyError, TlsProperties, type TlsProtocol } from "./tls-properties.ts";
import { WatchedStore } from "./watched-store.ts";
import { type WriteLine, writeEvent } from "./write-event.ts";

export interface ListenerTlsOptions {
  /** The name of the listener. For HTTPS it only appears in the log and in metrics. */
  readonly listener: string;
  readonly protocol: TlsProtocol;
  /** All properties of the controller, with their secrets. */
  readonly properties: Readonly<Record<string, string>>;
  readonly writeLine: WriteLine;
}

const CHECK_INTERVAL_MS = 1000;
/** A resumed session would skip the check of the certificate, and a renegotiation could replace the certificate. */
const SECURE_OPTIONS = constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION;

export class ListenerTls {
  readonly #listener: string;
  readonly #writeLine: WriteLine;
  readonly #stores: readonly WatchedStore[];
  readonly #ciphers: SecureContextOptions;
  readonly #server: Omit<ServerSettings, "secureContext">;
  readonly #verifiesHostName: boolean;
  readonly #voterPrincipals: ReadonlyMap<number, string>;
  #context: SecureContext;
  #timer: NodeJS.Timeout | undefined;

  private constructor(
    { listener, protocol, properties: all, writeLine }: ListenerTlsOptions,
    properties: TlsProperties,
    stores: readonly WatchedStore[],
  ) {
    this.#listener = listener;
    this.#writeLine = writeLine;
    this.#stores = stores;
    this.#ciphers = cipherOptions(properties, (reason) => this.#warn(reason));
    const rules = properties.get("ssl.principal.mapping.rules", "DEFAULT");
    const mapping = protocol === "SSL" ? principalMapping(rules) : null;
    this.#server = { clientAuth: properties.clientAuth(), mapping };
    const algorithm = properties.get("ssl.endpoint.identification.algorithm", "https");
    if (!["", "https", "ldaps"].includes(algorithm.value.toLowerCase()))
      throw propertyError(algorithm, `expected https or an empty value, not ${algorithm.value}`);
    this.#verifiesHostName = algorithm.value !== "";
    this.#voterPrincipals = voterPrincipals(new Map(Object.entries(all)));
    this.#context = this.#createContext();
    const warning = properties.clientAuthWarning();
    if (warning !== null) this.#warn(warning);
  }

  /** Reads the stores and begins to watch their files. Rejects with one line that names the property and the cause. */
  static async open(options: ListenerTlsOptions): Promise<ListenerTls> {
    const properties = new TlsProperties(options.properties, options.listener, options.protocol);
    const keys = new StoreSource(properties, "keystore");
    const trust = new StoreSource(properties, "truststore");
    if (!keys.isSet) {
      const location = properties.get("ssl.keystore.location");
      throw propertyError(location, `the listener ${options.listener} needs a key store`);
    }
    const stores = [await WatchedStore.open(keys)];
    if (trust.isSet) stores.push(await WatchedStore.open(trust));
    const tls = new ListenerTls(options, properties, stores);
    await tls.check();
    tls.#timer = setTimeout(async () => {
      await tls.check();
      tls.#timer?.refresh();
    }, CHECK_INTERVAL_MS).unref();
    return tls;
  }

  /** Does the server's side of the handshake on an accepted connection. */
  readonly secure = (tcp: Socket, done: (outcome: HandshakeOutcome) => void): void => {
    serverHandshake(tcp, { ...this.#server, secureContext: this.#context }, done);
  };

  /**
   * Options of `tls.connect` for a voter that is advertised as `host`, without the address to connect to. Call it for each
   * connection. `nodeId` is null for a bootstrap server.
   */
  clientOptions(host: string, nodeId: number | null = null): ConnectionOptions {
    return {
      secureContext: this.#context,
      rejectUnauthorized: true,
      ...(isIP(host) === 0 && { servername: host }),
      checkServerIdentity: (_, certificate) =>
        (this.#verifiesHostName ? checkServerIdentity(host, certificate) : undefined) ??
        this.#principalFailure(certificate.raw, nodeId),
    };
  }

  /** A server votes and leads with its responses, and the certificate of a broker can contain the host of a voter. */
  #principalFailure(certificate: Buffer, nodeId: number | null): PeerFailure | undefined {
    const { mapping } = this.#server;
    if (mapping === null || this.#voterPrincipals.size === 0) return undefined;
    let problem: string | null;
    try {
      const subject = subjectName(certificate);
      const name = mapping(subject);
      problem =
        name === null
          ? `no rule of ssl.principal.mapping.rules matches ${subject}`
          : voterPrincipalProblem(this.#voterPrincipals, `User:${name}`, nodeId);
    } catch (error) {
      problem = `its certificate cannot be read: ${(error as Error).message}`;
    }
    return problem === null ? undefined : new PeerFailure("untrusted-certificate", problem);
  }

  expiries(): CertificateExpiry[] {
    return this.#stores.map(({ source, content }) => ({
      listener: this.#listener,
      store: source.kind,
      expiryMs: expiryMs(content.expiring),
    }));
  }

  /** Looks at the files once, as the timer does every second. Open connections keep their certificates. */
  async check(): Promise<void> {
    for (const store of this.#stores) {
      const change = await store.check();
      if (change?.kind === "failed") this.#warn(change.reason);
      if (change?.kind !== "reloaded") continue;
      this.#context = this.#createContext();
      writeEvent(this.#writeLine, "certificates-reloaded", {
        listener: this.#listener,
        store: store.source.kind,
        expiry: new Date(expiryMs(store.content.expiring)).toISOString(),
      });
    }
  }

  /** Ends the watch of the files. */
  close(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #createContext(): SecureContext {
    const material = Object.assign({}, ...this.#stores.map(({ content }) => content.options));
    return createSecureContext({
      ...material,
      ...this.#ciphers,
      honorCipherOrder: true,
      secureOptions: SECURE_OPTIONS,
      // OpenSSL fails the handshake of a client that offers a session if the context has no name.
      sessionIdContext: "quorate",
    });
  }

  #warn(reason: string): void {
    writeEvent(this.#writeLine, "tls-warning", { listener: this.#listener, reason });
  }
}
