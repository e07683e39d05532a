// Holds one listener's TLS keys, certificates and settings, from Kafka's `ssl.*` properties. They
// are used both to accept connections and to connect to other voters. The files are checked every
// second, so certificates can be renewed without a restart.

import { constants } from "node:crypto";
import type { Socket } from "node:net";
import {
  createSecureContext,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
  type TlsOptions,
} from "node:tls";
import {
  voterPrincipalProblem,
  voterPrincipals,
} from "../../../src/controller/config/properties/voter-principals.ts";
import type { CertificateExpiry } from "../../../workers/gateway/http/front-headers.ts";
import { type WriteLine, writeEvent } from "../../output/write-event.ts";
import { cipherOptions } from "./cipher-options.ts";
import { type ClientSettings, clientHandshake, clientPrincipal } from "./handshakes.ts";
import { type PrincipalMapping, principalMapping } from "./principal-mapping.ts";
import { ReloadingStore } from "./reloading-store.ts";
import { expiryMs, type StoreContent } from "./store-content.ts";
import { type StoreKind, StoreSource } from "./store-source.ts";
import {
  type ClientAuth,
  propertyError,
  TlsProperties,
  type TlsProtocol,
} from "./tls-properties.ts";

export interface ListenerTlsOptions {
  /** The name of the listener. For HTTPS it only appears in the log and in metrics. */
  readonly listener: string;
  readonly protocol: TlsProtocol;
  /** True if we only open connections, in which case a key store is optional. */
  readonly isClient?: boolean;
  /** All properties of the controller, with their secrets. */
  readonly properties: Readonly<Record<string, string>>;
  readonly writeLine: WriteLine;
}

const CHECK_INTERVAL_MS = 1000;
/**
 * A resumed session would skip the check of the certificate, and a renegotiation could replace the
 * certificate.
 */
const SECURE_OPTIONS = constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION;

export class ListenerTls {
  readonly #listener: string;
  readonly #writeLine: WriteLine;
  readonly #stores: ReloadingStore[] = [];
  readonly #ciphers: SecureContextOptions;
  readonly clientAuth: ClientAuth;
  readonly #mapping: PrincipalMapping | null;
  readonly #verifiesHostName: boolean;
  readonly #voterPrincipals: ReadonlyMap<number, string>;
  readonly #reloadListeners: (() => void)[] = [];
  #clientContext: SecureContext | undefined;
  #timer: NodeJS.Timeout | undefined;

