/** Handlers for feature levels and for unregistering controllers. */

import { decideUnregisterController } from "../../../state/brokers/decide-unregister-controller.ts";
import { decideUpdateFeatures } from "../../../state/features/decide-update-features.ts";
import { type Handler, type Handlers, LINEARIZABLE, mutation } from "./handler.ts";

const updateFeatures = mutation<"updateFeatures">(
  (view, request, { version }, { settings }) =>
    decideUpdateFeatures(request, view, {
      version,
      controllerId: settings.controllerId,
      minInsyncReplicas: settings.config.properties.get("min.insync.replicas") ?? "1",
    }),
  LINEARIZABLE,
);

/** Replaces the timeout of the request, which an Apache controller ignores too. */
const updateFeaturesWithFixedTimeout: Handler<"updateFeatures"> = (parts, request, context) =>
  updateFeatures(parts, { ...request, timeoutMs: 60_000 }, context);

export const FEATURE_HANDLERS = {
  updateFeatures: updateFeaturesWithFixedTimeout,
  unregisterController: mutation(
    (view, request, _context, { settings }) =>
      decideUnregisterController(request, view, { activeId: settings.controllerId }),
    LINEARIZABLE,
  ),
} satisfies Handlers;
