/**
 * `npm run generate` writes the generated sources and pages. With the argument `pictures` it writes the pictures of the console
 * instead, and with `interface` the names that later releases must keep.
 */

import { writeFileSync } from "node:fs";
import { clientSource } from "./client-source.ts";
import { referencePages } from "./reference/reference-pages.ts";
import { RECORDED_INTERFACE, stableInterface } from "./reference/stable-interface.ts";

if (process.argv[2] === "pictures") {
  // By URL, because that file is checked with the types of the browser.
  await import(new URL("pictures.ts", import.meta.url).href);
} else if (process.argv[2] === "interface") {
  writeFileSync(RECORDED_INTERFACE, stableInterface());
} else {
  for (const [name, page] of Object.entries(referencePages())) {
    writeFileSync(new URL(`../docs/${name}`, import.meta.url), page);
  }
  for (const [name, source] of Object.entries(clientSource())) {
    writeFileSync(new URL(`../client/${name}`, import.meta.url), source);
  }
  const { COMMAND_REFERENCE, commandReference } = await import("./command-reference.ts");
  writeFileSync(COMMAND_REFERENCE, commandReference());
}
