#!/usr/bin/env node

// `quorate bridge` as a program of its own, which `npm run build` bundles into one file.

import { Command } from "commander";
import { exitWithError } from "../command/explain.ts";
import { defineBridgeCommand } from "./bridge-command.ts";

defineBridgeCommand(new Command("quorate-bridge").showHelpAfterError())
  .parseAsync()
  .catch(exitWithError);
