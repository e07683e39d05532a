/** The JAAS file that KAFKA_OPTS names, for controllers and for clients. */

import { writeFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { readControllerFile } from "../../../host/controller/controller-file.ts";
import { readSecurity } from "../../../host/controller/follow/command-config.ts";
import { voterLogin } from "../../../src/controller/config/properties/sasl-config.ts";
import { PLAIN_MODULE, SCRAM_MODULE } from "../../../src/protocol/sasl/jaas-config.ts";
import { testFolder } from "../../support/command.ts";

const PROPERTIES = [
  "process.roles=controller",
  "node.id=1",
  "controller.quorum.voters=1@localhost:9093",
  "controller.listener.names=C",
  "listeners=C://localhost:9093",
  "listener.security.protocol.map=C:SASL_PLAINTEXT",
  "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
  "sasl.mechanism.controller.protocol=SCRAM-SHA-256",
];

afterEach(() => void vi.unstubAllEnvs());

function useFile(text: string): string {
  const path = join(testFolder(), "jaas.conf");
  writeFileSync(path, text);
  const option = "-Djava.security.auth.login.config";
  vi.stubEnv("KAFKA_OPTS", `${option}=/replaced -Xmx1g\n ${option}=${path} -Dname=voter`);
  return path;
}

test("a controller takes its login and the users of PLAIN from the entry KafkaServer", () => {
  useFile(`
    KafkaClient { ${SCRAM_MODULE} required username=client password=client; };
    KafkaServer {
      com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true user_kerberos=k;
      ${PLAIN_MODULE} required username=plain password=plain user_alice="ä";
      ${SCRAM_MODULE} required username="\${name}" password="a\\"b\\\\c\\n\${{d}}";
    };`);
  const { config, warnings } = readControllerFile(devNull, PROPERTIES);
  expect(voterLogin(config.properties)).toEqual({
    mechanism: "SCRAM-SHA-256",
    username: "voter",
    password: `a"b\\c\n\${{d}}`,
  });
  expect(config.listenerSecurity.get("C")?.mechanisms.get("PLAIN")?.options).toEqual(
    new Map([["user_alice", "ä"]]),
  );
  expect(warnings).toEqual([]);
});

test("a client takes its login from the entry KafkaClient", async () => {
  const path = `${useFile(`KafkaClient { ${SCRAM_MODULE} required username=a password=b tokenauth=true; };`)}.properties`;
  writeFileSync(path, "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512");
  const { login } = await readSecurity(path, () => undefined);
  expect(login).toEqual({
    mechanism: "SCRAM-SHA-512",
    username: "a",
    password: "b",
    isTokenAuth: true,
  });
});

test("without a JAAS configuration the messages name the property and KAFKA_OPTS", () => {
  vi.stubEnv("KAFKA_OPTS", "");
  const { config, warnings } = readControllerFile(devNull, PROPERTIES);
  expect(warnings).toEqual([
    expect.stringMatching(/^listener.name.c.plain.sasl.jaas.config is not set.*KAFKA_OPTS/),
  ]);
  expect(() => voterLogin(config.properties)).toThrow(
    /listener.name.c.scram-sha-256.sasl.jaas.config.*KAFKA_OPTS/,
  );
});

test.each([
  [
    'A { M required password="secret" };',
    'entry A in the JAAS file PATH: expected ";" after the options',
  ],
  ["A { M required; }", 'entry A in the JAAS file PATH: expected "};" at its end'],
  ["A {}; A {};", "entry A in the JAAS file PATH: expected only one entry with this name"],
  ["A {}; secret;", 'JAAS file PATH: expected a name and "{" at the start of entry 2'],
  [
    `c.KafkaServer { own.Module required; }; KafkaServer { ${PLAIN_MODULE} required; };`,
    `JAAS file PATH: expected an entry c.KafkaServer or KafkaServer with ${PLAIN_MODULE} or ${SCRAM_MODULE}.`,
  ],
  [
    `KafkaServer { ${PLAIN_MODULE} required password="\${secret}"; };`,
    "option password in the JAAS file PATH: it refers to a system property that is not set. Add its -D option to KAFKA_OPTS.",
  ],
])("the error for the JAAS file %j names the file and no password", (text, expected) => {
  const message = `Invalid ${expected.replace("PATH", useFile(text))}`;
  expect(() => readControllerFile(devNull, PROPERTIES)).toThrow(
    expect.objectContaining({ message }),
  );
});
