// Finds the settings in a Wrangler configuration that are invalid, or that would silently have no
// effect. A Worker that embeds Quorate has variables of its own, so unknown names are allowed.

import { isDeepStrictEqual } from "node:util";
import { distance } from "fastest-levenshtein";
import { ADMIN_PRINCIPAL, superUsersProblem } from "../../src/controller/config/administrator.ts";
import { controllerConfig } from "../../src/controller/config/controller-config.ts";
import {
  ignoredProperties,
  unknownPropertyMessage,
} from "../../src/controller/config/properties/ignored-properties.ts";
import { protectiveProperties } from "../../src/controller/config/protective-properties.ts";
import type { Env } from "../../workers/bindings/env.ts";
import {
  readVariable,
  VARIABLE_NAMES,
  variableProblems,
} from "../../workers/bindings/variables.ts";
import { misspelledVariable } from "./misspelled-variables.ts";
import type { Environment, WranglerConfig } from "./wrangler-config.ts";

const PROPERTIES = "CONTROLLER_PROPERTIES";
/** The names that belong in `vars`. */
const VARIABLES: readonly string[] = VARIABLE_NAMES.filter(
  (name) => !["BACKUPS", "BOOTSTRAP_TOKEN", "DELEGATION_TOKEN_SECRET_KEY"].includes(name),
);
/** The edit distance up to which a name counts as misspelled. It covers CONTROLLER_PROPERTY. */
const MAX_TYPOS = 3;

/**
 * Throws at the first mistake, naming the file and the environment. All environments are checked,
 * because Wrangler does not pass `--env` on to its build command.
 */
export function requireValidConfig(path: string, config: WranglerConfig): void {
  for (const { place, environment, top } of environmentsOf(path, config)) {
    const { vars = {} } = environment;
    const problem =
      misplacedSetting(environment, []) ??
      invalidVariable(environment) ??
      misspelledVariable(vars, VARIABLES) ??
      invalidProperty(vars) ??
      objectsProblem(environment, top) ??
      addressProblem({ ...top, ...environment }) ??
      inheritedRoutes(environment, top) ??
      omittedProtection(vars, top.vars ?? {});
    if (problem !== null) throw new Error(`${place}: ${problem}`);
  }
}

/**
 * Describes what is probably a mistake in each environment. We cannot be certain, because a Worker
 * that embeds Quorate may have a trigger of its own, or want to compress its own WebSockets.
 */
export function configWarnings(path: string, config: WranglerConfig): string[] {
  return environmentsOf(path, config).flatMap(({ place, environment, top }) => {
    const {
      triggers = top.triggers,
      compatibility_flags: flags = top.compatibility_flags ?? [],
      r2_buckets: buckets = [],
    } = environment;
    const warnings = [
      Boolean(triggers?.crons?.length) &&
        !buckets.some(({ binding }) => binding === "BACKUPS") &&
        "has a cron trigger but no R2 binding named BACKUPS, so its clusters get no scheduled backups. See docs/operating/backup.md#back-up-to-r2.",
      !flags.includes("no_web_socket_compression") &&
        'allows WebSocket compression, with which 30 KB from a broker can become a message of 30 MB. Add "no_web_socket_compression" to compatibility_flags.',
    ];
    return warnings.filter((text) => text !== false).map((text) => `Warning: ${place} ${text}`);
  });
}

/** The top level, and then each named environment. `place` names it in messages. */
function environmentsOf(path: string, { env = {}, ...top }: WranglerConfig) {
  const named = Object.entries(env).map(([name, environment]) => ({
    place: `${path}, [env.${name}]`,
    environment,
    top,
  }));
  return [{ place: path, environment: top, top }, ...named];
}

/** In TOML, a line belongs to whichever table precedes it, so a setting can end up anywhere. */
function misplacedSetting(table: unknown, parents: readonly string[]): string | null {
  if (typeof table !== "object" || table === null) return null;
  const isVars = parents.at(-1) === "vars";
  for (const [key, value] of Object.entries(table)) {
    const keys = [...parents, key];
    if (VARIABLES.includes(key)) {
      if (isVars) continue;
      return `${key} has no effect ${placeOf(parents)}. Move it to vars.`;
    }
    const problem = misplacedProperty(keys) ?? misplacedSetting(value, keys);
    if (problem !== null) return problem;
  }
  return null;
}

