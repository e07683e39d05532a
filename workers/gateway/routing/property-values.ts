/** Controller properties in the body of a request. */

import { dictionary, text } from "./input.ts";

export const propertyValues = dictionary(text(255), text(4096), {
  message: "must be an object of strings",
  shape: { type: "string" },
});
