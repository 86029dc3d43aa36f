/** Tells a running agent of the files that others write into its state directory. */
import { unwatchFile, watch, watchFile } from "node:fs";
import { join } from "node:path";

/** Calls back when one of the files may have changed, and returns a function that ends that. */
export function watchFiles(folder: string, names: readonly string[], onChange: () => void): () => void {
  try {
    const watcher = watch(folder, { persistent: false }, (_, name) => (names.includes(name ?? "") ? onChange() : null));
    watcher.on("error", () => undefined);
    return () => watcher.close();
  } catch {
    // The kernel may have no watch left.
    const paths = names.map((name) => join(folder, name));
    for (const path of paths) watchFile(path, { persistent: false, interval: 1_000 }, onChange);
    return () => paths.forEach((path) => unwatchFile(path, onChange));
  }
}
