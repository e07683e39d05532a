/** Config providers, files that brokers share, the authorizer, and extreme values. */

import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import type { Properties, Row } from "./row.ts";

const PACKAGE = "org.apache.kafka.common.config.provider";
const PROVIDERS = {
  "config.providers": "env,file,dir,classless",
  "config.providers.env.class": `${PACKAGE}.EnvVarConfigProvider`,
  "config.providers.file.class": `${PACKAGE}.FileConfigProvider`,
  "config.providers.dir.class": `${PACKAGE}.DirectoryConfigProvider`,
};
const AUTHORIZER = { "authorizer.class.name": STANDARD_AUTHORIZER };
const ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

const variable = (...parts: string[]): string => `\${${parts.join(":")}}`;

function allWith(value: bigint, names: readonly string[]): Properties {
  return Object.fromEntries(names.map((name) => [name, String(value)]));
}

export const PROPERTY_ROWS: readonly Row[] = [
  {
    title: "config providers, and properties and a JAAS file that only brokers can resolve",
    configure: ({ folder, write }) => {
      write("node-id", "7\n");
      return {
        properties: {
          ...PROVIDERS,
          "node.id": variable("dir", folder, "node-id"),
          "process.roles": variable("file", write("values", "role = controller"), "role"),
          "broker.rack": variable("env", "NO_SUCH_VARIABLE"),
          "ssl.keystore.password": variable("dir", `${folder}/missing`, "password"),
          "ssl.key.password": variable("classless", "password"),
          "ssl.provider": "BCJSSE",
          "sasl.enabled.mechanisms": "GSSAPI,OAUTHBEARER",
          "super.users": "without an authorizer",
        },
        systemProperties: { "java.security.auth.login.config": `${folder}/missing.conf` },
      };
    },
  },
  {
    title: "a secret whose variable has no value",
    configure: () => ({
      properties: {
        ...PROVIDERS,
        "delegation.token.secret.key": variable("env", "NO_SUCH_VARIABLE"),
      },
    }),
    difference: { quorate: "refused", subject: "a variable of a config provider without a value" },
  },
  {
    title: "empty entries and names in super.users",
    configure: () => ({
      properties: {
        ...AUTHORIZER,
        "super.users": ";User:; User:ANONYMOUS ;",
        [ALLOW_EVERYONE]: "",
      },
    }),
  },
  {
    title:
      "a wildcard and a comma in super.users, and a flag of the authorizer that is not a boolean",
    apache: ["denied"],
    configure: () => ({
      properties: {
        ...AUTHORIZER,
        "super.users": "User:*;User:a,User:ANONYMOUS",
        [ALLOW_EVERYONE]: "yes",
      },
    }),
  },
  {
    title: "a list of allowed addresses that includes the client",
    configure: () => ({
      properties: {
        "max.connections.per.ip": "0",
        "max.connections.per.ip.overrides": "::1:5, localhost:20",
      },
    }),
  },
  {
    title: "a limit of no connections for the address of the client",
    apache: ["closed"],
    configure: () => ({ properties: { "max.connections.per.ip.overrides": "127.0.0.1:0" } }),
  },
  {
    title: "empty, zero and negative values",
    configure: ({ folder }) => ({
      properties: {
        "authorizer.class.name": "",
        "controller.quorum.voters": "",
        "delegation.token.secret.key": "",
        "max.connections.per.ip.overrides": "",
        "log.cleanup.policy": "",
        "log.dirs": `${folder}/data/a/ , ${folder}/data/b`,
        "metadata.log.dir": `${folder}/data/b `,
        "broker.session.timeout.ms": "500",
        ...allWith(-1n, [
          "default.replication.factor",
          "connections.max.idle.ms",
          "log.retention.hours",
        ]),
        ...allWith(0n, [
          "node.id",
          "metadata.max.idle.interval.ms",
          "metadata.max.retention.bytes",
          "metadata.max.retention.ms",
          "metadata.log.max.snapshot.interval.ms",
          "controller.quorum.retry.backoff.ms",
        ]),
      },
    }),
  },
  {
    title: "the longest durations",
    configure: () => ({
      properties: {
        "delegation.token.secret.key": "secret",
        ...allWith(2n ** 31n - 1n, [
          "broker.session.timeout.ms",
          "metadata.max.idle.interval.ms",
          "controller.quorum.fetch.timeout.ms",
          "controller.quorum.request.timeout.ms",
          "leader.imbalance.check.interval.seconds",
        ]),
        ...allWith(2n ** 63n - 1n, [
          "metadata.max.retention.ms",
          "metadata.log.max.snapshot.interval.ms",
          "delegation.token.max.lifetime.ms",
          "delegation.token.expiry.time.ms",
        ]),
      },
    }),
  },
];
