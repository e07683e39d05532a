/**
 * Finds the handler of a path in a tree of its segments, each a text or a parameter. When several paths match, the one that
 * was added first is used, whatever its methods are. So there is one handler at most, which Hono calls without its chain of
 * middleware.
 *
 * Hono's own routers pass the same tests but are slower for these routes. RegExpRouter refuses paths such as
 * `/configs:alter`, so SmartRouter falls back to TrieRouter: 2 to 4 µs for each match, against 0.1 µs here for a cached path
 * and 2 to 3 µs for a new one. TrieRouter also returns several handlers for nearly all requests. In `npm run bench -- http`
 * (topic, 32 connections, two pairs of runs) reads reached 0.5 and 0.6 of the throughput of a bare Worker with Hono's
 * router, 0.7 and 0.8 with this one.
 */

import { METHOD_NAME_ALL, type Params, type Result, type Router } from "hono/router";
import { BoundedCache } from "../../../src/base/bounded-cache.ts";

/** The end of a registered path. */
interface Leaf<T> {
  /** The position in the order of registration. */
  readonly order: number;
  /** The names of the parameters, from left to right. */
  readonly names: readonly string[];
  readonly handlers: Map<string, T>;
}

interface Node<T> {
  readonly texts: Map<string, Node<T>>;
  parameter: Node<T> | null;
  leaf: Leaf<T> | null;
}

/** The result of a search. */
interface Found<T> {
  readonly leaf: Leaf<T>;
  readonly values: readonly string[];
}

/** The cached result for a request path. */
interface CachedMatch<T> {
  readonly handlers: Map<string, T>;
  readonly params: Params;
}

/** Requests repeat paths, so results are cached. */
const MAX_CACHED_PATHS = 1000;
const MAX_CACHED_LENGTH = 500;

export class PathRouter<T> implements Router<T> {
  readonly name = "PathRouter";
  readonly #root: Node<T> = newNode();
  readonly #cache = new BoundedCache<string, CachedMatch<T>>(MAX_CACHED_PATHS);
  #count = 0;

  /** Adds a handler for one method of a path. `ALL` handles the methods that have no handler of their own. */
  add(method: string, path: string, handler: T): void {
    this.#cache.clear();
    let node = this.#root;
    const names: string[] = [];
    for (const segment of segmentsOf(path)) {
      if (segment.startsWith(":")) {
        names.push(segment.slice(1));
        node.parameter ??= newNode();
        node = node.parameter;
      } else {
        const known = node.texts.get(segment) ?? newNode();
        node.texts.set(segment, known);
        node = known;
      }
    }
    node.leaf ??= { order: this.#count++, names, handlers: new Map() };
    node.leaf.handlers.set(method, handler);
  }

  match(method: string, path: string): Result<T> {
    const match = this.#cache.get(path) ?? this.#search(path);
    if (match === null) return [[]];
    const { handlers, params } = match;
    const handler = handlers.get(method) ?? handlers.get(METHOD_NAME_ALL);
    return handler === undefined ? [[]] : [[[handler, params]]];
  }

  #search(path: string): CachedMatch<T> | null {
    const found = search(this.#root, segmentsOf(path), 0, []);
    if (found === null) return null;
    const { leaf, values } = found;
    const params: Params = {};
    leaf.names.forEach((name, index) => {
      params[name] = values[index] ?? "";
    });
    const match = { handlers: leaf.handlers, params };
    return path.length > MAX_CACHED_LENGTH ? match : this.#cache.set(path, match);
  }
}

function newNode<T>(): Node<T> {
  return { texts: new Map(), parameter: null, leaf: null };
}

function segmentsOf(path: string): string[] {
  return path.slice(1).split("/");
}

function search<T>(
  node: Node<T>,
  segments: readonly string[],
  index: number,
  values: readonly string[],
): Found<T> | null {
  const segment = segments[index];
  if (segment === undefined) return node.leaf === null ? null : { leaf: node.leaf, values };
  const next = node.texts.get(segment);
  const byText = next === undefined ? null : search(next, segments, index + 1, values);
  if (node.parameter === null || segment === "") return byText;
  const byParameter = search(node.parameter, segments, index + 1, [...values, segment]);
  if (byText === null || byParameter === null) return byText ?? byParameter;
  return byText.leaf.order < byParameter.leaf.order ? byText : byParameter;
}
