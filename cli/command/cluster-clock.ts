// The time on the cluster's clock. The log's timestamps come from that clock, so on a workstation
// whose own clock is wrong, "the last hour" would be another hour.

import { nodeFetch } from "../../host/network/outbound/node-fetch.ts";

/** The Date header has whole seconds and arrives late, so a smaller difference means nothing. */
const MIN_SKEW_MS = 5000;

let skewMs = 0;

/** Sends a request to the gateway, and reads its clock from the response. */
export async function fetchWithClock(url: string, init: RequestInit): Promise<Response> {
  const response = await nodeFetch(url, init);
  const differenceMs = Date.parse(response.headers.get("date") ?? "") - Date.now();
  skewMs = Math.abs(differenceMs) >= MIN_SKEW_MS ? differenceMs : 0;
  return response;
}

/** Before the gateway's first response, this is the time on this machine. */
export function clusterTimeMs(): number {
  return Date.now() + skewMs;
}
