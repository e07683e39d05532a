/** Checks that a quantity levels off during a run. */

/**
 * The last third may exceed the middle one by this factor. The first third is the time to reach the
 * level.
 */
const MAX_GROWTH = 1.1;

/**
 * The median of each third of samples at equal intervals. Medians ignore single peaks, as before a
 * garbage collection.
 */
export function mediansOfThirds(samples: readonly number[]): number[] {
  return [0, 1, 2].map((third) => {
    const part = samples.slice((third * samples.length) / 3, ((third + 1) * samples.length) / 3);
    return part.toSorted((a, b) => a - b)[Math.floor(part.length / 2)] ?? Number.NaN;
  });
}

/** Too few samples are a violation too. */
export function growthViolations(name: string, samples: readonly number[]): string[] {
  const [, middle, last] = mediansOfThirds(samples);
  if (last! <= MAX_GROWTH * middle!) return [];
  return [`${name} does not level off: ${middle} in the middle third, ${last} in the last`];
}
