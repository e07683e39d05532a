/**
 * Finds the region of Durable Objects that is nearest to a request, from the geolocation that
 * Cloudflare attaches to it. The request also names its data centre, but there are hundreds of
 * those, and we would have to keep a list of them up to date.
 */

import { isDev } from "../../bindings/host.ts";

/**
 * Returns only regions in which Cloudflare runs objects. Undefined if the place is unknown, as for
 * a request that another Worker has made up, and on a development server, which invents one.
 */
export function requestRegion(request: Request): DurableObjectLocationHint | undefined {
  const { cf } = request as { readonly cf?: IncomingRequestCfPropertiesGeographicInformation };
  if (isDev()) return undefined;
  // A missing coordinate is NaN, and fails every comparison.
  const [north, east] = [Number(cf?.latitude ?? Number.NaN), Number(cf?.longitude ?? Number.NaN)];
  switch (cf?.continent) {
    case "NA":
      return east < -100 ? "wnam" : "enam";
    case "SA":
      return "enam";
    case "EU":
      return east > 15 ? "eeur" : "weur";
    case "AF":
      return "weur";
    case "AS":
      // The Middle East is nearer to Europe than to Singapore.
      if (east < 60) return "eeur";
      return north > 24 && east > 100 ? "apac-ne" : "apac-se";
    case "OC":
      return "oc";
    default:
      return undefined;
  }
}
