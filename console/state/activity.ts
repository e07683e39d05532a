/**
 * Whether the tab is in use. A hidden or idle tab sends no requests, because each one costs money
 * on Cloudflare.
 */

import { computed, effect, signal } from "@preact/signals";

const IDLE_AFTER_MS = 30 * 60_000;

const isVisible = signal(!document.hidden);
export const isIdle = signal(false);
export const isActive = computed(() => isVisible.value && !isIdle.value);
/** The time, updated every second. */
export const nowMs = signal(Date.now());

export function monitorActivity(): void {
  let usedMs = Date.now();
  for (const type of ["visibilitychange", "keydown", "pointerdown", "pointermove", "wheel"]) {
    document.addEventListener(type, () => {
      usedMs = Date.now();
      // The timers of a hidden tab run rarely.
      if (!isActive.value) nowMs.value = usedMs;
      isVisible.value = !document.hidden;
      isIdle.value = false;
    });
  }
  setInterval(() => {
    nowMs.value = Date.now();
    isIdle.value = nowMs.value - usedMs > IDLE_AFTER_MS;
  }, 1000);
}

/** Resolves when a condition on signals is true in an active tab, or when `stop` aborts. */
export async function whenActive(stop?: AbortSignal, condition = () => true): Promise<void> {
  if (stop?.aborted) return;
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const dispose = effect(() => {
    if (isActive.value && condition()) resolve(null);
  });
  stop?.addEventListener("abort", resolve);
  await promise;
  stop?.removeEventListener("abort", resolve);
  dispose();
}
