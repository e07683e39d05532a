/**
 * Leads back to the address at which the user was asked to sign in. The link that `npm start`
 * prints names no screen, and usually opens in a new tab, so the address waits in local storage.
 */

import { baseUrl, here, navigate } from "./location.ts";
import { stored } from "./preferences.ts";

/** After this time, the user has probably opened the link for something else. */
const KEPT_MS = 15 * 60_000;

/** The time of expiry and the address, separated by a space. */
const kept = stored("localStorage", `return ${baseUrl}`);

export function keepAddress(): void {
  kept.value = `${Date.now() + KEPT_MS} ${here({})}`;
}

export function forgetAddress(): void {
  kept.value = "";
}

/** Goes to the kept address, unless the current one names a screen or a moment itself. */
export function returnToAddress(): void {
  const [untilMs, address] = kept.value.split(" ");
  const isBare = location.href.replace(/\/$/, "") === baseUrl;
  if (isBare && address !== undefined && Date.now() < Number(untilMs)) navigate(address, "replace");
  forgetAddress();
}
