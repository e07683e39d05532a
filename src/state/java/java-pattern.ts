/**
 * Checks whether Java would accept a regular expression. We replace the syntax that only Java has,
 * and then let JavaScript compile the result.
 */

/** Constructs that only Java has, each with an equivalent that JavaScript accepts. */
const REWRITINGS: readonly (readonly [RegExp, string])[] = [
  // Quoted text.
  [/\\Q[\s\S]*?(?:\\E|$)/g, "q"],
  // Named character classes, and the anchors and escapes that JavaScript lacks.
  [/\\[pP](?:\{\w+(?:=\w+)?\}|[A-Z])/g, "\\w"],
  [/\\[AzZGhHRXVae]/g, "\\w"],
  // Flags, atomic groups and possessive quantifiers.
  [/\(\?[idmsuxU]*(?:-[idmsuxU]+)?([:)])/g, "(?:$1"],
  [/\(\?>/g, "(?:"],
  [/([*+?}])\+/g, "$1"],
];

/** An approximation: rare constructs on which the two languages differ are misjudged. */
export function isJavaPattern(pattern: string): boolean {
  let rewritten = pattern;
  for (const [construct, instead] of REWRITINGS) {
    rewritten = rewritten.replace(construct, instead);
  }
  rewritten = rewritten.replaceAll("(?:)", "").replaceAll("(?::", "(?:");
  return !hasBareBrace(rewritten) && compiles(rewritten);
}

/** In Java an unescaped '{' outside of a class always begins a quantifier. */
function hasBareBrace(pattern: string): boolean {
  // Let an unclosed "[" match to the end. Otherwise many of them would take quadratic time.
  const outside = pattern.replace(/\\./g, "e").replace(/\[[^\]]*(?:\]|$)/g, "c");
  return /\{/.test(outside.replace(/[^*+?{(|]\{\d+(?:,\d*)?\}/g, "q"));
}

function compiles(pattern: string): boolean {
  try {
    new RegExp(pattern);
    return true;
  } catch {
    return false;
  }
}
