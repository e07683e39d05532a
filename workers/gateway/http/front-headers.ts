/**
 * The headers that a self-hosted HTTP listener (the front) adds for the gateway. It overwrites any
 * values that the client has sent for them.
 */

/**
 * The client's IP address. The gateway trusts it only if `quorate.http.client.address.header` names
 * it.
 */
export const CLIENT_ADDRESS_HEADER = "Quorate-Client-Address";

/**
 * Set on requests for `/metrics`, as a JSON array of `CertificateExpiry`. Without a front, a client
 * can forge this header, but that changes only its own response.
 */
export const CERTIFICATES_HEADER = "Quorate-Certificates";

/** When the first certificate in a listener's key store or trust store expires. */
export interface CertificateExpiry {
  readonly listener: string;
  readonly store: "keystore" | "truststore";
  /** Milliseconds since 1970. */
  readonly expiryMs: number;
}

/** The gateway's response while its controller's process is down. */
export const NOT_RUNNING = {
  status: 503,
  headers: { "Content-Type": "application/json", "Retry-After": "1" },
  body: JSON.stringify({
    error_code: 50003,
    message: "The process of this controller is not running.",
  }),
};

/**
 * The `error_code` for a client that is not local or is a web page. No access token would help it.
 */
export const NOT_LOCAL_CLIENT = 40302;
