/** The structure of the sources: imports go in one direction. */

import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
const IMPORT = /^(?:import|export) [^;]*?from "(\.[^"]+)"/gm;
/** The path of a source file in a string, relative to its file or to the root. */
const PATH = /"([\w./-]+\.tsx?)"/g;
/** A line of a comment. A `biome-ignore` cannot continue on another line. */
const COMMENT = /^ *(\/\/|\/?\*)(?! biome-ignore)/;

type Graph = ReadonlyMap<string, ReadonlySet<string>>;

function filesBelow(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.tsx?$/.test(entry.name))
    .map(({ parentPath, name }) => relative(ROOT, join(parentPath, name)));
}

function importsOf(file: string): string[] {
  const source = readFileSync(join(ROOT, file), "utf8");
  return [...source.matchAll(IMPORT)].map(([, path = ""]) => join(dirname(file), path));
}

const imports: Graph = new Map(
  ["src", "client", "workers", "host", "cli", "console"]
    .flatMap(filesBelow)
    .map((file) => [file, new Set(importsOf(file))]),
);

/**
 * The same graph with each file replaced by its folder. A folder below `depth` counts as its
 * ancestor of that depth.
 */
function folderImports(depth: number): Graph {
  const folderOf = (file: string) => dirname(file).split("/").slice(0, depth).join("/");
  const folders = new Map<string, Set<string>>();
  for (const [file, imported] of imports) {
    const folder = folderOf(file);
    const known = folders.get(folder) ?? new Set();
    folders.set(folder, known);
    for (const one of imported) if (folderOf(one) !== folder) known.add(folderOf(one));
  }
  return folders;
}

/** The first cycle that a depth-first search finds, in import order; empty when there is none. */
function cycleIn(graph: Graph): string[] {
  const done = new Set<string>();
  const search = (node: string, path: readonly string[]): string[] => {
    if (path.includes(node)) return [...path.slice(path.indexOf(node)), node];
    if (done.has(node)) return [];
    for (const next of graph.get(node) ?? []) {
      const cycle = search(next, [...path, node]);
      if (cycle.length > 0) return cycle;
    }
    done.add(node);
    return [];
  };
  for (const node of graph.keys()) {
    const cycle = search(node, []);
    if (cycle.length > 0) return cycle;
  }
  return [];
}

test("no file imports itself through other files, not even for types", () => {
  expect(cycleIn(imports)).toEqual([]);
});

test.each([1, 2, 3, 4, 5])(
  "no folder of depth %i imports itself through other folders",
  (depth) => {
    expect(cycleIn(folderImports(depth))).toEqual([]);
  },
);

test("no folder has more than 30 source files", () => {
  const folders = Map.groupBy(imports.keys(), dirname);
  expect([...folders].filter(([, files]) => files.length > 30).map(([name]) => name)).toEqual([]);
});

/** The formatter does not wrap comments. */
test("no comment is wider than the formatter's lines", () => {
  const { lineWidth } = JSON.parse(readFileSync(join(ROOT, "biome.json"), "utf8")).formatter;
  const files = [...imports.keys(), ...filesBelow("test")];
  const tooWide = files
    .filter((file) => !file.includes("generated"))
    .flatMap((file) =>
      readFileSync(join(ROOT, file), "utf8")
        .split("\n")
        .filter((line) => line.length > lineWidth && COMMENT.test(line))
        .map((line) => `${file}: ${line.trim()}`),
    );
  expect(tooWide).toEqual([]);
});

/** The benchmarks and the tests share only the harness. */
test.each([
  ["the tests", /^test\/(?!bench\/|harness\/)/, /^test\/bench\//],
  ["the benchmarks", /^test\/bench\//, /^test\/(?!bench\/|harness\/)/],
  ["the harness", /^test\/harness\//, /^test\/(?!harness\/)/],
])("no file of %s imports or starts a file of the others", (_, own, forbidden) => {
  const references = filesBelow("test")
    .filter((file) => own.test(file))
    .flatMap((file) => {
      const paths = readFileSync(join(ROOT, file), "utf8").matchAll(PATH);
      return [...paths].map(([, path = ""]) => ({
        file,
        target: path.startsWith(".") ? join(dirname(file), path) : path,
      }));
    });
  expect(references.length).toBeGreaterThan(0);
  expect(references.filter(({ target }) => forbidden.test(target))).toEqual([]);
});

test("a cycle between three folders is found", () => {
  const graph = new Map([
    ["a", new Set(["b"])],
    ["b", new Set(["c", "d"])],
    ["c", new Set<string>()],
    ["d", new Set(["b"])],
  ]);
  expect(cycleIn(graph)).toEqual(["b", "d", "b"]);
});
