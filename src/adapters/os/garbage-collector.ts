/** Tunes V8's garbage collector for a server. */
import { setFlagsFromString } from "node:v8";

/** The last V8, that of Node 26, that is known to have the flag; one without it would complain on stderr. */
const lastV8 = 14;

/**
 * TLS and HTTP/2 keep about 140 KB for each connection outside the heap. By default V8 marks the whole heap in the main
 * thread for every 64 MB of such memory: with 15,000 agents that is a pause of half a second every 450 connections.
 * This flag counts the memory with the heap, so collections start seldom and run concurrently.
 */
export function collectForManyConnections(): void {
  const v8 = Number.parseInt(process.versions.v8, 10);
  if (v8 <= lastV8) setFlagsFromString("--external-memory-accounted-in-global-limit");
}

/**
 * Lets the threads that start from now on fill 256 MiB before their first full collection. A thread that builds one
 * large value and then ends has little to free, and would mark all that it has built each time its heap grows.
 */
export function collectLateInNewThreads(): void {
  setFlagsFromString("--initial-old-space-size=256");
}
