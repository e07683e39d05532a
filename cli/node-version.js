// Exits on a Node that is too old, which would fail later and less clearly, or ignore HTTPS_PROXY.
// This file is plain JavaScript, so that an old Node loads it.

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Quorate needs Node 26 or newer; this is Node ${process.versions.node}.`);
  process.exit(1);
}
