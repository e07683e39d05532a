// Translates the regular expressions of `java.util.regex.Pattern` to JavaScript. Letter case and
// character classes are spelled out, because JavaScript's flag `i` also folds letters outside
// ASCII, and would give a principal to a subject that Java refuses.

const LINE_END = String.raw`[\n\r\x85\u2028\u2029]`;
const TEXT_END = String.raw`(?=(?:\r\n|${LINE_END})?$)`;
const ANCHORS: Readonly<Record<string, string>> = {
  $: TEXT_END,
  "\\Z": TEXT_END,
  "\\z": "$",
  "\\A": "^",
};
/** The members of the predefined classes, and of the POSIX classes, which contain only ASCII. */
const CLASSES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    d: "0-9",
    w: "a-zA-Z0-9_",
    s: String.raw` \t-\r`,
    h: String.raw` \t\xa0\u1680\u180e\u2000-\u200a\u202f\u205f\u3000`,
    v: String.raw`\n-\r\x85\u2028\u2029`,
    Lower: "a-z",
    Upper: "A-Z",
    Alpha: "a-zA-Z",
    Digit: "0-9",
    Alnum: "a-zA-Z0-9",
    XDigit: "0-9a-fA-F",
    Punct: "!-/:-@[-`{-~",
    Graph: "!-~",
    Print: " -~",
    Blank: String.raw` \t`,
    Space: String.raw` \t-\r`,
    Cntrl: String.raw`\x00-\x1f\x7f`,
    ASCII: String.raw`\x00-\x7f`,
    IsAlphabetic: String.raw`\p{Alphabetic}`,
    IsLetter: String.raw`\p{L}`,
    IsDigit: String.raw`\p{Nd}`,
  }),
);
const CONTROL_CODES: Readonly<Record<string, number>> = { a: 7, t: 9, n: 10, f: 12, r: 13, e: 27 };
const ASCII_LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
/** The bit in which the two cases of an ASCII letter differ. */
const CASE_BIT = 0x20;

/**
 * Returns a global expression with the same groups. Throws a SyntaxError for an invalid pattern,
 * and for syntax without a translation: possessive quantifiers, atomic groups, Unicode blocks, and
 * flags other than `i` and `s`.
 */
export function javaPattern(pattern: string): RegExp {
  const unquoted = pattern.replace(/\\Q(.*?)(?:\\E|$)|\\./gs, (text, quoted?: string) =>
    quoted === undefined
      ? text
      : quoted.replace(/./gsu, (one) => `\\x{${codeOf(one).toString(16)}}`),
  );
  return new RegExp(new Translator(unquoted).translate(), "gu");
}

class Translator {
  #rest: string;
  #flags = "";
  /** The flags that apply again at the end of each open group. */
  readonly #outerFlags: string[] = [];

  constructor(pattern: string) {
    this.#rest = pattern;
  }

  translate(): string {
    let source = "";
    while (this.#rest !== "") source += this.#groupBoundary() ?? this.#term();
    return source;
  }

  get #ignoresCase(): boolean {
    return this.#flags.includes("i");
  }

