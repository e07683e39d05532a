// The container image's `quorate-health` program. It exits with 0 if the controller is ready or,
// given the argument `alive`, if it responds at all. Probes run it every few seconds, so it is kept
// small and separate from `quorate`.

import { containerHealth } from "./health.ts";

void containerHealth(process.env).then(({ isAlive, isReady, sentence }) => {
  console.log(sentence);
  process.exitCode = (process.argv[2] === "alive" ? isAlive : isReady) ? 0 : 1;
});
