/**
 * The headers between the HTTP front of a host and the gateway. The front overwrites those of the
 * client.
 */

/**
 * The client's IP address. The gateway trusts it only if `quorate.http.client.address.header` names
 * it.
 */
export const CLIENT_ADDRESS_HEADER = "Quorate-Client-Address";

/**
 * On requests for `/metrics`: a JSON array of `CertificateExpiry`. It needs no trust: without a
 * front, a client that forges it only changes its own response.
 */
export const CERTIFICATES_HEADER = "Quorate-Certificates";

/** When a store of a listener stops working. */
export interface CertificateExpiry {
  readonly listener: string;
  readonly store: "keystore" | "truststore";
  /** Milliseconds since 1970. */
  readonly expiryMs: number;
}

/** The response of the gateway without the process of its controller. */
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
