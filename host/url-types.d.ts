// The hosts are checked with the types of both Workers and Node. Workers declare the global `URL`
// with plainer iterators than Node's, so Node's functions would not accept it.

type SearchIterator<T> = import("node:url").URLSearchParamsIterator<T>;

interface URLSearchParams {
  entries(): SearchIterator<[string, string]>;
  keys(): SearchIterator<string>;
  values(): SearchIterator<string>;
  [Symbol.iterator](): SearchIterator<[string, string]>;
}
