/**
 * `quorate migrate check` and `--adopt` name the certificates that a controller would refuse,
 * before anything is changed.
 */

import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createServer } from "node:tls";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { startController } from "../../../host/machine/controller-host.ts";
import { fileFindings } from "../../../host/migration/check/file-findings.ts";
import { checkMigration } from "../../../host/migration/check/migration-check.ts";
import type { Peers } from "../../../host/migration/preflight/connection-findings.ts";
import { textsOf } from "../../../host/migration/preflight/finding.ts";
import { freePorts } from "../../../host/ports.ts";
import { propertiesText } from "../../../src/state/java/java-properties.ts";
import { Authority } from "../../harness/certificates.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { apacheController, filesOf } from "../../process/adopt/apache-controller.ts";
import { type JavaOnlyChain, javaOnlyChains } from "../../support/java-only-chains.ts";
import { exchange, startedFront, tlsClient } from "../../support/started-front.ts";

type Properties = Record<string, string>;

const folder = makeTestFolder("preflight");
afterAll(folder.remove);
const authority = new Authority(folder.path);
const USUAL = { storePath: authority.issue("usual").storePath, trusted: "" };
const CHAINS = javaOnlyChains(folder.path);
const HOST = "127.0.0.1";
const ELSEWHERE = expect.stringContaining("The directory of controller 1 is not readable here.");
const CAUSES = [
  [
    "sameName",
    "CN=rotated (serial 01) has no authority key identifier, and several authorities are named CN=twin. Reissue",
  ],
  ["serverAuthority", "usage of the certificate CN=servers (serial 01) lacks clientAuth. Reissue"],
  ["anyUsage", "usage of the certificate CN=any (serial 01) lacks "],
  ["expiredRoot", "CN=expired (serial 01) in the trust store has expired at "],
  ["sha1", "CN=old (serial 01) is signed with SHA-1. Reissue"],
  ["pinned", "has the certificate CN=pinned (serial 01), but not its authority. Add"],
] as const;

function secured({ storePath }: JavaOnlyChain, { trusted }: JavaOnlyChain): Properties {
  return {
    "listener.security.protocol.map": "CONTROLLER:SSL",
    "ssl.client.auth": "required",
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": storePath,
    "ssl.truststore.type": "PEM",
    "ssl.truststore.certificates": readFileSync(authority.path, "utf8") + trusted,
  };
}

async function check(changes: Properties, peers: Partial<Peers> = {}) {
  const properties = {
    "process.roles": "controller",
    "node.id": "1",
    "controller.quorum.bootstrap.servers": `${HOST}:1`,
    "controller.listener.names": "CONTROLLER",
    listeners: `CONTROLLER://${HOST}:1`,
    "quorate.http.listener": `http://${HOST}:0`,
    "log.dirs": join(folder.path, "absent"),
    ...changes,
  };
  return textsOf(
    await fileFindings(new Map(Object.entries(properties)), { voters: [], brokers: [], ...peers }),
  );
}

/** The options of a peer that presents any certificate, as Java does. */
function presenting({ storePath }: JavaOnlyChain) {
  const text = readFileSync(storePath, "utf8");
  return { key: text, cert: text, ciphers: "DEFAULT:@SECLEVEL=0" };
}

