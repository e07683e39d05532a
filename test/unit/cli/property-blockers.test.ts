/** The properties of Apache controllers that `quorate migrate check` reports. */

import { expect, test } from "vitest";
import { checkProperties } from "../../../host/migration/check/property-blockers.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";

const COMBINED = {
  "process.roles": "broker,controller",
  "node.id": "1",
  "controller.quorum.voters": "1@kafka:9093",
  "controller.listener.names": "CONTROLLER",
  "inter.broker.listener.name": "CLIENTS",
  "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,CLIENTS:SASL_SSL",
  listeners: "CLIENTS://:9092,CONTROLLER://:9093",
  "advertised.listeners": "CLIENTS://kafka:9092",
  "sasl.enabled.mechanisms": "GSSAPI",
  "listener.name.clients.gssapi.sasl.login.class": "com.example.Login",
};

const blockersOf = (changes: Record<string, string>) =>
  checkProperties(new Map(Object.entries({ ...COMBINED, ...changes }))).blockers;

test("Kerberos and Java classes on the listener of the broker are no blockers", () => {
  expect(blockersOf({})).toEqual([]);
});

test("all blockers of a file are reported together", () => {
  const blockers = blockersOf({
    "create.topic.policy.class.name": "com.example.Policy",
    "principal.builder.class": "com.example.Builder",
    "authorizer.class.name": "com.example.Authorizer",
    "listener.security.protocol.map": "CONTROLLER:SASL_SSL,CLIENTS:SASL_SSL",
  });
  expect(blockers).toEqual([
    expect.stringMatching(
      /^Unsupported property create.topic.policy.class.name.* rules for new topics no longer apply.* `quorate policy set`/,
    ),
    expect.stringMatching(
      /^Unsupported property principal.builder.class.* default principals.* ssl.principal.mapping.rules/,
    ),
    expect.stringMatching(
      /^Invalid authorizer.class.name=com.example.Authorizer.* Brokers do not authorize the changes.*StandardAuthorizer, with its rules as ACLs.* controllers first/,
    ),
    expect.stringMatching(/the mechanism GSSAPI.* first move them to a supported mechanism/),
  ]);
});

test("the file of a broker is reported", () => {
  expect(blockersOf({ "process.roles": "broker" })).toEqual([
    "process.roles does not include controller. Pass only the properties files of controllers.",
  ]);
});

test("a rule of the host is a blocker too", () => {
  const open = {
    "quorate.http.listener": "http://:8080",
    "quorate.http.authentication.required": "false",
  };
  expect(blockersOf(open)).toEqual([
    expect.stringContaining("quorate.http.listener needs access tokens"),
  ]);
});

test("a variable without a value is a blocker only in a property of the controller", () => {
  const variable = `\${env:NO_SUCH_VARIABLE}`;
  const blockers = blockersOf({
    "config.providers": "env",
    "config.providers.env.class": "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
    "broker.rack": variable,
    "super.users": variable,
  });
  expect(blockers).toEqual([
    `Invalid super.users: the config provider has no value for ${variable}.`,
  ]);
});

test("a controller on the network without an authorizer warns that brokers do not authorize changes", () => {
  const warns = (changes: Record<string, string>) =>
    checkProperties(new Map(Object.entries({ ...COMBINED, ...changes }))).file?.warnings.some(
      (text) => text.startsWith("authorizer.class.name is not set. Brokers do not authorize"),
    );
  expect(warns({})).toBe(true);
  expect(warns({ "authorizer.class.name": STANDARD_AUTHORIZER, "super.users": "User:admin" })).toBe(
    false,
  );
  expect(warns({ listeners: "CONTROLLER://127.0.0.1:9093" })).toBe(false);
});
