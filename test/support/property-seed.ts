/**
 * Property tests use a fixed seed, so that a run can be repeated; QUORATE_SEED sets another one.
 */

import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env.QUORATE_SEED ?? 1) });
