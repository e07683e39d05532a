/** Parses max.connections.per.ip.overrides, which gives individual addresses their own limit. */

import { canonicalIp } from "../../../base/ip-address.ts";
import { listItems, parseInteger, trimJava } from "../../../state/java/java-text.ts";
import type { Properties } from "./listeners.ts";
import { integerProperty } from "./typed-property.ts";

const PER_IP = "max.connections.per.ip";
const OVERRIDES = "max.connections.per.ip.overrides";

/**
 * Returns the limit for each IP address, in canonical form. Throws a RangeError for a bad entry.
 */
export function connectionOverrides(properties: Properties): ReadonlyMap<string, number> {
  const general = integerProperty(properties, PER_IP);
  const limits = new Map<string, number>();
  for (const entry of listItems(properties.get(OVERRIDES) ?? "").filter((one) => one !== "")) {
    const invalid = (reason: string) =>
      new RangeError(`Invalid entry ${entry} in ${OVERRIDES}: ${reason}`);
    const [, host = "", digits = ""] = /^([\w%.:-]*)\s*:([^:]*)$/s.exec(entry) ?? [];
    const limit = parseInteger(trimJava(digits), "INT");
    if (limit === null) throw invalid("expected <address>:<connections>");
    const address = canonicalIp(host === "localhost" ? "127.0.0.1" : host);
    if (address !== null) limits.set(address, Number(limit));
    // We do not resolve host names, so this host gets the general limit. Refuse the entry only if
    // that would allow it fewer connections than it was meant to have.
    else if (limit > general)
      throw invalid("Quorate does not resolve host names here. Use the IP address.");
  }
  if (general === 0 && limits.size === 0) {
    throw new RangeError(`${PER_IP} can be set to zero only if ${OVERRIDES} is set.`);
  }
  return limits;
}
