// Finds the properties of an Apache controller with which `quorate controller` would not start.

import { controllerConfig } from "../../../src/controller/config/controller-config.ts";
import {
  controllerListenerNames,
  type Properties,
} from "../../../src/controller/config/properties/listeners.ts";
import { unsupportedProperties } from "../../../src/controller/config/properties/refused-properties.ts";
import {
  UnsupportedMechanismError,
  voterLogin,
} from "../../../src/controller/config/properties/sasl-config.ts";
import { listItems } from "../../../src/state/java/java-text.ts";
import { resolveConfigProviders } from "../../controller/config-providers.ts";
import { type ControllerFile, controllerFileOf } from "../../controller/controller-file.ts";

const AUTHORIZER = "authorizer.class.name";

// Advice that we add to two errors whose own messages do not say what to do on a running cluster.
const MECHANISM_REMEDY =
  "Other listeners of the brokers can keep it. If the nodes use it towards the controllers, first move them to a supported mechanism or to client certificates.";
const AUTHORIZER_REMEDY = "Create the ACLs and change the class on Apache's controllers first.";

interface CheckedProperties {
  /** One message for each problem, with its remedy. */
  readonly blockers: readonly string[];
  /** The parsed file without the refused properties, or null if it is still invalid. */
  readonly file: ControllerFile | null;
}

/**
 * Checks the properties without opening key stores. A combined node's broker listeners are ignored.
 */
export function checkProperties(given: Properties): CheckedProperties {
  const blockers = new Set<string>();
  const attempt = <T>(check: () => T, ownRemedy?: string): T | null => {
    try {
      return check();
    } catch (error) {
      const { message } = error as Error;
      const remedy = error instanceof UnsupportedMechanismError ? MECHANISM_REMEDY : ownRemedy;
      blockers.add(remedy === undefined ? message : `${message.replace(/\.?$/, ".")} ${remedy}`);
      return null;
    }
  };
  const properties = attempt(() => asController(resolveConfigProviders(given)));
  if (properties === null) return { blockers: [...blockers], file: null };
  // Each check stops at its first problem, so refused properties are removed before the next one.
  for (const [name, message] of attempt(() => unsupportedProperties(properties)) ?? []) {
    blockers.add(message);
    properties.delete(name);
  }
  const authorizer = { [AUTHORIZER]: properties.get(AUTHORIZER) ?? "" };
  if (attempt(() => controllerConfig(authorizer), AUTHORIZER_REMEDY) === null)
    properties.delete(AUTHORIZER);
  const providers = [...given].filter(([name]) => name.startsWith("config.providers"));
  const file = attempt(() => {
    const read = controllerFileOf(new Map([...providers, ...properties]));
    voterLogin(new Map(Object.entries(read.properties)));
    return read;
  });
  return { blockers: [...blockers], file };
}

function asController(properties: Map<string, string>): Map<string, string> {
  if (!listItems(properties.get("process.roles") ?? "").includes("controller"))
    throw new Error(
      "process.roles does not include controller. Pass only the properties files of controllers.",
    );
  const names = controllerListenerNames(properties);
  const isControllerListener = (listener: string) =>
    names.includes(listener.split(":")[0]?.toUpperCase() ?? "");
  for (const name of ["listeners", "advertised.listeners"].filter((one) => properties.has(one)))
    properties.set(
      name,
      listItems(properties.get(name) ?? "")
        .filter(isControllerListener)
        .join(),
    );
  properties.delete("inter.broker.listener.name");
  return properties.set("process.roles", "controller");
}
