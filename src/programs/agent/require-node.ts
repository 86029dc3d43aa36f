/**
 * Ends the agent with advice if Node lacks `process.getBuiltinModule`, which the launcher needs: before 20.16, all of
 * 21, and 22 before 22.3. The launcher imports this first. An upgrade reports the message and keeps the running agent.
 */
if (!("getBuiltinModule" in (process as object))) {
  const advice = "install Node 24, or run the bootstrap line again with --runtime bundled";
  process.stderr.write(`vigo: NODE_UNSUPPORTED: The agent does not run on Node ${process.versions.node}; ${advice}.\n`);
  process.exit(1);
}
