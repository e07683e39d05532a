/** One row of the table of configurations from which both kinds of controllers start. */

export type Properties = Readonly<Record<string, string>>;

export const CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qk";

/** What a row can use. Both controllers get the same files and ports, one after the other. */
export interface Place {
  readonly folder: string;
  /** The path of the properties file. */
  readonly file: string;
  /** The port of the default listener CONTROLLER. */
  readonly port: number;
  readonly secondPort: number;
  /** Writes a file into the folder, and returns its path. */
  write(name: string, content: string): string;
}

/** A connection of Kafka's Java client. By default it uses PLAINTEXT to 127.0.0.1 and `port`. */
export interface Client {
  readonly host?: string;
  readonly port?: number;
  readonly properties?: Properties;
}

export interface Configuration {
  /** Changes `defaultProperties`. Null removes a property. */
  readonly properties?: Readonly<Record<string, string | null>>;
  /**
   * All arguments after `format`. By default the file, a cluster id, a release, and `--standalone`
   * without static voters.
   */
  readonly format?: readonly string[];
  /** The arguments of the start, after the file. */
  readonly start?: readonly string[];
  /** The `-D` options in KAFKA_OPTS. */
  readonly systemProperties?: Properties;
  /** One default client if absent. */
  readonly clients?: readonly Client[];
}

/** "closed" includes a failure of TLS or SASL. "denied" is CLUSTER_AUTHORIZATION_FAILED. */
export type Access = "served" | "denied" | "closed";

/** "refused" if the format or the start fails; otherwise the result for each client. */
export type Outcome = "refused" | readonly Access[];

export interface Row {
  readonly title: string;
  configure(place: Place): Configuration | Promise<Configuration>;
  /** The outcome with Apache's controller. By default it serves every client. */
  readonly apache?: Outcome;
  /**
   * Only if Quorate differs: its outcome, and the first cell of the row in
   * docs/reference/kafka-differences.md.
   */
  readonly difference?: { readonly quorate: Outcome; readonly subject: string };
}

/** The sole voter of a dynamic quorum, with one PLAINTEXT listener. */
export function defaultProperties({ folder, port }: Pick<Place, "folder" | "port">): Properties {
  return {
    "process.roles": "controller",
    "node.id": "1",
    "controller.quorum.bootstrap.servers": `127.0.0.1:${port}`,
    "controller.listener.names": "CONTROLLER",
    listeners: `CONTROLLER://127.0.0.1:${port}`,
    "log.dirs": `${folder}/data`,
  };
}
