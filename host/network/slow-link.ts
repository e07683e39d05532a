// Gives connections over slow links more time. If a name has several addresses, Node gives up on
// each but the last after 250 ms. A slow IPv4-only link would then never reach a host that also has
// an IPv6 address.

/** Socket options for a host that may be far away. A silent address delays the next by 1 s. */
export const SLOW_LINK = { autoSelectFamilyAttemptTimeout: 1000 };
