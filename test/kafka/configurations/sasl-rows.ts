/**
 * SASL, with properties and with JAAS files. Apache registers itself through its listener, so a
 * served client also proves its own login.
 */

import { PLAIN_MODULE, SCRAM_MODULE } from "../../../src/protocol/sasl/jaas-config.ts";
import { CLUSTER_ID, type Client, type Row } from "./row.ts";

const FILE = "java.security.auth.login.config";
const JAAS = "listener.name.controller.plain.sasl.jaas.config";
const OWN_USER = 'username="node" password="secret" user_node="secret"';
const OAUTH = "org.apache.kafka.common.security.oauthbearer";
const WITH_PLAIN = {
  "listener.security.protocol.map": "CONTROLLER:SASL_PLAINTEXT",
  "sasl.enabled.mechanisms": "PLAIN",
  "sasl.mechanism.controller.protocol": "PLAIN",
};

function login(username: string, password: string, mechanism = "PLAIN"): Client {
  const module = mechanism === "PLAIN" ? PLAIN_MODULE : SCRAM_MODULE;
  return {
    properties: {
      "security.protocol": "SASL_PLAINTEXT",
      "sasl.mechanism": mechanism,
      "sasl.jaas.config": `${module} required username="${username}" password="${password}";`,
    },
  };
}

const SEVERAL_MODULES = `
  // Only the first password of a user counts.
  KafkaServer{
    ${PLAIN_MODULE} required ${OWN_USER} user_alice="gehëim {1};" user_bob="\${of.bob}";
    ${PLAIN_MODULE} optional user_alice="second" /* user_dave="d" */ user_carol=c;
    ${SCRAM_MODULE} required username="node" password="secret" user_dave="d";
  };
  Client { org.apache.zookeeper.server.auth.DigestLoginModule required; };`;

const ENTRY_OF_LISTENER = `
  KafkaServer { ${PLAIN_MODULE} required ${OWN_USER} user_alice="general"; };
  controller.KafkaServer {
    ${SCRAM_MODULE} required username="node" password="secret";
    ${PLAIN_MODULE} required user_alice="own";
  };`;

export const SASL_ROWS: readonly Row[] = [
  {
    title: "a JAAS file with several login modules and a system property",
    apache: ["served", "served", "served", "closed", "closed"],
    configure: ({ write }) => ({
      properties: { ...WITH_PLAIN, "sasl.jaas.config": `${PLAIN_MODULE} required user_dave="d";` },
      systemProperties: { [FILE]: write("jaas.conf", SEVERAL_MODULES), "of.bob": "b" },
      clients: [
        login("alice", "gehëim {1};"),
        login("bob", "b"),
        login("carol", "c"),
        login("alice", "second"),
        login("dave", "d"),
      ],
    }),
  },
  {
    title: "the URL of a JAAS file that has an entry for the listener, with SCRAM",
    apache: ["served", "served", "closed"],
    configure: ({ file, write }) => ({
      properties: {
        ...WITH_PLAIN,
        "sasl.enabled.mechanisms": "SCRAM-SHA-512, PLAIN",
        "sasl.mechanism.controller.protocol": "SCRAM-SHA-512",
      },
      format: [
        "-c",
        file,
        "-st",
        CLUSTER_ID,
        "-r4.0",
        "-SSCRAM-SHA-512=[name=node,password=secret]",
      ],
      systemProperties: { [FILE]: `=file:${write("jaas.conf", ENTRY_OF_LISTENER)}` },
      clients: [
        login("alice", "own"),
        login("node", "secret", "SCRAM-SHA-512"),
        login("alice", "general"),
      ],
    }),
  },
  {
    title: "sasl.jaas.config beside a JAAS file and the SASL classes of brokers",
    apache: ["served", "closed"],
    configure: ({ write }) => ({
      properties: {
        ...WITH_PLAIN,
        [JAAS]: `${PLAIN_MODULE} required ${OWN_USER};`,
        "connections.max.reauth.ms": "-1",
        "sasl.server.callback.handler.class": `${OAUTH}.OAuthBearerValidatorCallbackHandler`,
        "sasl.login.callback.handler.class": `${OAUTH}.OAuthBearerLoginCallbackHandler`,
      },
      systemProperties: { [FILE]: write("jaas.conf", ENTRY_OF_LISTENER) },
      clients: [login("node", "secret"), login("alice", "own")],
    }),
  },
  {
    title: "a JAAS file without the entry KafkaServer",
    apache: "refused",
    configure: ({ write }) => ({
      properties: WITH_PLAIN,
      systemProperties: {
        [FILE]: write("jaas.conf", `KafkaClient { ${PLAIN_MODULE} required ${OWN_USER}; };`),
      },
    }),
  },
  {
    title: "a JAAS configuration without a password of the controller",
    configure: () => ({
      properties: { ...WITH_PLAIN, [JAAS]: `${PLAIN_MODULE} required user_alice="a";` },
      clients: [login("alice", "wrong")],
    }),
    apache: ["closed"],
    difference: {
      quorate: "refused",
      subject: "SASL without `username` and `password` of the controller",
    },
  },
];
