// Lets the commands that keep printing notice that a read takes long.

/** Whether a promise is still pending after a time. Returns as soon as it settles. */
export function isPending(promise: Promise<unknown>, afterMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, afterMs, true);
    const settled = (): void => {
      clearTimeout(timer);
      resolve(false);
    };
    promise.then(settled, settled);
  });
}
