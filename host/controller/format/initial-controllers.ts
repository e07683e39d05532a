// The value of `--initial-controllers`, with the messages of Kafka's DynamicVoters.

import { isUuid, type Uuid } from "../../../src/base/uuid.ts";
import type { ControllerEndpoint } from "../../../src/controller/call-data/controller-facts.ts";
import { MAX_PORT } from "../../../src/controller/config/properties/listeners.ts";
import { parseInteger } from "../../../src/state/java/java-text.ts";
import { isReservedDirectoryId } from "../../storage/data/meta-properties.ts";

export interface InitialController extends ControllerEndpoint {
  readonly directoryId: Uuid;
}

/** Parses `id@host:port:directoryId,…`, and orders the voters by id. Throws for invalid text. */
export function parseInitialControllers(text: string): InitialController[] {
  const entries = text.split(",").map((entry) => entry.trim());
  const voters = entries.filter((entry) => entry !== "").map(parseVoter);
  if (voters.length === 0) throw new Error("No voters given.");
  const twice = voters.find(({ id }, index) => voters.findIndex((one) => one.id === id) < index);
  if (twice !== undefined) throw new Error(`Node id ${twice.id} was specified more than once.`);
  return voters.sort((a, b) => a.id - b.id);
}

function parseVoter(entry: string): InitialController {
  const invalid = (reason: string): Error =>
    new Error(`Invalid --initial-controllers entry ${entry}. ${reason}`);
  const at = entry.indexOf("@");
  if (at < 0) throw invalid("No @ found in dynamic voter string.");
  if (at === 0) throw invalid("Invalid @ at beginning of dynamic voter string.");
  const id = parseInteger(entry.slice(0, at), "INT");
  if (id === null) throw invalid("Failed to parse node id in dynamic voter string.");
  if (id < 0n) throw invalid(`Invalid negative node id ${id} in dynamic voter string.`);
  const rest = entry.slice(at + 1);
  if (rest.startsWith("[") && !rest.includes("]"))
    throw invalid("Hostname began with left bracket, but no right bracket was found.");
  const [, ipv6, name, digits, directoryId] =
    /^(?:\[([^\]]*)\]|([^:]*))(?::([^:]*)(?::(.*))?)?$/s.exec(rest) ?? [];
  const host = ipv6 ?? name;
  if (!host) throw invalid("No hostname found after node id.");
  if (digits === undefined) throw invalid("No colon following hostname could be found.");
  if (directoryId === undefined) throw invalid("No colon following port could be found.");
  const port = parseInteger(digits, "INT");
  if (port === null) throw invalid("Failed to parse port in dynamic voter string.");
  if (port < 0n || port > MAX_PORT) throw invalid(`Invalid port ${port} in dynamic voter string.`);
  const canonical = canonicalUuid(directoryId);
  if (!isUuid(canonical)) throw invalid("Failed to parse directory ID in dynamic voter string.");
  // Kafka formats such a directory, and then refuses to start from it.
  if (isReservedDirectoryId(canonical))
    throw invalid(`Invalid reserved directory ID ${canonical}.`);
  return { id: Number(id), host, port: Number(port), directoryId: canonical };
}

/** Kafka accepts padding, and ignores the unused bits of the last character. */
function canonicalUuid(text: string): string {
  return /^[\w-]{22}(==)?$/.test(text) ? Buffer.from(text, "base64url").toString("base64url") : "";
}
