// The `ssl.*` properties of one listener. A property with the listener's prefix overrides the one
// without.

import type { Definitions } from "../../../src/controller/config/properties/definitions/definition.ts";
import { TLS_PROPERTIES } from "../../../src/controller/config/properties/definitions/listener-properties.ts";
import { trimJava } from "../../../src/state/java/java-text.ts";

/** HTTPS stands for the listener of `quorate.http.listener`. */
export type TlsProtocol = "SSL" | "SASL_SSL" | "HTTPS";

/** A property with its name as it is written in the file, for messages. */
export interface Property {
  readonly name: string;
  /** Empty if the property is not set and has no default. */
  readonly value: string;
}

export type ClientAuth = "required" | "requested" | "none";

/** The prefix of the `ssl.*` properties of the HTTPS listener. */
const HTTPS_PREFIX = "quorate.http.";
const CLIENT_AUTH = "ssl.client.auth";

export class TlsProperties {
  readonly #properties: Readonly<Record<string, string>>;
  readonly #protocol: TlsProtocol;
  readonly prefix: string;

  constructor(
    properties: Readonly<Record<string, string>>,
    listener: string,
    protocol: TlsProtocol,
  ) {
    this.#properties = properties;
    this.#protocol = protocol;
    this.prefix = protocol === "HTTPS" ? HTTPS_PREFIX : `listener.name.${listener.toLowerCase()}.`;
  }

  /**
   * Returns the prefixed property, else the plain property, else the default. Empty counts as set.
   */
  get(key: string): Property {
    const byDefault = String((TLS_PROPERTIES as Definitions)[key]?.byDefault ?? "");
    const name = this.#properties[this.prefix + key] === undefined ? key : this.prefix + key;
    return { name, value: trimJava(this.#properties[name] ?? byDefault) };
  }

  /** Whether the property is set, also to an empty value. */
  has(key: string): boolean {
    return this.#properties[this.get(key).name] !== undefined;
  }

  /**
   * Returns `ssl.client.auth`. SASL_SSL and HTTPS listeners have another way to authenticate, so
   * they honour only the prefixed property, as in Kafka (KIP-684).
   */
  clientAuth(): ClientAuth {
    const property = this.get(CLIENT_AUTH);
    const value = property.value.toLowerCase();
    if (value !== "required" && value !== "requested" && value !== "none")
      throw propertyError(
        property,
        `expected required, requested or none, not ${property.value || "an empty value"}`,
      );
    return this.#protocol === "SSL" || property.name !== CLIENT_AUTH ? value : "none";
  }

  /**
   * Says why `ssl.client.auth` has no effect on a SASL_SSL listener; null if it has, or is not set.
   */
  clientAuthWarning(): string | null {
    const { name, value } = this.get(CLIENT_AUTH);
    const isIgnored = name === CLIENT_AUTH && value.toLowerCase() !== "none";
    if (this.#protocol !== "SASL_SSL" || !isIgnored) return null;
    return `${name} has no effect on a SASL_SSL listener. Set ${this.prefix}${name}.`;
  }
}

/** An error whose message begins with the name of the property. */
export function propertyError(
  { name }: Pick<Property, "name">,
  reason: string,
  options?: ErrorOptions,
): Error {
  return new Error(`${name}: ${reason}.`, options);
}
