/** Parses and matches CIDR ranges such as 10.0.0.0/8, which an ACL can use as its host. */

import { ErrorCode } from "../../base/error-code.ts";
import { isMappedIpv4, parseIpv4, parseIpv6 } from "../../base/ip-address.ts";
import { Refusal } from "../../base/refusal.ts";

const IPV6_BITS = 128;
const INT32_MAX = 0x7fffffff;

interface Cidr {
  readonly address: Uint8Array;
  readonly prefixLength: number;
}

/** Validates a host pattern that contains a slash. Error code: INVALID_REQUEST. */
export function cidrRefusal(pattern: string): Refusal | null {
  const cidr = parseCidr(pattern);
  return cidr instanceof Refusal ? cidr : null;
}

/**
 * True when the pattern is a CIDR range that contains the host. `host` is printed as
 * java.net.InetAddress prints it.
 */
export function isInCidr(host: string, pattern: string): boolean {
  if (!pattern.includes("/")) return false;
  const cidr = parseCidr(pattern);
  if (cidr instanceof Refusal) return false;
  const address = pattern.includes(":") ? parseIpv6(host) : parseIpv4(host);
  if (address === null) return false;
  // No range contains 0.0.0.0, not even 0.0.0.0/0.
  if (address.length === 4 && address.every((byte) => byte === 0)) return false;
  return hasPrefix(address, cidr);
}

function hasPrefix(address: Uint8Array, { address: network, prefixLength }: Cidr): boolean {
  for (let i = 0; i < address.length; i++) {
    const bits = Math.min(Math.max(prefixLength - 8 * i, 0), 8);
    const mask = (0xff << (8 - bits)) & 0xff;
    if (((address[i] ?? 0) & mask) !== ((network[i] ?? 0) & mask)) return false;
  }
  return true;
}

/** Error code: INVALID_REQUEST. */
function parseCidr(pattern: string): Cidr | Refusal {
  return pattern.includes(":") ? parseIpv6Cidr(pattern) : parseIpv4Cidr(pattern);
}

function parseIpv4Cidr(pattern: string): Cidr | Refusal {
  const match = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\/(\d{1,2})$/.exec(pattern);
  if (match === null) return invalid(pattern, `Could not parse [${pattern}]`);
  const [a = 0, b = 0, c = 0, d = 0, prefixLength = 0] = match.slice(1).map(Number);
  const tooLarge = [a, b, c, d].find((value) => value > 0xff);
  if (tooLarge !== undefined) return invalid(pattern, `Value [${tooLarge}] not in range [0,255]`);
  if (prefixLength > 32) return invalid(pattern, `Value [${prefixLength}] not in range [0,32]`);
  return { address: Uint8Array.of(a, b, c, d), prefixLength };
}

function parseIpv6Cidr(pattern: string): Cidr | Refusal {
  const slash = pattern.indexOf("/");
  const text = pattern.slice(0, slash);
  const digits = pattern.slice(slash + 1);
  const prefixLength = Number(digits);
  const isInteger =
    /^[+-]?\d+$/.test(digits) && prefixLength >= -INT32_MAX - 1 && prefixLength <= INT32_MAX;
  if (!isInteger) return invalid(pattern, `Could not parse [${pattern}] - invalid prefix length`);
  if (prefixLength < 0 || prefixLength > IPV6_BITS) {
    return invalid(
      pattern,
      `Could not parse [${pattern}] - prefix length must be between 0 and ${IPV6_BITS}`,
    );
  }
  const address = parseIpv6(/^\[(.+)\]$/.exec(text)?.[1] ?? text);
  if (address === null) return invalid(pattern, `Could not parse [${text}]`);
  if (isMappedIpv4(address))
    return invalid(pattern, `Could not parse [${text}] - not an IPv6 address`);
  return { address, prefixLength };
}

function invalid(pattern: string, reason: string): Refusal {
  const message = `Invalid CIDR notation '${pattern}': ${reason}`;
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}
