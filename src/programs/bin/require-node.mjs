/** Ends a program or the build on a Node that is older than `engines` in package.json, of which npm only warns. */
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`NODE_UNSUPPORTED: Vigo does not run on Node ${process.versions.node}; install Node 26.\n`);
  process.exit(1);
}
