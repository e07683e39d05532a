/**
 * The properties that only `quorate format` and `quorate controller` use: the node, its listeners,
 * TLS and SASL.
 */

import { CONNECTIONS } from "../../../../limits/limits.ts";
import type { Definitions } from "./definition.ts";

export const NODE_PROPERTIES = {
  "process.roles": {
    byDefault: null,
    doc: "Required, and always `controller`. Brokers run in processes of their own.",
  },
  "node.id": {
    byDefault: null,
    doc: "Required: the id of this controller, 0 or more.",
  },
  "broker.id": {
    byDefault: null,
    doc: "A synonym of `node.id`. If both are set, they must be equal.",
  },
  "controller.listener.names": {
    byDefault: null,
    doc: "Required: the names of all `listeners`. A controller accepts requests on all of them, and uses the first one to connect to other controllers.",
  },
  listeners: {
    byDefault: null,
    doc: "Required: `<name>://<host>:<port>`, separated by commas. An empty host and `0.0.0.0` mean all interfaces, with IPv4 and IPv6. Port 0 means a free port.",
  },
  "advertised.listeners": {
    byDefault: null,
    doc: "The addresses at which brokers and other controllers reach this controller, if they differ from `listeners`. An empty host means the fully qualified name of the machine, and port 0 the port of the listener. If the first listener is on all interfaces, its default is the address in `controller.quorum.voters`. A voter of a dynamic quorum [moves](../operating/voters.md#change-an-address) to its advertised address; a static one announces it while it leads.",
  },
  "listener.security.protocol.map": {
    byDefault: null,
    doc: "`<name>:<protocol>`, separated by commas. Without it a listener has `PLAINTEXT`, unless it is named after another protocol.",
  },
  "log.dirs": {
    byDefault: null,
    doc: "Data folders, separated by commas.",
  },
  "log.dir": {
    byDefault: "/tmp/kafka-logs",
    doc: "The data folder, if `log.dirs` is not set.",
  },
  "metadata.log.dir": {
    byDefault: null,
    doc: "The folder with the data of this controller, if it is not the first of `log.dirs`.",
  },
  "controller.quorum.bootstrap.servers": {
    byDefault: null,
    doc: "The addresses at which this controller finds a dynamic quorum, as `<host>:<port>`, separated by commas. [One name can stand for all controllers](../operating/voters.md#one-name-for-all-controllers).",
  },
  "controller.quorum.voters": {
    byDefault: null,
    doc: "All voters of a static quorum, as `<id>@<host>:<port>`, separated by commas. This property or `controller.quorum.bootstrap.servers` is required.",
  },
  "controller.quorum.auto.join.enable": {
    byDefault: false,
    doc: "Whether a controller [makes itself a voter](../operating/voters.md#join-automatically).",
  },
  "quorate.voter.principals": {
    byDefault: null,
    doc: "`<voter id>=<principal>`, separated by semicolons: [the principals that may act as voters](../operating/tls.md#voters).",
  },
  "quorate.http.listener": {
    byDefault: "http://127.0.0.1:8080",
    doc: "The address of the HTTP API, the console and the metrics. Unless its host is `127.0.0.1`, `[::1]` or `localhost`, clients [need access tokens](commands.md#formatting-a-controller).",
  },
  "max.connection.creation.rate": {
    byDefault: 2_147_483_647,
    min: 1,
    doc: "Maximum number of new connections per second on each controller listener. Further connections wait.",
  },
  "connections.max.idle.ms": {
    byDefault: CONNECTIONS.idleTimeoutMs,
    min: Number.NEGATIVE_INFINITY,
    doc: "Time without a request after which a controller listener closes a connection, unless it belongs to a voter. 0 or less disables it.",
  },
} as const satisfies Definitions;

