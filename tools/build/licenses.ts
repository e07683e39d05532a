// The notices that must accompany the code in a bundle.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Metafile } from "esbuild";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** The licence of an installed library, under a heading with its name. */
export function licenseOf(library: string): string {
  const folder = join("node_modules", library);
  const name = readdirSync(join(ROOT, folder)).find((one) => /^license/i.test(one)) ?? "LICENSE";
  return section(library, join(folder, name));
}

/**
 * A comment for the end of a script that is distributed on its own. It contains the project's
 * `ownFiles`, and the licences of the libraries that esbuild has put into the script.
 */
export function licenseComment({ outputs }: Metafile, ownFiles: readonly string[] = []): string {
  const libraries = Object.values(outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []);
  const sections = [
    ...ownFiles.map((name) => section(name, name)),
    ...[...new Set(libraries)].sort().map(licenseOf),
  ];
  return `\n${sections.join("\n").replaceAll(/^/gm, "// ")}\n`;
}

function section(title: string, path: string): string {
  return `===== ${title} =====\n\n${readFileSync(join(ROOT, path), "utf8")}`;
}
