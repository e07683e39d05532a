// `quorate-health [alive]` in the image: exits with 0 if the controller is ready, or only alive.
// Probes run it every few seconds, so it is a small program of its own.

import { containerHealth } from "./health.ts";

void containerHealth(process.env).then(({ isAlive, isReady, sentence }) => {
  console.log(sentence);
  process.exitCode = (process.argv[2] === "alive" ? isAlive : isReady) ? 0 : 1;
});
