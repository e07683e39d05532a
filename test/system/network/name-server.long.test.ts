/** The dialer on a host whose name server does not respond. */

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readHeader } from "../../../host/network/front/read-header.ts";
import { encodeHeader } from "../../../workers/bindings/stream-header.ts";
import type { DialResult } from "../../../workers/machine/dial.ts";
import { Network } from "../../harness/network/network.ts";
import { testFolder } from "../../support/command.ts";

const DIALER = `
  const { startDialer } = await import("${join(import.meta.dirname, "../../../host/network/dialer/dialer.ts")}");
  const properties = new Map([["controller.listener.names", "C"], ["listeners", "C://:1"]]);
  await startDialer({ path: process.argv[1], properties });
  console.log();`;

test("attempts to reach a name that gets no response do not keep the dialer from resolving another one", async () => {
  const network = await Network.create();
  onTestFinished(() => network.close());
  const [own, peer] = [await network.addHost("own.test"), await network.addHost("peer.test")];
  await network.drop([own], [await network.addHost("name-server.test")]);
  const folder = testFolder();
  const resolver = {
    "nsswitch.conf": "hosts: files dns\n",
    "resolv.conf": `nameserver ${network.hosts.at(-1)?.address}\noptions timeout:30 attempts:5\n`,
  };
  await own.namespace.run(["umount", "/etc/nsswitch.conf"]);
  for (const [name, text] of Object.entries(resolver)) {
    writeFileSync(join(folder, name), text);
    await own.namespace.run(["mount", "--bind", join(folder, name), `/etc/${name}`]);
  }
  const path = join(folder, "dialer.sock");
  await once(
    own.spawn([process.execPath, "--input-type=module", "-e", DIALER, path]).stdout!,
    "data",
  );
  const dial = (host: string): Promise<DialResult> => {
    const socket = connect(path).on("error", () => undefined);
    socket.write(encodeHeader({ host, port: 1 }));
    return readHeader<DialResult>(socket);
  };

  for (let connection = 0; connection < 3; connection++) dial("lost.test").catch(() => undefined);
  expect(await dial(peer.name)).toMatchObject({ detail: `connect ECONNREFUSED ${peer.address}:1` });
});