  #groupBoundary(): string | null {
    if (this.#take(/^\)/)) {
      this.#flags = this.#outerFlags.pop() ?? "";
      return ")";
    }
    const withFlags = this.#take(/^\(\?([is]*)(?:-([is]*))?([:)])/);
    if (withFlags !== null) {
      const [, added = "", removed = "", end] = withFlags;
      if (end === ":") this.#outerFlags.push(this.#flags);
      this.#flags = [...this.#flags, ...added].filter((flag) => !removed.includes(flag)).join("");
      return end === ":" ? "(?:" : "";
    }
    const opening = this.#take(/^\((?:\?<?[=!]|\?<\w+>)?/)?.[0] ?? null;
    if (opening !== null) this.#outerFlags.push(this.#flags);
    return opening;
  }

  #term(): string {
    const operator = this.#take(/^(?:[|*+?^$]|\{[\d,]*\}?|\\[bBAzZ])/)?.[0];
    if (operator !== undefined) return ANCHORS[operator] ?? operator;
    const backReference = this.#ignoresCase ? null : this.#take(/^\\(?:[1-9]\d*|k<\w+>)/);
    if (backReference !== null) return backReference[0];
    if (this.#take(/^\./)) return this.#flags.includes("s") ? "[^]" : `(?:(?!${LINE_END})[^])`;
    return this.#characterClass() ?? this.#range(this.#character());
  }

  #characterClass(): string | null {
    if (this.#take(/^\[/)) return this.#bracketClass();
    const match = this.#take(/^\\(?:([dwshv])|(p)(?:\{(\w+)\}|(\w)))/i);
    if (match === null) return null;
    const letter = match[1] ?? match[2] ?? "";
    const members = this.#membersOf(match[3] ?? match[4] ?? letter.toLowerCase());
    return letter === letter.toUpperCase() ? `[^${members}]` : `[${members}]`;
  }

  #membersOf(name: string): string {
    if (this.#ignoresCase && /^(Lower|Upper)$/.test(name)) return this.#membersOf("Alpha");
    if (this.#ignoresCase && /^(Is)?L[lut]$/.test(name)) return this.#membersOf("LC");
    const category = /^(?:Is)?(\w\w?)$/.exec(name)?.[1];
    return CLASSES.get(name) ?? `\\p{${category ?? `Script=${name.replace(/^Is/, "")}`}}`;
  }

  /**
   * A class is an intersection of unions. Each union becomes a lookahead, so that overlapping
   * members cause no backtracking.
   */
  #bracketClass(): string {
    const isNegated = this.#take(/^\^/) !== null;
    let conditions = "";
    do {
      if (/^&&/.test(this.#rest)) throw new SyntaxError("an intersection lacks an operand");
      const members = [this.#member()];
      while (!/^(\]|&&)/.test(this.#rest)) members.push(this.#member());
      conditions += `(?=${members.join("|")})`;
    } while (this.#take(/^&&(?![\]&])/));
    if (!this.#take(/^\]/)) throw new SyntaxError("an intersection lacks an operand");
    return isNegated ? `(?:(?!${conditions})[^])` : `(?:${conditions}[^])`;
  }

  #member(): string {
    const nested = this.#characterClass();
    if (nested !== null) return nested;
    const first = this.#character();
    return this.#range(first, this.#take(/^-(?![[\]])/) ? this.#character() : first);
  }

  #range(first: number, last = first): string {
    const otherCases = [...(this.#ignoresCase ? ASCII_LETTERS : "")].filter((letter) => {
      const code = codeOf(letter) ^ CASE_BIT;
      return first <= code && code <= last;
    });
    return `[\\u{${first.toString(16)}}-\\u{${last.toString(16)}}${otherCases.join("")}]`;
  }

  /** Returns the code point. */
  #character(): number {
    const hex = this.#take(/^\\(?:x\{\p{AHex}+\}|x\p{AHex}{2}|u(?![dD][89a-fA-F])\p{AHex}{4})/u);
    if (hex !== null) return Number.parseInt(hex[0].replace(/\P{AHex}/gu, ""), 16);
    const octal = this.#take(/^\\0([0-3]?[0-7]{1,2})/)?.[1];
    if (octal !== undefined) return Number.parseInt(octal, 8);
    const control = CONTROL_CODES[this.#take(/^\\([atnfre])/)?.[1] ?? ""];
    if (control !== undefined) return control;
    const literal = this.#take(/^(?:\\([^a-zA-Z\d])|[^\\])/u);
    if (literal === null) throw new SyntaxError("an escape is unknown, or a class is not closed");
    return codeOf(literal[1] ?? literal[0]);
  }

  #take(token: RegExp): RegExpExecArray | null {
    const match = token.exec(this.#rest);
    if (match !== null) this.#rest = this.#rest.slice(match[0].length);
    return match;
  }
}

function codeOf(character: string): number {
  return character.codePointAt(0) as number;
}
