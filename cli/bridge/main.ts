#!/usr/bin/env node

// `quorate bridge` as a program of its own, which `npm run build` bundles into one file.

import "../node-version.js";
import { Command } from "commander";
import { withConventions } from "../command/command-tree.ts";
import { exitWithError } from "../command/exit-status.ts";
import { defineBridgeCommand } from "./bridge-command.ts";

withConventions(defineBridgeCommand(new Command("quorate-bridge")))
  .parseAsync()
  .catch(exitWithError);
