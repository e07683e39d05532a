/** The settings that are stored in the browser rather than in the URL. */

import { type Signal, signal } from "@preact/signals";

/**
 * A signal that is kept in web storage; empty if unset. Where storage is blocked it lasts as long
 * as the page.
 */
export function stored(area: "localStorage" | "sessionStorage", name: string): Signal<string> {
  const key = `quorate.${name}`;
  try {
    const value = signal(window[area].getItem(key) ?? "");
    value.subscribe((text) =>
      text === "" ? window[area].removeItem(key) : window[area].setItem(key, text),
    );
    return value;
  } catch {
    return signal("");
  }
}

/** "light" or "dark"; empty for the theme of the system. */
export const theme = stored("localStorage", "theme");
/** "off" disables the single-key shortcuts (WCAG 2.1.4). */
export const shortcutMode = stored("localStorage", "shortcuts");

theme.subscribe((name) => {
  document.documentElement.style.colorScheme = name;
});
