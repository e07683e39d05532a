/** The properties that say what clients may do, and how much of it. */

import { CONNECTIONS, MEMORY, RATE } from "../../../../limits/limits.ts";
import type { Definitions } from "./definition.ts";

export const ACCESS_PROPERTIES = {
  "authorizer.class.name": {
    byDefault: null,
    doc: "`org.apache.kafka.metadata.authorizer.StandardAuthorizer` applies ACLs to Kafka clients. Without it, they may do everything, and their ACL requests return `SECURITY_DISABLED`. ACLs restrict access tokens with or without this property, except over HTTP where no token is required.",
  },
  "super.users": {
    byDefault: null,
    doc: "Principals with all permissions, separated by `;`.",
  },
  "allow.everyone.if.no.acl.found": {
    byDefault: false,
    doc: "Whether a resource without any ACL is accessible to all principals. It never applies to access tokens. As in Kafka, every value other than `true` means `false`.",
  },
  "quorate.http.authentication.required": {
    byDefault: true,
    note: "`quorate start`, and `quorate controller` on loopback: `false`",
    doc: "Whether the HTTP API requires an access token. With `false`, every client has all permissions over HTTP. Unless it is set, `quorate controller` with TLS, SASL or an authorizer requires [the local token](../operating/tls.md#the-local-token) on loopback. So does `quorate start` with an authorizer.",
  },
  "quorate.http.client.address.header": {
    byDefault: "CF-Connecting-IP",
    note: "`quorate start`: none. `quorate controller`: one that it sets itself",
    doc: "The HTTP header from which the gateway takes the address of a client, for ACLs, the log and the limit on failed authentications. Name only a header that your proxy always overwrites, such as `X-Real-IP`, or clients can forge their address. Without a header, every client has the address `127.0.0.1`, or `unknown` if it reaches Cloudflare from the internet, and the limit on failed authentications is off. `wrangler dev` is for local use only: it trusts what its clients send in this header.",
  },
  "quorate.kept.properties": {
    byDefault: null,
    doc: "Quorate sets this itself, for `quorate doctor`. It lists the properties whose values [the cluster keeps](configuration.md#kept-properties) because nobody names them now.",
  },
  "delegation.token.secret.key": {
    byDefault: null,
    doc: "The secret from which delegation tokens are derived; without it they are disabled. On Cloudflare it is the secret `DELEGATION_TOKEN_SECRET_KEY`. `quorate start` reads the variable of that name, or the file that `DELEGATION_TOKEN_SECRET_KEY_FILE` names.",
  },
  "delegation.token.max.lifetime.ms": {
    byDefault: 604_800_000,
    min: 1,
    doc: "Maximum lifetime of a delegation token, including all renewals.",
  },
  "delegation.token.expiry.time.ms": {
    byDefault: 86_400_000,
    min: 1,
    doc: "Lifetime of a delegation token that is not renewed.",
  },
  "delegation.token.expiry.check.interval.ms": {
    byDefault: 3_600_000,
    min: 1,
    doc: "Interval at which expired tokens are removed.",
  },
} as const satisfies Definitions;

export const LIMIT_PROPERTIES = {
  "quorate.max.partitions": {
    byDefault: 10_000_000,
    min: 1,
    doc: "Maximum number of partitions in the cluster. Beyond it, new topics and partitions get `POLICY_VIOLATION`. After a failover in a large cluster, the limit applies only once the new active controller has counted the partitions.",
  },
  "controller.quota.window.num": {
    byDefault: 11,
    min: 1,
    doc: "Number of the samples with which `controller_mutation_rate` is measured.",
  },
  "controller.quota.window.size.seconds": {
    byDefault: 1,
    min: 1,
    doc: "Length of each sample with which `controller_mutation_rate` is measured.",
  },
  "quorate.http.requests.per.second": {
    byDefault: 0,
    min: 0,
    doc: "Maximum rate of HTTP requests of one principal to one controller, across all its tokens. A burst can have twice as many. A long list counts once for each part in which the gateway reads it. 0 disables the limit.",
  },
  "quorate.change.bytes.per.second": {
    byDefault: RATE.changeBytesPerSecond,
    min: 0,
    doc: "Maximum rate at which one principal can write metadata, over HTTP and Kafka together. Beyond it and an initial [burst](limits.md), the changes of that principal wait. Principals with `ALTER` on the cluster are exempt. The requests of brokers and revocations of access tokens do not count. 0 disables it. Without an authorizer, it applies only to access tokens, and only where they are required.",
  },
  "quorate.client.buffer.max.bytes": {
    byDefault: MEMORY.requestBufferBytes,
    min: 1024 * 1024,
    note: "`quorate start` and `quorate controller`: 100 MiB",
    doc: "Memory of a controller for Kafka requests that are incomplete or unanswered. It is also the size of the largest request. A value above the default raises the [other memory limits](limits.md) for requests, responses and Raft in proportion. Do not raise it on Cloudflare, where a controller has too little memory for that.",
  },
  "max.connections": {
    byDefault: CONNECTIONS.total,
    min: 1,
    note: "Kafka: no limit",
    doc: "Maximum number of Kafka connections of clients and brokers to one controller. Connections of other voters do not count.",
  },
  "max.connections.per.ip": {
    byDefault: 2_147_483_647,
    min: 0,
    doc: "Maximum number of Kafka connections from one IP address to one controller, over TCP and WebSocket together. With 0, only the addresses in `max.connections.per.ip.overrides` can connect.",
  },
  "max.connections.per.ip.overrides": {
    byDefault: null,
    doc: "Exceptions to `max.connections.per.ip`, as `<IP address>:<connections>`, separated by commas. An entry with a host name other than `localhost` is refused if it raises the limit, and ignored otherwise.",
  },
  "quorate.delegation.max.tokens": {
    byDefault: 10_000,
    min: 1,
    doc: "Maximum number of delegation tokens, including expired ones that are not removed yet. One owner can have a quarter of them. Beyond the limit, creating a token fails with `POLICY_VIOLATION`.",
  },
  "quorate.delegation.max.renewers.bytes": {
    byDefault: 2048,
    min: 0,
    doc: "Maximum size of the names of all renewers of one delegation token. Beyond it, creating the token fails with `POLICY_VIOLATION`.",
  },
  "quorate.idempotency.max.answers": {
    byDefault: 200_000,
    min: 1,
    doc: "Maximum number of responses stored for idempotency keys. One principal can use a quarter of them. Beyond the limit, a change with a client's key is refused (429, 42901) until stored responses expire.",
  },
  "quorate.idempotency.max.bytes": {
    byDefault: 268_435_456,
    min: 1,
    doc: "Maximum total size of the responses stored for idempotency keys, with the rules of `quorate.idempotency.max.answers`.",
  },
} as const satisfies Definitions;
