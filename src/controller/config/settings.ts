/** The identity and configuration of a formatted controller. */

import type { TokenHmacs } from "../../state/credentials/token-hmacs.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import type { ControllerConfig } from "./controller-config.ts";
import type { Membership } from "./membership.ts";

export interface Settings {
  readonly controllerId: number;
  readonly document: FormatDocument;
  readonly membership: Membership;
  /** `PropertyKeeper` replaces it when a kept property changes, so do not hold on to those. */
  config: ControllerConfig;
  /** Null when delegation tokens are switched off. */
  readonly tokenHmacs: TokenHmacs | null;
}
