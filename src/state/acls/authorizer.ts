/** The input of the authorizer and its settings (KIP-11). */

export interface AuthorizedAction {
  readonly operation: number;
  readonly resourceType: number;
  readonly resourceName: string;
}

export interface AuthorizerSettings {
  readonly superUsers: ReadonlySet<string>;
  readonly allowEveryoneIfNoAclFound: boolean;
}

/** The principal that sends a request, and its host. */
export interface PrincipalAndHost {
  /** For example "User:alice". */
  readonly principal: string;
  /** The client's IP address, formatted as java.net.InetAddress does. */
  readonly host: string;
}
