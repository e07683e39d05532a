/** Writes the generated sources (`npm run generate`), or the pictures of the README (`npm run generate -- pictures`). */

import { writeFileSync } from "node:fs";
import { clientSource } from "./client-source.ts";

if (process.argv[2] === "pictures") {
  // By URL, because that file is checked with the types of the browser.
  await import(new URL("pictures.ts", import.meta.url).href);
} else {
  for (const [name, source] of Object.entries(clientSource())) {
    writeFileSync(new URL(`../src/client/generated/${name}`, import.meta.url), source);
  }
  const { COMMAND_REFERENCE, commandReference } = await import("./command-reference.ts");
  writeFileSync(COMMAND_REFERENCE, commandReference());
}
