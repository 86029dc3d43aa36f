/** Opens a plain file below a folder that others may edit: no link on the way is followed (T42). */
import { closeSync, constants, existsSync, fstatSync, lstatSync, openSync } from "node:fs";
import { join } from "node:path";

/** Something other than a plain file, or a folder above it, is at the path. The message says what. */
export class NotPlain extends Error {
  override readonly name: string = "NotPlain";
}

/** O_NONBLOCK: opening a pipe must not hang. */
const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** The descriptor, for reading. `path` is relative, without `..`. Throws `NotPlain`, or the system's error. */
export function openPlainFile(folder: string, path: string): number {
  const names = path.split("/");
  let descriptor = openSync(folder, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    for (const [at, name] of names.entries()) {
      const shown = names.slice(0, at + 1).join("/");
      // Go through the open descriptor where the system can: the folder's path may have been replaced by a link since.
      const opened = `/proc/self/fd/${descriptor}`;
      const entry = existsSync(opened) ? join(opened, name) : join(folder, shown);
      const status = lstatSync(entry);
      if (status.isSymbolicLink()) throw new NotPlain(`${shown} is a link, which is not followed`);
      if (!status.isFile() && !status.isDirectory()) throw new NotPlain(`${shown} is a device, pipe or socket`);
      const above = descriptor;
      descriptor = openSync(entry, flags);
      closeSync(above);
    }
    if (!fstatSync(descriptor).isFile()) throw new NotPlain(`${path} is a folder`);
    return descriptor;
  } catch (caught) {
    closeSync(descriptor);
    throw caught;
  }
}
