// Rehearses the controller's start before `--adopt` changes the directory. It tries the ports,
// workerd, and the connections to the other nodes.

import { HTTP_LISTENER_PROPERTY } from "../../../src/controller/config/properties/node-config.ts";
import type { ControllerFile } from "../../controller/controller-file.ts";
import type { Certificates } from "../../controller/network.ts";
import { checkAddresses } from "../../network/front/acceptor.ts";
import { bindHost } from "../../network/host-names.ts";
import { connectionFindings, type Peers } from "../preflight/connection-findings.ts";
import { textsOf } from "../preflight/finding.ts";
import { tryStart } from "../preflight/trial-start.ts";

/** Returns warnings. Rejects if the controller would not start, or would lock out its peers. */
export async function checkStart(
  file: ControllerFile,
  certificates: Certificates,
  peers: Peers,
): Promise<string[]> {
  const { listeners, httpListener } = file.node;
  const bound = listeners.map(async ({ name, host, port }) => ({
    listener: name,
    host: await bindHost(host),
    port,
  }));
  await checkAddresses([
    ...(await Promise.all(bound)),
    { ...httpListener, listener: HTTP_LISTENER_PROPERTY },
  ]).catch(({ message }: Error) => {
    throw new Error(
      `${message} Set another address in the properties, or stop the program that uses it, such as \`quorate follow\`. Nothing was changed.`,
    );
  });
  const findings = await Promise.all([
    tryStart(file),
    connectionFindings(file, certificates, peers),
  ]);
  const { blockers, notes } = textsOf(findings.flat());
  if (blockers.length > 0) throw new Error(`${blockers.join(" ")} Nothing was changed.`);
  return notes;
}
