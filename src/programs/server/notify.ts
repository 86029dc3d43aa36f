/** Tells systemd that the server answers, so that `systemctl start` ends only then. */
import { execFile } from "node:child_process";
import type { Log } from "../../adapters/os/log.ts";

/** Runs systemd's own program, because Node cannot send datagrams on Unix sockets. */
export function notifyReady(log: Log): void {
  if (process.env["NOTIFY_SOCKET"] === undefined) return;
  execFile("systemd-notify", ["--ready"], (error) => {
    if (error !== null) log.warn(`systemd was not told that the server is ready: ${error.message}`);
  });
}
