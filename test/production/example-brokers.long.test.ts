/** The brokers of examples/broker on the imitated platform. */

import { test } from "vitest";
import { liveWholeLife } from "../support/example-fleet.ts";
import { platformOf } from "./hosted-cluster.ts";

test("the example brokers lose no acknowledged message in their whole life", async (context) => {
  await liveWholeLife(context, await platformOf(context));
}, 900_000);
