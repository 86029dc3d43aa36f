/**
 * Ends the agent with advice on a Node that is older than `engines` in package.json allows. The launcher imports this
 * first. An upgrade reports the message and keeps the running agent.
 */
if (Number.parseInt(process.versions.node, 10) < 26) {
  const advice = "install Node 26, or run the bootstrap line again with --runtime bundled";
  process.stderr.write(`vigo: NODE_UNSUPPORTED: The agent does not run on Node ${process.versions.node}; ${advice}.\n`);
  process.exit(1);
}
