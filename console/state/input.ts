/** Reads what users type into filters and searches, including names as we print them. */

/** The name in "orders" or "topic orders". */
export function topicNameOf(text: string): string {
  return text.trim().replace(/^topic\s+/i, "");
}

/** Why no topic's name begins with this text; null if one can. */
export function topicNameProblem(name: string): string | null {
  return /^[\w.-]*$/.test(name)
    ? null
    : `"${name}" is not a topic name. Names contain only letters, digits, ".", "_" and "-".`;
}

/** Whether a text contains what the user searches for, whatever its case and spacing. */
export function contains(text: string, search: string): boolean {
  const plain = (one: string): string => one.trim().replace(/\s+/g, " ").toLowerCase();
  return plain(text).includes(plain(search));
}

/**
 * The token in a text that was pasted with its surroundings: a header, a shell variable or a
 * sign-in link. Undefined if the text cannot be a token.
 */
export function tokenOf(text: string): string | undefined {
  const pasted =
    /^(?:.*#token=|(?:authorization: *)?bearer +|(?:export )?\w*TOKEN=)?(['"]?)([!-~]+)\1$/i;
  return pasted.exec(text)?.[2];
}
