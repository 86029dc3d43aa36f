/**
 * Makes the folder of a release a signed apt repository of the flat kind: the indexes lie beside the packages, and a
 * source names the folder with the suite `/`. The signature of InRelease covers the indexes, and they the packages.
 * No path begins with `./`, because apt would send that as it is, and an object store takes it for part of the name.
 */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { put, runTool, type Build } from "./build.ts";
import { sign, type SigningKey } from "./signing.ts";

/** The packages must already be in `build.out`. */
export function makeAptRepository({ out, time }: Build, key: SigningKey): void {
  const sizeOf = (name: string): number => statSync(join(out, name)).size;
  const hashOf = (name: string): string => runTool(["sha256sum", name], out).slice(0, 64);
  const packages = readdirSync(out).filter((name) => name.endsWith(".deb"));
  const entries = packages.sort().map((name) => {
    const control = runTool(["dpkg-deb", "--field", name], out);
    return `${control}Filename: ${name}\nSize: ${sizeOf(name)}\nSHA256: ${hashOf(name)}\n`;
  });
  const index = entries.join("\n");
  put(join(out, "Packages"), index);
  put(join(out, "Packages.gz"), gzipSync(index));
  // apt asks its user when Origin or Label change, and ignores a repository whose Date goes back.
  const release = [
    "Origin: Vigo Spanner",
    "Label: Vigo Spanner",
    `Date: ${time.toUTCString()}`,
    "SHA256:",
    ...["Packages", "Packages.gz"].map((name) => ` ${hashOf(name)} ${sizeOf(name)} ${name}`),
  ];
  put(join(out, "Release"), `${release.join("\n")}\n`);
  sign(out, key, "--clearsign", "Release", "InRelease");
}
