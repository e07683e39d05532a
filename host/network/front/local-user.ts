// Finds the user at the other end of a loopback connection, in Linux's table of sockets (proc_net(5)).

import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { endianness } from "node:os";
import { canonicalIp, ipText } from "../../../src/base/ip-address.ts";

type Ends = Pick<Socket, "localAddress" | "localPort" | "remoteAddress" | "remotePort">;

/** Java reaches IPv4 addresses with IPv6 sockets. A read can miss a line while other sockets close, so it is repeated. */
const TABLES = ["tcp", "tcp6", "tcp", "tcp6"];
/** ESTABLISHED, FIN_WAIT1 and FIN_WAIT2. */
const CONNECTED_STATES = ["01", "04", "05"];

/** Whether the client of an accepted connection runs as root or as the user of this process. False if that is unknown, as on other systems. */
export function isOwnerOrRoot(socket: Socket): boolean {
  for (const name of TABLES) {
    const userId = clientUserId(readTable(name), socket);
    // Another user's client can take over the port of one that has left its request behind. It completes its handshake only
    // after this socket is reset, so this check has to follow the read.
    if (!isConnected(socket)) return false;
    if (userId !== null) return userId === 0 || userId === process.geteuid?.();
  }
  return false;
}

/** Asks the kernel. Node's public properties keep the first result of getpeername(2). */
function isConnected(socket: Socket): boolean {
  const { _handle: handle } = socket as { _handle?: { getpeername?(result: object): number } };
  return handle?.getpeername?.({}) === 0;
}

/** The user id of the client's socket in the text of a table; null unless a process has that socket open and connected. */
export function clientUserId(table: string, accepted: Ends): number | null {
  const { localAddress, localPort, remoteAddress, remotePort } = accepted;
  for (const line of table.split("\n").slice(1, -1)) {
    const [, from = "", to = "", state = "", , , , userId, , inode] = line.trim().split(/ +/);
    // A socket that its process has closed has no inode, and can appear as one of root.
    if (inode === "0" || !CONNECTED_STATES.includes(state)) continue;
    if (isEnd(from, remoteAddress, remotePort) && isEnd(to, localAddress, localPort))
      return Number(userId);
  }
  return null;
}

/** `field` is `address:port` in hexadecimal. The address consists of 32-bit words in the byte order of the machine. */
function isEnd(field: string, address = "", port = -1): boolean {
  const [words = "", portText = ""] = field.split(":");
  if (Number.parseInt(portText, 16) !== port) return false;
  const bytes = Buffer.from(words, "hex");
  return ipText(endianness() === "LE" ? bytes.swap32() : bytes) === canonicalIp(address);
}

function readTable(name: string): string {
  try {
    return readFileSync(`/proc/net/${name}`, "latin1");
  } catch {
    return "";
  }
}
