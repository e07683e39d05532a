/** Limits how long a test waits for a promise. */

/** The result of a promise, or `otherwise` when it fails or takes longer than `ms`. */
export async function withTimeout<T>(ms: number, question: Promise<T>, otherwise: T): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<T>((resolve) => {
    timer = setTimeout(() => resolve(otherwise), ms);
  });
  try {
    return await Promise.race([question.catch(() => otherwise), late]);
  } finally {
    clearTimeout(timer);
  }
}
