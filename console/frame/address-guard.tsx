/** Checks the parameters in the URL, so that no screen silently ignores one. */

import type { ComponentChildren } from "preact";
import { Heading } from "../parts/layout.tsx";
import { PARTITION_STATES } from "../parts/partition-table.tsx";
import { allParams, here, path } from "../state/location.ts";

const COMMON_PARAMS = "at tz span";
/** By the first part of the path. */
const SCREEN_PARAMS: Readonly<Record<string, string>> = {
  "": "open",
  log: "topic broker type view before open",
  topics: "q state rows steps",
  brokers: "q count rows steps",
  compare: "from to q type limit rows snapshots incidents",
  docs: "q operation",
};
const OFFSET_PARAMS = ["at", "before", "open"];
const COUNT_PARAMS = ["span", "rows", "steps", "limit"];
const CHOICES: Readonly<Record<string, readonly string[]>> = {
  tz: ["local", "UTC"],
  view: ["records"],
  state: PARTITION_STATES.map(({ state }) => state),
};

/** What a parameter must be, if its value is something else. A screen checks its own filters. */
function expectationOf(name: string, value: string): string | null {
  if (allParams.value.some(([other, text]) => other === name && text !== value))
    return "given only once";
  if (OFFSET_PARAMS.includes(name) && !/^\d{1,15}$/.test(value)) return "an offset, such as 68";
  if (COUNT_PARAMS.includes(name) && !/^[1-9]\d{0,14}$/.test(value)) return "a positive number";
  return CHOICES[name]?.includes(value) === false ? CHOICES[name].join(" or ") : null;
}

/** Shows its children, unless a parameter cannot be read. */
export function AddressGuard({ children }: { children: ComponentChildren }) {
  const screen = path.value.split("/")[1] ?? "";
  const names = `${COMMON_PARAMS} ${SCREEN_PARAMS[screen] ?? ""}`.split(" ");
  const given = allParams.value.filter(([, value]) => value !== "");
  for (const [name, value] of given) {
    const expected = names.includes(name) ? expectationOf(name, value) : null;
    if (expected === null) continue;
    return (
      <Heading
        title={`Cannot read "${name}=${value}" in the address`}
        about={`The parameter ${name} must be ${expected}.`}
      >
        <a class="button" href={here({ [name]: undefined })}>
          Continue without it
        </a>
      </Heading>
    );
  }
  const unknown = given.filter(([name]) => !names.includes(name));
  return (
    <>
      {unknown.length > 0 && (
        <p class="problem" role="alert">
          This screen ignores {unknown.map(([name, value]) => `"${name}=${value}"`).join(" and ")}{" "}
          in the address.
        </p>
      )}
      {children}
    </>
  );
}
