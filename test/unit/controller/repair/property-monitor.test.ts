import { expect, test } from "vitest";
import { controllerConfig } from "../../../../src/controller/config/controller-config.ts";
import { protectiveProperties } from "../../../../src/controller/config/protective-properties.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";

const PROPERTIES = { "super.users": "User:a;User:b", "delegation.token.secret.key": "secret" };

function runningCluster(): Cluster {
  const cluster = new Cluster({ seed: 1, properties: PROPERTIES });
  cluster.format();
  return cluster;
}

function restart(cluster: Cluster, id: number, changes: Record<string, string> = {}): void {
  cluster.start(id, { ...PROPERTIES, ...changes });
  cluster.run(1000);
}

function differences(cluster: Cluster): (string | undefined)[] {
  return cluster.ids.map(
    (id) => cluster.status(id).faults.find(({ name }) => name === "properties-differ")?.detail,
  );
}

test("both sides report different protective properties until they are equal again", () => {
  const cluster = runningCluster();
  restart(cluster, 2, { "super.users": "User:a", "delegation.token.secret.key": "" });
  const names = "differs in super.users, delegation.token.secret.key";
  expect(differences(cluster)).toEqual([
    `controller 2 ${names}`,
    `controller 1 ${names}; controller 3 ${names}`,
    `controller 2 ${names}`,
  ]);
  restart(cluster, 2);
  expect(differences(cluster)).toEqual([undefined, undefined, undefined]);
});

test("a controller that was down during a change learns of the difference at its start", () => {
  const cluster = runningCluster();
  cluster.kill(1);
  restart(cluster, 2, { "delete.topic.enable": "false" });
  restart(cluster, 1);
  expect(differences(cluster)[0]).toBe("controller 2 differs in delete.topic.enable");
});

test("other spellings, explicit defaults and properties that protect nothing are no difference", () => {
  const cluster = runningCluster();
  restart(cluster, 2, {
    "super.users": "User:b; User:a",
    "delete.topic.enable": "TRUE",
    "num.partitions": "3",
  });
  expect(cluster.logged.filter(({ event }) => event === "properties-differ")).toEqual([]);
});

test("the compared values depend on the users of a listener, but on no secret", () => {
  const comparedWith = (user: string, secret: string) =>
    protectiveProperties(
      controllerConfig({
        "delegation.token.secret.key": secret,
        "controller.listener.names": "SASL_SSL",
        listeners: "SASL_SSL://:9093",
        "ssl.keystore.password": secret,
        "sasl.enabled.mechanisms": "PLAIN",
        "listener.name.sasl_ssl.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required password="${secret}" user_${user}="${secret}";`,
      }),
    );
  expect(comparedWith("a", "one")).toEqual(comparedWith("a", "two"));
  expect(comparedWith("a", "one")).not.toEqual(comparedWith("b", "one"));
});

test("controllers with listeners report different secrets of delegation tokens, and send 16 bits about them", () => {
  const listeners = { "controller.listener.names": "PLAINTEXT", listeners: "PLAINTEXT://:9093" };
  const cluster = new Cluster({ seed: 1, properties: { ...PROPERTIES, ...listeners } });
  cluster.format();
  restart(cluster, 2, { ...listeners, "delegation.token.secret.key": "other" });
  const name = "the value of delegation.token.secret.key";
  expect(differences(cluster)[0]).toBe(`controller 2 differs in ${name}`);
  const request = Buffer.from('{"kind":"clock","body":{"newClockMs":null}}');
  const response = cluster.callBytesAsPeer(1, Uint8Array.of(0xff, 0xfe, ...request));
  const { attachment } = JSON.parse(new TextDecoder().decode(response));
  expect(attachment.digests[name]).toMatch(/^[0-9a-f]{4}$/);
  restart(cluster, 2, listeners);
  expect(differences(cluster)).toEqual([undefined, undefined, undefined]);
});