  private constructor(
    { listener, protocol, properties: all, writeLine }: ListenerTlsOptions,
    properties: TlsProperties,
  ) {
    this.#listener = listener;
    this.#writeLine = writeLine;
    this.#ciphers = cipherOptions(properties, (reason) => this.#warn(reason));
    const rules = properties.get("ssl.principal.mapping.rules");
    this.#mapping = protocol === "SSL" ? principalMapping(rules) : null;
    this.clientAuth = properties.clientAuth();
    const algorithm = properties.get("ssl.endpoint.identification.algorithm");
    if (!["", "https", "ldaps"].includes(algorithm.value.toLowerCase()))
      this.#warn(
        `${algorithm.name}: ${algorithm.value} counts as https. Only an empty value turns the check of host names off.`,
      );
    this.#verifiesHostName = algorithm.value !== "";
    this.#voterPrincipals = voterPrincipals(new Map(Object.entries(all)));
    const warning = properties.clientAuthWarning();
    if (warning !== null) this.#warn(warning);
  }

  /**
   * Reads the stores and begins to monitor their files. Rejects with one line that names the
   * property and the cause.
   */
  static async open(options: ListenerTlsOptions): Promise<ListenerTls> {
    const properties = new TlsProperties(options.properties, options.listener, options.protocol);
    const keys = new StoreSource(properties, "keystore");
    const trust = new StoreSource(properties, "truststore");
    if (!keys.isSet && options.isClient !== true) {
      const location = properties.get("ssl.keystore.location");
      throw propertyError(location, `the listener ${options.listener} needs a key store`);
    }
    // Validate the properties first, so that `quorate migrate check` finds mistakes without the
    // files.
    const tls = new ListenerTls(options, properties);
    if (tls.clientAuth !== "none" && !trust.isSet && options.isClient !== true) {
      throw propertyError(
        properties.get("ssl.truststore.location"),
        `the listener ${options.listener} checks client certificates, so it needs a trust store. Without one, it would accept the certificates of all public authorities`,
      );
    }
    for (const source of [keys, trust].filter(({ isSet }) => isSet)) {
      const store = await ReloadingStore.open(source);
      tls.#stores.push(store);
      tls.#warnOfContent(store.content);
    }
    await tls.check();
    tls.#timer = setTimeout(async () => {
      await tls.check();
      tls.#timer?.refresh();
    }, CHECK_INTERVAL_MS).unref();
    return tls;
  }

  /**
   * The options for a `tls.Server` with the current stores. The server must pass each client to
   * `principalOf`.
   */
  serverOptions(): TlsOptions {
    return {
      ...this.#contextOptions(),
      requestCert: this.clientAuth !== "none",
      rejectUnauthorized: this.clientAuth === "required",
    };
  }

  /** See `clientPrincipal`. */
  principalOf(client: TLSSocket): string | null {
    return clientPrincipal(client, this.clientAuth, this.#mapping, this.content("truststore"));
  }

  /** What new connections use; undefined if the store is not set. */
  content(kind: StoreKind): StoreContent | undefined {
    return this.#stores.find(({ source }) => source.kind === kind)?.content;
  }

  /** Calls `listener` whenever a store has new content. */
  onReloaded(listener: () => void): void {
    this.#reloadListeners.push(listener);
  }

  /**
   * Begins the handshake with a voter that is advertised as `host`. `nodeId` is null for a
   * bootstrap server. See `clientHandshake`.
   */
  connect(tcp: Socket, host: string, nodeId: number | null): TLSSocket {
    return clientHandshake(tcp, this.clientSettings(host, nodeId));
  }

  /** The settings of `connect`, with the current stores. */
  clientSettings(host: string, nodeId: number | null): ClientSettings {
    this.#clientContext ??= createSecureContext(this.#contextOptions());
    const mapping = this.#voterPrincipals.size === 0 ? null : this.#mapping;
    const problemOf = (principal: string) =>
      voterPrincipalProblem(this.#voterPrincipals, principal, nodeId);
    return {
      secureContext: this.#clientContext,
      host,
      verifiesHostName: this.#verifiesHostName,
      binding: mapping && { mapping, problemOf },
    };
  }

  expiries(): CertificateExpiry[] {
    return this.#stores.map(({ source, content }) => ({
      listener: this.#listener,
      store: source.kind,
      expiryMs: expiryMs(content.expiring),
    }));
  }

  /**
   * Looks at the files once, as the timer does every second. Open connections keep their
   * certificates.
   */
  async check(): Promise<void> {
    for (const store of this.#stores) {
      const change = await store.check();
      if (change?.kind === "failed") this.#warn(change.reason);
      if (change?.kind !== "reloaded") continue;
      this.#clientContext = undefined;
      this.#warnOfContent(store.content);
      for (const listener of this.#reloadListeners) listener();
      writeEvent(this.#writeLine, "certificates-reloaded", {
        listener: this.#listener,
        store: store.source.kind,
        expiry: new Date(expiryMs(store.content.expiring)).toISOString(),
      });
    }
  }

  /** Ends the checks of the files. */
  close(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #contextOptions(): SecureContextOptions {
    const stores = Object.assign({}, ...this.#stores.map(({ content }) => content.options));
    return { ...stores, ...this.#ciphers, secureOptions: SECURE_OPTIONS };
  }

  #warnOfContent({ warnings, pinnedSubjects = [] }: StoreContent): void {
    for (const warning of warnings) this.#warn(warning);
    if (this.clientAuth === "none") return;
    for (const subject of pinnedSubjects) {
      this.#warn(
        `The trust store has the certificate ${subject}, but not its authority. Add the authority if a client uses this certificate.`,
      );
    }
  }

  #warn(reason: string): void {
    writeEvent(this.#writeLine, "tls-warning", { listener: this.#listener, reason });
  }
}
