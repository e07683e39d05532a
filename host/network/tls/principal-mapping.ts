// `ssl.principal.mapping.rules` (KIP-371): maps the subject of a client certificate to a user name.

import { javaPattern } from "./java-pattern.ts";
import { type Property, propertyError } from "./tls-properties.ts";

/** Returns null if no rule matches. */
export type PrincipalMapping = (subject: string) => string | null;

const PART = String.raw`((?:\\.|[^\\/])*)`;
const RULE = new RegExp(String.raw`\s*(?:(DEFAULT)|RULE:${PART}/${PART}/([LU]?))?\s*(?:,|$)`, "y");

/** Throws for a malformed rule, and for a pattern that `javaPattern` cannot translate. */
export function principalMapping(property: Property): PrincipalMapping {
  const rules: PrincipalMapping[] = [];
  const text = property.value;
  for (let index = 0; index < text.length; index = RULE.lastIndex) {
    RULE.lastIndex = index;
    const match = RULE.exec(text);
    if (match === null) {
      const expected = "DEFAULT or RULE:pattern/replacement/[LU]";
      throw propertyError(property, `expected ${expected}, not ${text.slice(index).trim()}`);
    }
    const [, isDefault, pattern, replacement = "", letterCase = ""] = match;
    if (isDefault !== undefined) rules.push((subject) => subject);
    else if (pattern !== undefined)
      rules.push(rule(compile(pattern, property), replacement, letterCase));
  }
  return (subject) => rules.reduce<string | null>((name, next) => name ?? next(subject), null);
}

function compile(pattern: string, property: Property): RegExp {
  try {
    return javaPattern(pattern);
  } catch {
    throw propertyError(
      property,
      `${pattern} is invalid, or uses syntax that only Java has. Rewrite it as "Principals" in docs/operating/tls.md describes`,
    );
  }
}

/**
 * As in Kafka, the pattern must match the whole subject, and then each of its occurrences is
 * replaced.
 */
function rule(pattern: RegExp, replacement: string, letterCase: string): PrincipalMapping {
  const whole = new RegExp(`^(?:${pattern.source})$`, "u");
  const groupCount = (new RegExp(`${pattern.source}|`, "u").exec("") as RegExpExecArray).length - 1;
  const template = replacementTemplate(replacement, groupCount);
  return (subject) => {
    if (!whole.test(subject)) return null;
    const name = subject.replace(pattern, template);
    if (letterCase === "") return name;
    return letterCase === "L" ? name.toLowerCase() : name.toUpperCase();
  };
}

/**
 * Translates Java's replacement syntax. A reference to a group that does not exist is literal text,
 * as in Kafka.
 */
function replacementTemplate(replacement: string, groupCount: number): string {
  const token = /\\(.)|\$\{(\w+)\}|\$(\d+)|\$/g;
  return replacement.replace(token, (text, escaped?: string, name?: string, digits?: string) => {
    if (name !== undefined) return `$<${name}>`;
    if (digits === undefined) return (escaped ?? text).replace("$", "$$$$");
    const length = Number(digits.slice(0, 2)) <= groupCount ? 2 : 1;
    const group = Number(digits.slice(0, length));
    if (group > groupCount) return `$${text}`;
    return `$${group === 0 ? "&" : String(group).padStart(2, "0")}${digits.slice(length)}`;
  });
}
