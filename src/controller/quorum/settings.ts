/** What does not change while a formatted controller runs. */

import type { TokenHmacs } from "../../state/credentials/token-hmacs.ts";
import type { FormatDocument } from "../api/api.ts";
import type { ControllerConfig } from "./controller-config.ts";

export interface Settings {
  readonly controllerId: number;
  readonly document: FormatDocument;
  readonly config: ControllerConfig;
  /** Null when delegation tokens are switched off. */
  readonly tokenHmacs: TokenHmacs | null;
}
