/** The properties of SASL and of the principals of voters. */

import { expect, test } from "vitest";
import {
  listenerSecurity,
  voterLogin,
} from "../../../../src/controller/config/properties/sasl-config.ts";
import { voterPrincipals } from "../../../../src/controller/config/properties/voter-principals.ts";

const JAAS = "listener.name.controller.plain.sasl.jaas.config";
const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

function propertiesOf(given: Record<string, string>): Map<string, string> {
  const listener = {
    "controller.listener.names": "CONTROLLER",
    listeners: "CONTROLLER://:9093",
    "listener.security.protocol.map": "CONTROLLER:SASL_SSL",
  };
  return new Map(Object.entries({ ...listener, ...given }));
}

test("properties with the prefixes of a listener and a mechanism take precedence", () => {
  const properties = propertiesOf({
    "sasl.enabled.mechanisms": "GSSAPI",
    "listener.name.controller.sasl.enabled.mechanisms": "SCRAM-SHA-512, PLAIN",
    "connections.max.reauth.ms": "5",
    "listener.name.controller.plain.connections.max.reauth.ms": "0",
    "sasl.mechanism.controller.protocol": "PLAIN",
    [JAAS]: `${PLAIN} username="a" password="b";`,
  });
  const mechanisms = listenerSecurity(properties).get("CONTROLLER")?.mechanisms.values() ?? [];
  expect([...mechanisms].map(({ mechanism, maxReauthMs }) => [mechanism, maxReauthMs])).toEqual([
    ["SCRAM-SHA-512", 5],
    ["PLAIN", Number.POSITIVE_INFINITY],
  ]);
  expect(voterLogin(properties)).toEqual({ mechanism: "PLAIN", username: "a", password: "b" });
});

test.each([
  [{}, "the mechanism GSSAPI, which is Kafka's default, is not supported"],
  [
    { "sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER" },
    "the mechanism OAUTHBEARER is not supported",
  ],
  [
    { "sasl.enabled.mechanisms": "PLAIN", [JAAS]: "own.Module required;" },
    "expected the login module",
  ],
])("%j is refused", (given, message) => {
  expect(() => listenerSecurity(propertiesOf(given))).toThrow(message);
});

test("the principals of voters can be distinguished names, and each id has only one", () => {
  const parse = (text: string) => [
    ...voterPrincipals(new Map([["quorate.voter.principals", text]])),
  ];
  expect(parse("0=User:CN=a,O=x; 7 = User:b;")).toEqual([
    [0, "User:CN=a,O=x"],
    [7, "User:b"],
  ]);
  expect(() => parse("1=User:a;1=User:b")).toThrow("voter 1 has a principal already");
  expect(() => parse("1=a")).toThrow("expected <voter id>=User:<name>");
});
