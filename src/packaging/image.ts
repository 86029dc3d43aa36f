/**
 * Packs the server as an OCI container image. umoci builds it, so neither a container engine, nor root, nor a base
 * image is needed. libc and a shell come from unpacked Debian packages.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import type { Processor } from "../programs/admin-api/bootstrap/agent-files.ts";
import { basePackages } from "./base-packages.ts";
import { architectures, put, runTar, runTool, sourceText, type Build } from "./build.ts";
import { putServer } from "./server-tree.ts";

const applets = "cat chmod cp df env grep head hostname id kill ln ls mkdir mv ps rm sed sh sleep tail tar tr vi";
const user = 1530;
/**
 * These folders belong to the server's user, because a new volume gets the owner of the folder that it is mounted on.
 */
const volumes = ["srv/bolt1", "srv/bolt2", "srv/bolt3", "srv/vigo"];

/** An image tag cannot contain a plus sign. */
function tagOf({ version }: Build): string {
  return version.replace("+", "-");
}

export function makeCompose(build: Build): void {
  put(join(build.out, "compose.yaml"), sourceText(build, "image/compose.yaml").replace("VERSION", tagOf(build)));
}

export function makeImage(build: Build, processor: Processor): void {
  const folder = join(build.work, `image-${processor}`);
  const root = join(folder, "root");
  const layer = join(folder, "layer.tar");
  const layout = join(folder, "layout");
  putBase(build, processor, root);
  putServer(build, processor, root);
  runTar(build, root, ["--mode=a+rX,go-w", "-cf", layer, "etc", "usr", "var", "bin", "lib", "lib64"]);
  runTar(build, root, ["--mode=1777", "-rf", layer, "tmp"]);
  // The owner of a mounted folder, whoever that is, must be able to pass through /srv.
  runTar(build, root, ["--mode=0755", "--no-recursion", "-rf", layer, "srv"]);
  runTar(build, root, ["--mode=0700", "-rf", layer, ...volumes], user);
  const image = ["--image", `layout:${tagOf(build)}`];
  const config = {
    user: [`${user}:${user}`],
    workingdir: ["/srv/vigo"],
    volume: ["/srv/vigo"],
    // The home is the data directory, where the compiled code of vigocli does not belong.
    env: ["PATH=/usr/bin", "XDG_CACHE_HOME=/tmp"],
    entrypoint: ["/usr/bin/entrypoint"],
    cmd: ["vigosrv"],
    exposedports: ["1530/tcp", "8443/tcp"],
    label: [`org.opencontainers.image.version=${build.version}`],
  };
  const flags = Object.entries(config).flatMap(([key, values]) => values.map((value) => `--config.${key}=${value}`));
  const about = ["--os=linux", `--architecture=${architectures[processor]}`, `--created=${build.time.toISOString()}`];
  for (const words of [
    ["init", "--layout", "layout"],
    ["new", ...image],
    ["raw", "add-layer", "--no-history", ...image, layer],
    ["config", "--no-history", ...image, ...about, ...flags],
    ["gc", "--layout", "layout"],
  ]) {
    runTool(["umoci", ...words], folder);
  }
  nameImage(layout, `vigosrv:${tagOf(build)}`);
  const archive = join(build.out, `vigosrv-${build.version}-image-${processor}.tar`);
  runTar(build, layout, ["-cf", archive, ...readdirSync(layout)]);
  rmSync(folder, { recursive: true });
}

function putBase(build: Build, processor: Processor, root: string): void {
  for (const name of ["bin", "lib", "lib64"]) {
    mkdirSync(join(root, "usr", name), { recursive: true });
    symlinkSync(`usr/${name}`, join(root, name));
  }
  for (const file of basePackages(build, processor)) {
    runTool(["sh", "-c", 'dpkg-deb --fsys-tarfile "$0" | tar -x --keep-directory-symlink', file], root);
    // In an image without dpkg, vulnerability scanners read the installed packages from status.d.
    const name = runTool(["dpkg-deb", "--field", file, "Package"]).trim();
    put(join(root, "var/lib/dpkg/status.d", name), runTool(["dpkg-deb", "--field", file]));
  }
  for (const applet of applets.split(" ")) symlinkSync("busybox", join(root, "usr/bin", applet));
  for (const script of ["entrypoint", "three-bolts"]) {
    put(join(root, "usr/bin", script), sourceText(build, `image/${script}`), 0o755);
  }
  put(join(root, "etc/passwd"), `root:x:0:0::/:/bin/sh\nvigosrv:x:${user}:${user}::/srv/vigo:/bin/sh\n`);
  put(join(root, "etc/group"), `root:x:0:\nvigosrv:x:${user}:\n`);
  symlinkSync("/srv/vigo/machine-id", join(root, "etc/machine-id"));
  cpSync(join(build.out, "LICENSES"), join(root, "usr/share/doc/vigosrv/copyright"));
  for (const volume of volumes) mkdirSync(join(root, volume), { recursive: true });
}

interface Blob {
  readonly digest: string;
}

/** Writes the image's name into the layout twice: Docker reads manifest.json, containerd and Podman the index. */
function nameImage(layout: string, name: string): void {
  const pathOf = ({ digest }: Blob): string => `blobs/${digest.replace(":", "/")}`;
  const read = (path: string): unknown => JSON.parse(readFileSync(join(layout, path), "utf8"));
  const index = read("index.json") as { manifests: [Blob & { annotations: Record<string, string> }] };
  const [entry] = index.manifests;
  entry.annotations["io.containerd.image.name"] = `docker.io/library/${name}`;
  put(join(layout, "index.json"), JSON.stringify(index));
  const { config, layers } = read(pathOf(entry)) as { config: Blob; layers: Blob[] };
  const manifest = { Config: pathOf(config), RepoTags: [name], Layers: layers.map(pathOf) };
  put(join(layout, "manifest.json"), JSON.stringify([manifest]));
}
