/**
 * Gives every spelling of an IP address one form, so that an ACL for `::1` applies to the client
 * that Java prints as `0:0:0:0:0:0:0:1`. We accept the same spellings as Apache's authorizer,
 * because the brokers evaluate the same ACLs.
 */

import { canonicalIp } from "../../base/ip-address.ts";

const IPV6_ZONE = /%[\w.-]+$/;
/** Java reads the parts of an IPv4 address as decimal numbers, however many zeros precede them. */
const LEADING_ZEROS = /(?<=^|\.)0+(?=\d)/g;

/**
 * The host of an ACL in the form of `PrincipalAndHost.host`. Anything but a single address, such as
 * the wildcard, a CIDR block or a name, is returned as it is.
 */
export function canonicalAclHost(host: string): string {
  const address = host.replace(host.includes(":") ? IPV6_ZONE : LEADING_ZEROS, "");
  return (address.includes("%") ? null : canonicalIp(address)) ?? host;
}