function misplacedProperty(keys: readonly string[]): string | null {
  // Without quotes, TOML turns a name with dots into nested tables.
  const start = keys.findIndex((_, index) => isProperty(keys.slice(index).join(".")));
  if (start < 0) return null;
  const parents = keys.slice(0, start);
  const variable = parents.find((_, index) => parents[index - 1] === "vars");
  // The Worker may keep Kafka properties for its own purposes, such as the configs of its topics.
  if (variable !== undefined && !isMeantForControllers(variable)) return null;
  return `${keys.slice(start).join(".")} has no effect ${placeOf(parents)}. Move it to vars.${PROPERTIES}.`;
}

function isMeantForControllers(variable: string): boolean {
  const name = variable.toUpperCase();
  return name.startsWith("CONTROLLER") || distance(name, PROPERTIES) <= MAX_TYPOS;
}

function isProperty(name: string): boolean {
  return name.includes(".") && ignoredProperties(new Map([[name, ""]]), null).unknown.length === 0;
}

function placeOf(parents: readonly string[]): string {
  return parents.length === 0 ? "at the top level" : `in ${parents.join(".")}`;
}

/** Checks the variables, and any other binding that has the name of one, as the Worker does. */
function invalidVariable({
  vars,
  r2_buckets: buckets = [],
  ...others
}: Environment): string | null {
  const settings: readonly unknown[] = Object.values(others).flat();
  // Like a real binding, a Map is neither text nor a table.
  const standIns = [
    ...settings.map((one) => [Object(one).binding, new Map()]),
    ...buckets.map(({ binding }) => [binding, Object.assign(new Map(), { head: () => null })]),
  ];
  return variableProblems({ ...vars, ...Object.fromEntries(standIns) })[0] ?? null;
}

function invalidProperty(vars: Env): string | null {
  const given = readVariable(vars, PROPERTIES);
  const [unknown] = ignoredProperties(new Map(Object.entries(given)), null).unknown;
  if (unknown !== undefined) return unknownPropertyMessage(unknown);
  return superUsersProblem(controllerConfig(given), ADMIN_PRINCIPAL);
}

function objectsProblem(environment: Environment, top: Environment): string | null {
  const { durable_objects: own, name: worker } = environment;
  for (const binding of ["REGISTRY", "CONTROLLER"]) {
    const found = own?.bindings?.find(({ name }) => name === binding);
    if (found === undefined) return `the Durable Object binding ${binding} is missing`;
    if (found.script_name !== undefined && found.script_name !== worker)
      return `the binding ${binding} has a script_name, so its objects would ignore this Worker's properties, such as the authorizer. Remove script_name, or run all of Quorate in the other Worker: see docs/getting-started/embedding.md#through-a-service-binding.`;
  }
  // Wrangler warns of other keys that an environment does not inherit, but not of this one.
  if (own?.code_update_strategy === undefined && top.durable_objects?.code_update_strategy)
    return 'environments do not inherit code_update_strategy, so running controllers would keep their old code and properties for five minutes after a deployment. Add `code_update_strategy = { mode = "immediate" }` to its durable_objects.';
  return null;
}

/** Takes the keys that an environment has inherited too. */
function addressProblem({ route, routes = [], workers_dev: isOn }: Environment): string | null {
  if (isOn !== undefined || (!route && routes.length === 0)) return null;
  return "with a route, Wrangler turns off the workers.dev address, which cuts off every bridge and client that uses it. Add `workers_dev = true` above the first table, or `workers_dev = false` if nothing uses that address. See docs/operating/cloudflare-production.md#change-the-workers-address.";
}

/** Wrangler only warns of this, and then goes on with the deployment. */
function inheritedRoutes(own: Environment, { route, routes = [] }: Environment): string | null {
  if (own.route !== undefined || own.routes !== undefined) return null;
  if (!route && routes.length === 0) return null;
  return "this environment inherits the top level's routes, so deploying it would send the top level's bridges and clients to a Worker that does not have their clusters. Give it its own `routes`, or `routes = []`.";
}

/** Finds protective properties that the top level sets and an environment forgets to repeat. */
function omittedProtection(vars: Env, topVars: Env): string | null {
  const own = readVariable(vars, PROPERTIES);
  const top = readVariable(topVars, PROPERTIES);
  const ownEffects = protectiveProperties(controllerConfig(own));
  const omitted = [...protectiveProperties(controllerConfig(top))]
    .filter(([name, effect]) => !isDeepStrictEqual(effect, ownEffects.get(name)))
    .map(([name]) => name)
    .filter((name) => name in top && !(name in own));
  if (omitted.length === 0) return null;
  return `environments do not inherit properties, so this one lacks ${omitted.join(", ")}. Set each in its vars.${PROPERTIES}. To differ from the top level on purpose, give another value, or "" for no authorizer or super users.`;
}
