/**
 * What `quorate controller` prints for the most likely mistakes in the setup of another controller.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { format } from "../../../host/controller/format/format.ts";
import { Authority } from "../../harness/certificates.ts";
import { type Controllers, formatControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

/**
 * Two voters with TLS. The certificate of the second is from `issuer`, by default from the
 * authority that both trust.
 */
async function twoVoters(issuer?: Authority): Promise<Controllers> {
  const folder = testFolder();
  const authority = new Authority(join(folder, "authority"));
  const quorum = await formatControllers({
    folder,
    ids: [1, 2],
    isStatic: true,
    properties: ({ id }) => ({
      ...authority.properties(
        ((id === 2 && issuer) || authority).issue(`controller-${id}`, {
          hosts: ["127.0.0.1", "127.0.0.2"],
        }),
      ),
      "listener.security.protocol.map": "CONTROLLER:SSL",
    }),
  });
  onTestFinished(quorum.close);
  return quorum;
}

/**
 * Starts the first voter beside the running second one, and expects one line about it after many
 * attempts.
 */
async function expectOneLine(
  { clusterId, controllers: [first, second] }: Controllers,
  cause: string,
  detail: string,
): Promise<void> {
  await first.start();
  await first.waitFor("peer-failed");
  // The gateway tries for 5 s to reach a leader.
  expect((await fetch(`${first.baseUrl}/kafka/v3/clusters/${clusterId}/topics`)).status).toBe(503);
  expect(first.events("peer-failed")).toMatchObject([
    { peerId: 2, address: second?.address, cause, detail },
  ]);
}

test("a controller at another address than the quorum knows is reported by itself and by its peer", async () => {
  const quorum = await twoVoters();
  const second = quorum.controllers[1]!;
  const moved = `127.0.0.2:${second.port}`;
  await second.start(
    ...["listeners", "advertised.listeners"].map(
      (name) => `--override=${name}=CONTROLLER://${moved}`,
    ),
  );
  expect(second.events("configuration-warning")).toMatchObject([
    {
      reason: `Voter 2 advertises ${moved}, but has the address ${second.address} in controller.quorum.voters. Brokers and other controllers use both addresses. If either is unreachable, correct controller.quorum.voters or advertised.listeners.`,
    },
  ]);
  const [first] = quorum.controllers;
  await first.start();
  expect(await first.waitFor("peer-failed")).toMatchObject({
    peerId: 2,
    address: second.address,
    cause: "unreachable",
    detail: `connect ECONNREFUSED ${second.address}`,
  });
  // Only the moved voter can collect both votes. As the leader, it announces its advertised
  // address.
  const url = `${first.baseUrl}/kafka/v3/clusters/${quorum.clusterId}/topics`;
  await expect.poll(async () => (await fetch(url)).status, { timeout: 60_000 }).toBe(200);
});

test("a certificate of another authority is reported", async () => {
  const quorum = await twoVoters(new Authority(testFolder(), "other"));
  await quorum.controllers[1]!.start();
  const detail = "its certificate is not signed by an authority in the trust store";
  await expectOneLine(quorum, "untrusted-certificate", detail);
});

test("a controller that was formatted with another cluster id is reported with both ids", async () => {
  const quorum = await twoVoters();
  const second = quorum.controllers[1]!;
  rmSync(second.directory, { recursive: true });
  await format({ config: second.file, clusterId: "other" }, () => undefined);
  await second.start();
  const detail = `it belongs to the cluster other, and this controller to ${quorum.clusterId}`;
  await expectOneLine(quorum, "different-cluster", detail);
});