/** Starts a node that answers ApiVersions with an empty list. */
async function startPeer(chain: JavaOnlyChain) {
  const response = Buffer.from([0, 0, 0, 12, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0]);
  const server = createServer(presenting(chain), (socket) =>
    socket.on("error", () => undefined).on("data", () => socket.write(response)),
  );
  await once(server.listen(0, HOST), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return { name: "CONTROLLER", host: HOST, port, securityProtocol: 1 };
}

async function checkWithPeer(chain: JavaOnlyChain) {
  const endpoints = [await startPeer(chain)];
  return await check(secured(USUAL, chain), {
    voters: [{ id: 2, endpoints }],
    brokers: [{ brokerId: 11, fenced: false, endpoints }],
  });
}

test("usual certificates cause no finding", async () => {
  expect(await checkWithPeer(USUAL)).toEqual({ blockers: [], notes: [ELSEWHERE] });
});

test.each(CAUSES)("the chain %s of the controller is a blocker", async (name, cause) => {
  const { blockers } = await check(secured(CHAINS[name], CHAINS[name]));
  expect(blockers).toEqual([expect.stringContaining(cause)]);
});

test.each(CAUSES)(
  "the chain %s is a blocker for a voter, and a note for a broker",
  async (name, cause) => {
    const { blockers, notes } = await checkWithPeer(CHAINS[name]);
    expect(blockers).toEqual([expect.stringContaining(cause)]);
    expect(blockers[0]).toMatch(/^Voter 2 at 127\.0\.0\.1:\d+ would be refused: /);
    expect(notes.filter((one) => one.startsWith("Broker 11"))).toEqual([
      expect.stringContaining(cause),
    ]);
  },
);

test.each([
  ["sameName", "or needs an authority key identifier because several are named CN=twin"],
  ["serverAuthority", "or of one of its authorities does not allow this use"],
  ["expiredRoot", "has expired (expired in the trust store: CN=expired)"],
  ["sha1", "a signature with SHA-1"],
] as const)("a listener refuses the chain %s, and logs its cause", async (name, cause) => {
  const { port, events } = await startedFront(secured(USUAL, CHAINS[name]));
  const client = tlsClient(port, { ...authority.clientOptions(), ...presenting(CHAINS[name]) });
  expect(await exchange(client)).toBe(null);
  await expect.poll(() => events.reasons.at(-1)).toContain(cause);
});

test("two authorities with one name are reported before a certificate depends on them", async () => {
  expect(await check(secured(USUAL, CHAINS.sameName))).toEqual({
    blockers: [],
    notes: [expect.stringContaining("has several authorities named CN=twin."), ELSEWHERE],
  });
});

test("a sole voter that requests no certificates has no blocker in its trust store", async () => {
  const { expiredRoot } = CHAINS;
  expect(
    (await check({ ...secured(expiredRoot, expiredRoot), "ssl.client.auth": "none" })).blockers,
  ).toEqual([]);
});

test("a certificate only for servers is a note on a second listener", async () => {
  const findings = await check({
    ...secured(CHAINS.serverAuthority, CHAINS.serverAuthority),
    "controller.listener.names": "CONTROLLER,SECURE",
    listeners: `CONTROLLER://${HOST}:1,SECURE://${HOST}:2`,
    "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,SECURE:SSL",
  });
  expect(findings.blockers).toEqual([]);
  expect(findings.notes).toContainEqual(expect.stringContaining(CAUSES[1][1]));
});

test("a voter that is down is a note, and one with another host in its certificate a blocker", async () => {
  const { storePath } = authority.issue("moved", { hosts: ["other"] });
  const { port } = await startPeer({ storePath, trusted: "" });
  const voters = `1@${HOST}:1,2@${HOST}:2,3@${HOST}:${port}`;
  expect(await check({ ...secured(USUAL, USUAL), "controller.quorum.voters": voters })).toEqual({
    blockers: [
      `Voter 3 at ${HOST}:${port} would be refused: its certificate is for DNS:other, not for ${HOST}.`,
    ],
    notes: [
      `Voter 2 at ${HOST}:2 could not be checked: connect ECONNREFUSED ${HOST}:2.`,
      ELSEWHERE,
    ],
  });
});

test("suites that do not fit the key are a blocker", async () => {
  const suites = { "ssl.cipher.suites": "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256" };
  expect((await check({ ...secured(USUAL, USUAL), ...suites })).blockers).toEqual([
    expect.stringContaining("cannot complete a handshake with itself"),
  ]);
});

test("a missing store is a blocker only on the machine of its controller", async () => {
  const properties = { ...secured(USUAL, USUAL), "ssl.keystore.location": "/missing" };
  const message = "ssl.keystore.location: /missing does not exist.";
  const beside = (id: number) =>
    check({ ...properties, "log.dirs": apacheController({}, { id }).metadataDirectory });
  expect(await check(properties)).toEqual({ blockers: [], notes: [message, ELSEWHERE] });
  expect(await beside(2)).toEqual({ blockers: [], notes: [ELSEWHERE] });
  expect(await beside(1)).toEqual({ blockers: [message], notes: [] });
});

test("a certificate that keeps the check from reading the cluster is named", async () => {
  const commandConfig = join(folder.path, "client.properties");
  const properties = { ...secured(USUAL, CHAINS.sameName), "security.protocol": "SSL" };
  writeFileSync(commandConfig, propertiesText(Object.entries(properties)));
  const bootstrapController = [await startPeer(CHAINS.sameName)];
  expect(await checkMigration([], { to: "machines", bootstrapController, commandConfig })).toEqual({
    isBlocked: true,
    lines: [
      "Blockers:",
      expect.stringContaining("because several are named CN=twin"),
      expect.stringContaining(CAUSES[0][1]),
    ],
  });
});

test.each([
  [
    "a certificate that only Java accepts",
    false,
    /^The listener CONTROLLER would refuse .* CN=servers .* Nothing was changed\.$/,
  ],
  ["two listeners at one port", true, /the port is in use.* Nothing was changed\.$/],
])("--adopt leaves the directory to Apache with %s", async (_, sharesPort, message) => {
  const [port] = await freePorts(1);
  const properties = {
    ...secured(CHAINS.serverAuthority, CHAINS.serverAuthority),
    listeners: `CONTROLLER://${HOST}:${port}`,
    "controller.quorum.voters": `1@${HOST}:${port}`,
    "quorate.http.listener": `http://${HOST}:${sharesPort ? port : 0}`,
  };
  const file = apacheController({}, { properties: propertiesText(Object.entries(properties)) });
  const before = filesOf(file);
  await expect(startController(file.path, { adopt: true }, () => undefined)).rejects.toThrow(
    message,
  );
  expect(filesOf(file)).toEqual(before);
});
