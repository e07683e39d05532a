/** Starts the installed Chromium. Unlike `browser/`, this file needs no types of the DOM. */

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium } from "playwright-core";

export function launchChromium(): Promise<Browser> {
  return chromium.launch({ executablePath: chromiumPath(), args: ["--disable-gpu"] });
}

function chromiumPath(): string {
  const candidates = String(process.env.PATH ?? "")
    .split(delimiter)
    .flatMap((folder) =>
      ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"].map((name) =>
        join(folder, name),
      ),
    );
  const path = process.env.CHROMIUM ?? candidates.find(existsSync);
  if (path === undefined)
    throw new Error(
      "Cannot find Chromium. Install it (Debian: apt-get install chromium-headless-shell), or set CHROMIUM to its path.",
    );
  return path;
}
