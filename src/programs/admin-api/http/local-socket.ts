/**
 * `run/admin.sock` in the data directory: the REST API without TLS and token, for root and the server's user. The
 * socket does not share the TLS port's limit of connections, so a flood from the network cannot lock an admin out
 * (AC-8).
 */
import { once } from "node:events";
import { chmodSync, closeSync, constants, fchmodSync, fstatSync, openSync, rmSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { connect, type Socket } from "node:net";
import { basename, dirname, join } from "node:path";
import { makeFolder, secretFileMode, secretFolderMode } from "../../../adapters/os/files.ts";
import { headerKiBMax } from "./http-errors.ts";

/** Takes the place of an IP address for connections to the socket. */
export const localAddress = "local";
/** In this header the caller names itself; it gives no rights. */
export const userHeader = "vigo-user";

/** The system silently truncates the path of a Unix socket that is much longer than this. */
const addressBytesMax = 100;
const closeMs = 1_000;

export function localSocketPath(dataDir: string): string {
  return join(dataDir, "run", "admin.sock");
}

/** Null if the text is no plain name of a user. */
export function userName(text: unknown): string | null {
  return typeof text === "string" && /^[\w.@-]{1,32}$/u.test(text) ? text : null;
}

/**
 * Listens at the socket, and resolves with a function that closes it. The caller must hold the lock of the data
 * directory, because an existing socket file is taken for a leftover and deleted.
 */
export async function listenLocally(path: string, answer: RequestListener): Promise<() => Promise<void>> {
  makeFolder(dirname(path), secretFolderMode);
  const { folder, address } = openAddress(path);
  const server = createServer({ maxHeaderSize: headerKiBMax * 1_024 }, answer);
  server.on("connection", (socket) => Object.defineProperty(socket, "remoteAddress", { value: localAddress }));
  const close = async (): Promise<void> => {
    const cut = setTimeout(() => server.closeAllConnections(), closeMs);
    await new Promise((resolve) => server.close(resolve));
    clearTimeout(cut);
    closeSync(folder);
  };
  try {
    // A socket cannot be made with a mode, so its folder keeps others out from the first moment.
    if (fstatSync(folder).uid !== process.geteuid?.()) throw new Error(`${dirname(path)} belongs to another user`);
    fchmodSync(folder, secretFolderMode);
    rmSync(address, { force: true });
    await once(server.listen(address), "listening");
    chmodSync(address, secretFileMode);
  } catch (caught) {
    await close();
    throw caught;
  }
  // A connection that is refused for lack of descriptors must not end the server.
  server.on("error", () => undefined);
  let closing: Promise<void> | undefined;
  return () => (closing ??= close());
}

/** Rejects with the system's error. */
export async function connectLocally(path: string): Promise<Socket> {
  const { folder, address } = openAddress(path);
  try {
    const socket = connect(address);
    await once(socket, "connect");
    return socket;
  } finally {
    closeSync(folder);
  }
}

/**
 * Opens the socket's folder, and gives an address to listen or connect at. A path that is too long is reached through
 * the folder's descriptor in /proc, so the address works only until the caller closes `folder`.
 */
function openAddress(path: string): { readonly folder: number; readonly address: string } {
  const folder = openSync(dirname(path), constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
  const isShort = Buffer.byteLength(path) <= addressBytesMax;
  return { folder, address: isShort ? path : `/proc/self/fd/${folder}/${basename(path)}` };
}
