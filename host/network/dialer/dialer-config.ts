// The parts of a workerd configuration that make its controller reach the others through the dialer
// of the host.

/**
 * Cap'n Proto text for the lists `services` and `bindings`. Through the binding `DIALER`, a
 * controller opens Kafka connections to the others. `path` is the Unix socket of `startDialer`.
 */
export function dialerConfig(path: string): { service: string; binding: string } {
  const address = JSON.stringify(`unix:${path}`);
  return {
    service: `(name = "dialer", external = (address = ${address}, tcp = ()))`,
    binding: '(name = "DIALER", service = "dialer")',
  };
}
