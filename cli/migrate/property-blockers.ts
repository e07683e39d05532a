// Finds the properties of an Apache controller with which `quorate controller` would not start.

import {
  controllerListenerNames,
  type Properties,
} from "../../src/controller/properties/listeners.ts";
import { nodeConfig } from "../../src/controller/properties/node-config.ts";
import { refuseUnsupported } from "../../src/controller/properties/refused-properties.ts";
import { voterLogin } from "../../src/controller/properties/sasl-config.ts";
import { controllerConfig } from "../../src/controller/quorum/controller-config.ts";
import { listItems } from "../../src/state/java/java-text.ts";
import { resolveConfigProviders } from "../controller/config-providers.ts";

const LISTENER_NAMES = "controller.listener.names";
const AUTHORIZER = "authorizer.class.name";

/** One sentence for each blocker. A combined node counts with its controller listeners only. Opens no key store. */
export function propertyBlockers(given: Properties): string[] {
  if (!listItems(given.get("process.roles") ?? "").includes("controller"))
    return ["process.roles has no controller. Name the properties of the controllers only."];
  const blockers = new Set<string>();
  const passes = (check: () => unknown): boolean => {
    try {
      check();
      return true;
    } catch (error) {
      blockers.add((error as Error).message);
      return false;
    }
  };
  if (!passes(() => resolveConfigProviders(given))) return [...blockers];
  const properties = asController(resolveConfigProviders(given));
  // Each check stops at its first problem, so refused properties are removed before the next one.
  const listeners = [LISTENER_NAMES, properties.get(LISTENER_NAMES) ?? ""] as const;
  for (const [name, value] of properties) {
    const check = () =>
      name === AUTHORIZER
        ? controllerConfig({ [name]: value })
        : refuseUnsupported(new Map([listeners, [name, value]]));
    if (!passes(check)) properties.delete(name);
  }
  if (
    passes(() => nodeConfig(properties)) &&
    passes(() => controllerConfig(Object.fromEntries(properties)))
  )
    passes(() => voterLogin(properties));
  return [...blockers];
}

function asController(properties: Map<string, string>): Map<string, string> {
  const names = controllerListenerNames(properties);
  const isOfController = (listener: string) =>
    names.includes(listener.split(":")[0]?.toUpperCase() ?? "");
  for (const name of ["listeners", "advertised.listeners"].filter((one) => properties.has(one)))
    properties.set(
      name,
      listItems(properties.get(name) ?? "")
        .filter(isOfController)
        .join(),
    );
  properties.delete("inter.broker.listener.name");
  return properties.set("process.roles", "controller");
}
