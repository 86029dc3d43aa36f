/** The Debian packages that a release takes files from: the image's libc and shell, and libatomic for Node. */
import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Processor } from "../programs/admin-api/bootstrap/agent-files.ts";
import { architectures, cached, runTool, type Build } from "./build.ts";
import { withoutInternet } from "./pinned.ts";

/**
 * Downloads the packages and returns their paths. It uses this machine's apt sources, and leaves
 * the state of apt alone.
 */
export function basePackages({ cache }: Build, processor: Processor): string[] {
  const architecture = architectures[processor];
  const folder = cached(join(cache, `debian-base-${architecture}`), (into) => {
    const state = join(into, "state");
    mkdirSync(join(state, "partial"), { recursive: true });
    const settings = [
      `APT::Architecture=${architecture}`,
      `APT::Architectures=${architecture}`,
      "APT::Sandbox::User=root",
      `Dir::State::Lists=${state}`,
      `Dir::Cache=${state}`,
      "Dir::State::Status=/dev/null",
      "Acquire::Retries=0",
      "Acquire::http::Timeout=20",
      "Acquire::Languages=none",
    ];
    const apt = (...words: string[]): string =>
      runTool(["apt-get", "-qq", ...settings.flatMap((one) => ["-o", one]), ...words], into, withoutInternet);
    apt("update");
    apt("download", "base-files", "busybox", "libatomic1", "libc6", "libgcc-s1", "libstdc++6");
    // The package gcc-N-base has the licenses of libatomic, libgcc and libstdc++.
    const gcc = readdirSync(into).find((name) => name.startsWith("libgcc")) ?? "";
    apt("download", `${runTool(["dpkg-deb", "--field", gcc, "Source"], into).split(/\s/u)[0] ?? ""}-base`);
    rmSync(state, { recursive: true });
  });
  return readdirSync(folder).map((name) => join(folder, name));
}
