/** Compares hashes of secrets. */

/** Takes constant time: it depends on the length of `known` only. */
export function isSameHash(known: Uint8Array, presented: Uint8Array): boolean {
  let difference = known.length ^ presented.length;
  for (let index = 0; index < known.length; index++) {
    difference |= (known[index] ?? 0) ^ (presented[index] ?? 0);
  }
  return difference === 0;
}
