/**
 * The two configurations of the controller listener with which the network workload runs. Both have
 * an authorizer.
 */

import type { SaslLogin } from "../../../../src/protocol/sasl/sasl-client.ts";

type Properties = Readonly<Record<string, string>>;

export interface Security {
  readonly isStatic: boolean;
  /** The properties of a controller or a broker with this user name, besides its stores. */
  propertiesOf(user: string): Properties;
  /** Further properties of the controllers. */
  readonly listener: Properties;
  /** Whether the users have SCRAM credentials, and the test's own clients this login. */
  readonly login: SaslLogin | null;
}

const MODULES = "org.apache.kafka.common.security";
const ADMIN: SaslLogin = { mechanism: "PLAIN", username: "admin", password: passwordOf("admin") };

export function passwordOf(user: string): string {
  return `${user}-secret`;
}

export const SECURITIES = {
  ssl: {
    isStatic: false,
    propertiesOf: () => ({
      "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
    }),
    listener: {
      "ssl.client.auth": "required",
      "ssl.principal.mapping.rules": "RULE:^CN=(.*)$/$1/",
    },
    login: null,
  },
  "sasl-ssl": {
    isStatic: true,
    propertiesOf: (user) => ({
      "listener.security.protocol.map": "CONTROLLER:SASL_SSL,PLAINTEXT:PLAINTEXT",
      "sasl.enabled.mechanisms": "SCRAM-SHA-256",
      "sasl.mechanism.controller.protocol": "SCRAM-SHA-256",
      "listener.name.controller.scram-sha-256.sasl.jaas.config": `${MODULES}.scram.ScramLoginModule required username="${user}" password="${passwordOf(user)}";`,
    }),
    listener: {
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
      "listener.name.controller.plain.sasl.jaas.config": `${MODULES}.plain.PlainLoginModule required user_${ADMIN.username}="${ADMIN.password}";`,
      // Sessions also end during the faults.
      "connections.max.reauth.ms": "60000",
    },
    login: ADMIN,
  },
} as const satisfies Record<string, Security>;
