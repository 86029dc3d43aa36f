/** Fails the import of the library on a Node that is older than `engines` in package.json, of which npm only warns. */
if (Number.parseInt(process.versions.node, 10) < 26) {
  const message = `NODE_UNSUPPORTED: Vigo does not run on Node ${process.versions.node}; install Node 26.`;
  throw Object.assign(new Error(message), { code: "NODE_UNSUPPORTED" });
}