export const TLS_PROPERTIES = {
  "ssl.keystore.type": {
    byDefault: "JKS",
    doc: "`JKS`, `PKCS12` or `PEM`: see [Stores](../operating/tls.md#stores).",
  },
  "ssl.keystore.location": {
    byDefault: null,
    doc: "The file with the private key and the certificate chain of this controller.",
  },
  "ssl.keystore.password": {
    byDefault: null,
    doc: "The password of a JKS or PKCS12 key store.",
  },
  "ssl.key.password": {
    byDefault: null,
    doc: "The password of an encrypted PEM key, or of a key in a JKS file that has its own.",
  },
  "ssl.keystore.key": {
    byDefault: null,
    doc: "The key as PEM text, in place of a file.",
  },
  "ssl.keystore.certificate.chain": {
    byDefault: null,
    doc: "The chain of `ssl.keystore.key` as PEM text.",
  },
  "ssl.truststore.type": {
    byDefault: "JKS",
    doc: "`JKS`, `PKCS12` or `PEM`.",
  },
  "ssl.truststore.location": {
    byDefault: null,
    doc: "The file with the trusted certificates. It is required with `ssl.client.auth`. Without it, the certificates of other voters are checked against the public authorities that Node includes.",
  },
  "ssl.truststore.password": {
    byDefault: null,
    doc: "The password of the trust store, which a JKS file does not need.",
  },
  "ssl.truststore.certificates": {
    byDefault: null,
    doc: "The trusted certificates as PEM text, in place of a file.",
  },
  "ssl.client.auth": {
    byDefault: "none",
    doc: "`required` refuses clients without a trusted certificate. `requested` accepts a client without a certificate as `User:ANONYMOUS`, but refuses an invalid one. As in Kafka, a `SASL_SSL` listener needs the property with its prefix, and its principals come from SASL.",
  },
  "ssl.principal.mapping.rules": {
    byDefault: "DEFAULT",
    doc: "Rules that turn the subject of a certificate into [a principal](../operating/tls.md#principals).",
  },
  "ssl.endpoint.identification.algorithm": {
    byDefault: "https",
    doc: "The certificate of another voter must contain the host of its endpoint. An empty value turns this check off.",
  },
  "ssl.enabled.protocols": {
    byDefault: "TLSv1.2,TLSv1.3",
    doc: "The TLS versions to accept. Versions before 1.2 may be listed, but stay disabled, as in current JVMs.",
  },
  "ssl.cipher.suites": {
    byDefault: null,
    doc: "The cipher suites to accept, by their Java names. Suites with AES (GCM or CBC) or ChaCha20 are supported, and others are ignored with a warning. A TLS version is disabled if the list has no suite for it. By default, Node's suites apply.",
  },
} as const satisfies Definitions;

export const SASL_LISTENER_PROPERTIES = {
  "sasl.enabled.mechanisms": {
    byDefault: null,
    doc: "Required: the mechanisms that a listener accepts. It can have the prefix of a listener.",
  },
  "connections.max.reauth.ms": {
    byDefault: 0,
    doc: "The time after which a client must authenticate again (KIP-368), or loses its connection with its next request; `0` or less for never. It can have the prefixes of a listener and a mechanism.",
  },
  "connection.failed.authentication.delay.ms": {
    byDefault: 100,
    doc: "Delay of the response to a failed login, which slows down guessing. At most 10 s.",
  },
} as const satisfies Definitions;

/** These are listed separately because the usual listener prefix rules do not apply to them. */
export const SASL_LOGIN_PROPERTIES = {
  "sasl.mechanism.controller.protocol": {
    byDefault: null,
    doc: "Required: the mechanism with which this controller connects to the others.",
  },
  "sasl.jaas.config": {
    byDefault: null,
    doc: '`username` and `password` of this controller; for PLAIN also `user_<name>="<password>"` for each user. It needs the prefix `listener.name.<listener>.<mechanism>.`, in lower case. Without it, [the JAAS file](../operating/tls.md#jaas-files) applies.',
  },
} as const satisfies Definitions;
