/**
 * Seeds that differ between commits, so that each long run explores new plans and can still be
 * repeated.
 */

/** Lower seeds belong to tests with fixed seeds. */
const FIRST_FREE_SEED = 10_000_000;

/** Returns `count` consecutive seeds. The first seven digits of the commit's hash select them. */
export function seedsOfCommit(commit: string, count: number): number[] {
  if (!/^[0-9a-f]{7}/.test(commit))
    throw new Error(`Expected the hash of a commit, not "${commit}"`);
  const first = FIRST_FREE_SEED + Number.parseInt(commit.slice(0, 7), 16) * count;
  return Array.from({ length: count }, (_, i) => first + i);
}
