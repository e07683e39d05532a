/** The property that gives single addresses another limit than `max.connections.per.ip`. */

import { canonicalIp } from "../../../base/ip-address.ts";
import { listItems, parseInteger, trimJava } from "../../../state/java/java-text.ts";
import type { Properties } from "./listeners.ts";
import { integerProperty } from "./typed-property.ts";

const PER_IP = "max.connections.per.ip";
const OVERRIDES = "max.connections.per.ip.overrides";

/** The limits by the canonical text of each address. Throws a RangeError. */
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
    // The host keeps the general limit, which is a problem only if that is lower.
    else if (limit > general)
      throw invalid("Quorate does not resolve host names here. Use the IP address.");
  }
  if (general === 0 && limits.size === 0) {
    throw new RangeError(`${PER_IP} can be set to zero only if ${OVERRIDES} is set.`);
  }
  return limits;
}
