/** Listen addresses for sockets, and the refusal for a port in use. */
import { listenText, type ListenAddress } from "../../adapters/config/listen.ts";
import { Refused, systemCode } from "../../adapters/os/refused.ts";

/** The host to bind to; every address of the machine when none is named. */
export function hostOf(listen: ListenAddress): string {
  return listen.host ?? "0.0.0.0";
}

/** The refusal behind a failed bind. */
export function bindRefused(listen: ListenAddress, key: string, caught: unknown): Refused {
  const text = caught instanceof Error ? caught.message : String(caught);
  const isTaken = systemCode(caught) === "EADDRINUSE" || text.includes("EADDRINUSE");
  const message = isTaken
    ? "Another process is listening on this address."
    : `The server cannot listen on this address: ${text}.`;
  const code = isTaken ? "PORT_IN_USE" : "LISTEN_FAILED";
  const next = `free the address, or change server.${key} in server.yaml`;
  return new Refused({ code, message, value: listenText(listen), next }, caught);
}
