// Finds the properties of an Apache controller with which `quorate controller` would not start.

import {
  controllerListenerNames,
  type Properties,
} from "../../../src/controller/properties/listeners.ts";
import { nodeConfig } from "../../../src/controller/properties/node-config.ts";
import { refuseUnsupported } from "../../../src/controller/properties/refused-properties.ts";
import { voterLogin } from "../../../src/controller/properties/sasl-config.ts";
import { controllerConfig } from "../../../src/controller/quorum/controller-config.ts";
import { listItems } from "../../../src/state/java/java-text.ts";
import { resolveConfigProviders } from "../../controller/config-providers.ts";

const LISTENER_NAMES = "controller.listener.names";
const AUTHORIZER = "authorizer.class.name";

/** For the refusals that do not say what to do on a running cluster. */
const REMEDIES: ReadonlyMap<RegExp, string> = new Map([
  [
    /: the mechanism /,
    "Other listeners of the brokers can keep it. If the nodes use it towards the controllers, first move them to a supported mechanism or to client certificates.",
  ],
  [
    /^Invalid authorizer\.class\.name/,
    "Express its rules as ACLs, and change the class on the controllers first.",
  ],
]);

/** One line for each blocker, with its remedy. A combined node counts with its controller listeners only. Opens no key store. */
export function propertyBlockers(given: Properties): string[] {
  if (!listItems(given.get("process.roles") ?? "").includes("controller"))
    return ["process.roles has no controller. Name the properties of the controllers only."];
  const blockers = new Set<string>();
  const passes = (check: () => unknown): boolean => {
    try {
      check();
      return true;
    } catch (error) {
      const { message } = error as Error;
      const remedy = [...REMEDIES].find(([pattern]) => pattern.test(message))?.[1];
      blockers.add(remedy === undefined ? message : `${message.replace(/\.?$/, ".")} ${remedy}`);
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
