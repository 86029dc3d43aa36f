/**
 * Node loads this before each program that the testbed starts. It ends the process when the testbed ends, and gives it
 * the wall clock that the testbed sets.
 */
import { clockVariable, wallTime, type WallClock } from "./wall-clock.ts";

const trueNow = Date.now.bind(Date);
let clock = JSON.parse(process.env[clockVariable] ?? "null") as WallClock | null;

// Threads and children of the program have no channel.
if (process.channel !== undefined) {
  if (clock !== null) Date.now = () => (clock === null ? trueNow() : wallTime(clock, trueNow()));
  process.on("message", (next: WallClock) => (clock = next));
  process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
  process.channel.unref();
}
