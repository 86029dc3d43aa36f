/** What the agent loads for an ordinary run; every library there costs each machine time and memory. */
import { join } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";

test("an ordinary run loads few libraries", async () => {
  const entryPoints = ["src/programs/agent/main.ts", "transports/grpc/agent-connections.ts"];
  const { metafile } = await build({
    absWorkingDir: join(import.meta.dirname, "../../../.."),
    entryPoints,
    outdir: "unwritten",
    write: false,
    ...({ bundle: true, platform: "node", packages: "external", metafile: true } as const),
  });
  const reached = new Set(entryPoints);
  for (const file of reached) {
    for (const { path, kind } of metafile.inputs[file]?.imports ?? []) if (kind !== "dynamic-import") reached.add(path);
  }
  const allowed =
    /^(?:src\/|transports\/|node:|@bufbuild\/protobuf|@noble\/|@exodus\/bytes|(?:commander|diff|ipaddr\.js|libqp|pino)$)/u;
  expect([...reached].filter((path) => !allowed.test(path))).toEqual([]);
});
