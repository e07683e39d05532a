// Stands between TCP and TLS, which runs in the thread that forwards the traffic of voters. It passes the peer's records on one by
// one, so that peers take turns, and so that OpenSSL gets no certificate that `TrustedIssuers` refuses.

import type { Socket } from "node:net";
import { constants } from "node:os";
import { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import { PeerFailure } from "../../../workers/bindings/dial.ts";
import { HandshakeReader, RECORD_HEADER_BYTES, RecordType } from "./handshake-reader.ts";
import type { Owner } from "./origin.ts";
import { NO_TLS } from "./tls-failures.ts";
import type { TrustedIssuers } from "./trusted-issuers.ts";
import { addDataStep, handshakeTurns, removeStep } from "./turns.ts";

export interface Guard {
  readonly peer: "CLIENT" | "SERVER";
  readonly owner: Owner;
  readonly issuers: TrustedIssuers;
}

/** All that a peer sends in a handshake. A client with four certificates for RSA keys of 4,096 bits needs about 8 KiB. A server also names its whole trust store. */
const MAX_HANDSHAKE_BYTES = { CLIENT: 12_288, SERVER: 65_536 };
/** Enough for those bytes in fragments of 512, the smallest that TLS negotiates. */
const MAX_HANDSHAKE_RECORDS = { CLIENT: 32, SERVER: 160 };
/** RFC 5246, section 6.2.3. */
const MAX_RECORD_BYTES = RECORD_HEADER_BYTES + 16_384 + 2048;
/** The largest record needs 35 TCP segments of 536 bytes. */
const MAX_EXTRA_READS = 64;
/** What a complete record accounts for: a few reads, and another one for each `bytes`. */
const ORDINARY_READS = { count: 4, bytes: 256 };
/** Records without data after the handshake: changes of keys, session tickets and alerts. No limit of the Worker sees them. */
const MAX_EMPTY_RECORDS = 16;
/** Each time a connection has carried this many bytes, it may have another such record. */
const BYTES_PER_EMPTY_RECORD = 65_536;
/** The records that wait for a paused reader pass all at once when it resumes. */
const BUFFERED_BYTES = 128;

type Written = (error?: Error | null) => void;

/** Where Node keeps the adapter through which TLS writes to a stream of JavaScript. */
interface Adapted {
  readonly ssl: { readonly _parentWrap: { doWrite(request: object, chunks: Buffer[]): number } };
}

/**
 * Returns the socket that `create` makes on a stream to `tcp`. It is destroyed with the error of `tcp` or of TLS, or with a
 * PeerFailure if the peer is refused.
 */
export function guardedTls(
  tcp: Socket,
  guard: Guard,
  create: (stream: Duplex) => TLSSocket,
): TLSSocket {
  const stream = new GuardedSocket(tcp, guard);
  stream.on("error", (error) => socket.destroy(error));
  const socket = create(stream);
  // The end of the connection must wait behind its last records.
  socket.allowHalfOpen = tcp.allowHalfOpen;
  tcp.allowHalfOpen = true;
  stream.reader = new HandshakeReader(socket, guard.peer);
  socket.once("secure", () => {
    stream.reader = null;
    limitEmptyRecords(stream, socket, guard);
  });
  // After the handshake, Node only reports an error of TLS. The socket would stay open and store all further records.
  socket.on("_tlsError", (error) => socket.destroy(error));
  failOverlappingWrites(socket);
  return socket;
}

/** TLS has decrypted a record when this later listener of the stream sees it. */
function limitEmptyRecords(stream: Duplex, socket: TLSSocket, { peer }: Guard): void {
  let emptyCount = 0;
  let { bytesRead } = socket;
  stream.on("data", () => {
    // A front reads nothing after it has ended a connection.
    const isEmpty = socket.bytesRead === bytesRead || (peer === "CLIENT" && socket.writableEnded);
    bytesRead = socket.bytesRead;
    if (!isEmpty) return;
    const earned = Math.floor((bytesRead + socket.bytesWritten) / BYTES_PER_EMPTY_RECORD);
    if (++emptyCount > MAX_EMPTY_RECORDS + earned)
      stream.destroy(
        new PeerFailure("handshake-failed", "too many of its TLS records have no data"),
      );
  });
}

/**
 * Node's adapter asserts that its writes do not overlap, which ends the process. They do if a peer provokes an alert during an
 * empty write. Here such a write fails and ends the connection instead.
 */
function failOverlappingWrites(socket: TLSSocket): void {
  const adapter = (socket as unknown as Adapted).ssl._parentWrap;
  const write = adapter.doWrite.bind(adapter);
  adapter.doWrite = (request, chunks) => {
    try {
      return write(request, chunks);
    } catch {
      process.nextTick(() => socket.destroy());
      return -constants.errno.EPIPE;
    }
  };
}

class GuardedSocket extends Duplex {
  /** Null after the handshake. */
  reader: HandshakeReader | null = null;
  readonly #tcp: Socket;
  readonly #guard: Guard;
  #handshakeBytes = 0;
  #handshakeRecords = 0;
  /** Read from TCP, and not passed on yet. */
  #pending: Buffer = Buffer.alloc(0);
  /** Those beyond `ORDINARY_READS`. */
  #readCount = 0;
  #isScheduled = false;
  #wantsBytes = true;

  constructor(tcp: Socket, guard: Guard) {
    super({ readableHighWaterMark: BUFFERED_BYTES });
    this.#tcp = tcp;
    this.#guard = guard;
    tcp.on("readable", () => this.#onReadable()).once("end", () => this.#forward());
    tcp.on("error", (error) => this.destroy(error)).once("close", () => this.destroy());
  }

  override _read(): void {
    this.#wantsBytes = true;
    this.#forward();
  }

  override _writev(chunks: { chunk: Buffer }[], written: Written): void {
    this.#tcp.write(Buffer.concat(chunks.map(({ chunk }) => chunk)), written);
  }

  override _final(written: Written): void {
    this.#tcp.end(written);
  }

  override _destroy(error: Error | null, written: Written): void {
    removeStep(this.#step);
    this.#tcp.destroy();
    written(error);
  }

  #onReadable(): void {
    if (!this.#isScheduled && this.#wantsBytes) this.#readCount += 1;
    this.#forward();
  }

  #forward(): void {
    if (this.#isScheduled || !this.#hasRecord()) return;
    this.#isScheduled = true;
    if (this.reader === null) addDataStep(this.#guard.owner, this.#step);
    else handshakeTurns.addRecord(this.#guard.owner, this.#step);
  }

  /** Passes on one record. */
  readonly #step = (): void => {
    const isHandshake = this.reader !== null;
    if (this.#hasRecord()) {
      const record = this.#pending.subarray(0, this.#recordBytes);
      this.#pending = this.#pending.subarray(record.length);
      const ordinary = ORDINARY_READS.count + record.length / ORDINARY_READS.bytes;
      this.#readCount = Math.max(this.#readCount - ordinary, 0);
      const failure = this.#failureOf(record);
      if (failure === null) this.#wantsBytes = this.push(record);
      else this.destroy(failure);
    }
    const resume = (): void => {
      this.#isScheduled = false;
      this.#forward();
    };
    if (isHandshake && this.#hasRecord()) setImmediate(resume);
    else resume();
  };

  /** The size of the next record, as far as it is known. */
  get #recordBytes(): number {
    const hasHeader = this.#pending.length >= RECORD_HEADER_BYTES;
    return RECORD_HEADER_BYTES + (hasHeader ? this.#pending.readUInt16BE(3) : 0);
  }

  /** Reads from TCP until a record is complete and wanted. Ends the stream if none can follow. */
  #hasRecord(): boolean {
    while (!this.destroyed && this.#wantsBytes) {
      const failure = this.#headerFailure();
      if (failure !== null) {
        this.destroy(new PeerFailure("handshake-failed", failure));
        break;
      }
      if (this.#pending.length >= this.#recordBytes) return true;
      // The start of a record is copied only once, when its rest has arrived.
      const missing = this.#recordBytes - this.#pending.length;
      const bytes: Buffer | null = this.#tcp.read(this.#pending.length > 0 ? missing : undefined);
      if (bytes === null) {
        if (this.#tcp.readableEnded) this.#wantsBytes = this.push(null);
        break;
      }
      this.#pending = this.#pending.length === 0 ? bytes : Buffer.concat([this.#pending, bytes]);
    }
    return false;
  }

  #headerFailure(): string | null {
    const [type] = this.#pending;
    if (type === undefined) return null;
    if (type < RecordType.CHANGE_CIPHER_SPEC || type > RecordType.ENCRYPTED) return NO_TLS;
    if (this.#recordBytes > MAX_RECORD_BYTES) return "its TLS record is too long";
    if (this.#readCount > MAX_EXTRA_READS) return "its TLS record arrives in too many parts";
    if (this.reader === null)
      return type === RecordType.HANDSHAKE ? "it has begun a renegotiation" : null;
    const maxRecords = MAX_HANDSHAKE_RECORDS[this.#guard.peer];
    if (this.#handshakeRecords >= maxRecords)
      return `its handshake has more than ${maxRecords} records`;
    const maxBytes = MAX_HANDSHAKE_BYTES[this.#guard.peer];
    if (this.#handshakeBytes + this.#recordBytes <= maxBytes) return null;
    return `its handshake has more than ${maxBytes} bytes, with all its certificates`;
  }

  #failureOf(record: Buffer): PeerFailure | null {
    if (this.reader === null) return null;
    this.#handshakeBytes += record.length;
    this.#handshakeRecords += 1;
    try {
      const failure = this.#guard.issuers.failure(this.reader.read(record));
      return failure === null ? null : new PeerFailure("untrusted-certificate", failure);
    } catch (error) {
      return new PeerFailure("handshake-failed", `TLS has failed (${(error as Error).message})`);
    }
  }
}
