// Checks for `quorate migrate check` whether Quorate could start with a controller's properties
// file. On that controller's machine, it also tries the key stores and workerd, while Apache keeps
// running.

import type { Properties } from "../../../src/controller/config/properties/listeners.ts";
import { HTTP_LISTENER_PROPERTY } from "../../../src/controller/config/properties/node-config.ts";
import type { ControllerFile } from "../../controller/controller-file.ts";
import { openCertificates } from "../../controller/network.ts";
import { checkAddresses } from "../../network/front/acceptor.ts";
import { UNREADABLE_STORE } from "../../network/tls/store-source.ts";
import { parseEvent } from "../../output/log-event.ts";
import {
  readFormattedDirectories,
  readMetaProperties,
} from "../../storage/data/meta-properties.ts";
import { isMetadataDirectory } from "../../storage/data/metadata-directory.ts";
import { connectionFindings, type Peers } from "../preflight/connection-findings.ts";
import { blocker, type Finding, note } from "../preflight/finding.ts";
import { tryStart } from "../preflight/trial-start.ts";
import { checkProperties } from "./property-blockers.ts";

/** `peers` is null if only the properties matter, as for a move to Cloudflare. */
export async function fileFindings(given: Properties, peers: Peers | null): Promise<Finding[]> {
  const { file, blockers } = checkProperties(given);
  const findings = blockers.map(blocker);
  if (file === null || peers === null) return findings;
  const { nodeId } = file.node;
  const ownerId = ownerOf(file.metadataDirectory);
  const isLocal = ownerId === nodeId;
  // Machines often use the same paths. If the directory here is another node's, so are the TLS
  // stores.
  if (isLocal || ownerId === null) findings.push(...(await securityFindings(file, peers, isLocal)));
  if (isLocal) return [...findings, ...(await machineFindings(file))];
  return [
    ...findings,
    note(
      `The directory of controller ${nodeId} is not readable here. To check its stores and its start, repeat this command on its machine, as its user.`,
    ),
  ];
}

/** The node ID in the directory's meta.properties, or null if we cannot read it. */
function ownerOf(directory: string): number | null {
  try {
    return readMetaProperties(directory)?.nodeId ?? null;
  } catch {
    return null;
  }
}

async function securityFindings(
  file: ControllerFile,
  peers: Peers,
  isLocal: boolean,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  const writeLine = (line: string): void => {
    const event = parseEvent(line);
    if (event?.event === "tls-warning") findings.push(note(String(event.reason)));
  };
  try {
    const certificates = await openCertificates(file, writeLine);
    for (const tls of certificates.values()) tls.close();
    findings.push(...(await connectionFindings(file, certificates, peers)));
  } catch (error) {
    const { message, cause } = error as Error;
    findings.push({ isBlocker: isLocal || cause !== UNREADABLE_STORE, text: message });
  }
  return findings;
}

async function machineFindings(file: ControllerFile): Promise<Finding[]> {
  const { node, directories, metadataDirectory } = file;
  if (isMetadataDirectory(metadataDirectory)) return [];
  const findings = await tryStart(file);
  try {
    readFormattedDirectories(directories, node);
    // Try only the HTTP port, because Apache is still listening on the others.
    await checkAddresses([{ ...node.httpListener, listener: HTTP_LISTENER_PROPERTY }]);
  } catch (error) {
    const { message, cause } = error as Error;
    // Only a note: the port may be held by `quorate follow`, or by a Java agent in Apache's
    // process.
    findings.push(
      cause === "EADDRINUSE"
        ? note(`${message} Free it before the start, or set another address.`)
        : blocker(message),
    );
  }
  return findings;
}
