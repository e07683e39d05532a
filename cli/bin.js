#!/usr/bin/env node

// Starts the `quorate` command: the built one in the npm package, or the sources in a clone.

import { isClone } from "./requirements.js";

await import(isClone ? "./main.ts" : "../dist/main.js");
