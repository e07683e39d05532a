/**
 * Makes invisible characters visible. Clients choose racks, principals and other names, and could
 * use such characters to imitate another name or to reorder a sentence.
 */

import { options } from "preact";

const HIDDEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;

/** Replaces control, bidirectional and zero-width characters with their code points: "<U+202E>". */
export function revealed(text: string): string {
  return text.replace(
    HIDDEN,
    (character) => `<U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}>`,
  );
}

/**
 * Applies `revealed` to every text node on the page, so that no component can forget it. To show a
 * real line break, render it as a separate text node.
 */
export function revealHiddenCharacters(): void {
  const next = options.vnode;
  options.vnode = (node) => {
    // The props of a text node are its text.
    const text: unknown = node.props;
    if (typeof text === "string" && text !== "\n") Object.assign(node, { props: revealed(text) });
    next?.(node);
  };
}
