/**
 * `POST brokers/{id}/crash-reports`, with which a supervisor such as systemd tells the controller
 * that a broker's process has exited. An HTTP broker has no connection whose end would show that.
 */

import * as v from "valibot";
import type { ReportOutcome } from "../../../src/state/brokers/failure-detector.ts";
import { fields, uuid } from "../routing/input.ts";
import { brokerId } from "../routing/parameters.ts";
import { ALTER_CLUSTER, type Route, route } from "../routing/route.ts";
import { BROKER_SCHEMAS } from "../schemas/broker-schemas.ts";
import { BROKER } from "./brokers.ts";

const MESSAGES: Readonly<Record<ReportOutcome, string>> = {
  fenced: "The broker is fenced, and its next process can register.",
  waiting:
    "The broker keeps its session for now, usually because another broker is silent or has just crashed too. It is fenced when its session expires, or sooner if the doubt ends.",
  "still-running": "The report was ignored, because the process is still in contact.",
  flapping:
    "The broker is fenced only when its session expires, because this process has outlived an earlier report of its crash.",
  "turned-off":
    "The broker is fenced only when its session expires, because quorate.broker.disconnect.grace.ms is 0.",
};

const reportCrash = route({
  method: "POST",
  path: `${BROKER}/crash-reports`,
  operationId: "reportCrash",
  client: "brokers.reportCrash",
  tag: "Brokers",
  summary: "Report that a broker's process has exited",
  description:
    "Lets the controller fence a crashed broker without waiting for its session to expire. " +
    "The controller first makes sure that all other brokers are alive, and responds when it " +
    "has decided, or after 2.5 seconds. A report after a clean shutdown changes nothing. " +
    "It needs the broker's own token, such as Broker:101 for broker 101, or else ALTER on the " +
    "cluster.",
  params: { broker_id: brokerId },
  body: fields({
    incarnation_id: v.pipe(
      uuid,
      v.description("The incarnation_id with which the exited process registered."),
    ),
  }),
  responses: {
    200: { description: "What the controller did.", schema: BROKER_SCHEMAS.KafkaCrashReport },
  },
  errors: {
    40903:
      "The broker is not registered with this incarnation_id, for example because its next process has already registered. Nothing was changed.",
  },
  permission: ALTER_CLUSTER,
  noIdempotencyReason: "a report is safe to repeat.",
  async handle(call) {
    const id = call.params.broker_id;
    const report = { brokerId: id, incarnationId: call.body.incarnation_id };
    const { outcome } = await call.quorumClient.call("report-crash", report);
    return call.ok({
      ...call.links.item("KafkaCrashReport", [["brokers", id]]),
      outcome,
      message: MESSAGES[outcome],
    });
  },
});

export const crashReportRoutes: readonly Route[] = [reportCrash];
