/** The TypeScript for the .proto files, made by Debian's protoc with the generator in node_modules. */
import { mkdtempDisposableSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runTool } from "../build.ts";

/** The code for the .proto files of each of these folders goes into its `gen`. */
export const protoFolders = ["src/core/wire", "transports/grpc"];

/** The texts of the generated files, by their paths in the checkout. */
export function protobufFiles(protoFolder: string): Map<string, string> {
  const protos = readdirSync(protoFolder).filter((name) => name.endsWith(".proto"));
  using temporary = mkdtempDisposableSync(join(tmpdir(), "vigo-proto-"));
  const fresh = temporary.path;
  const plugin = `--plugin=protoc-gen-es=${join("node_modules", ".bin", "protoc-gen-es")}`;
  const output = [`--es_out=${fresh}`, "--es_opt=target=ts,import_extension=ts,erasable_syntax=true"];
  const next = "mend what it names; if protoc is missing, install Debian's protobuf-compiler";
  runTool(["protoc", `-I${protoFolder}`, plugin, ...output, ...protos.sort()], undefined, next);
  return new Map(
    readdirSync(fresh).map((name) => [join(protoFolder, "gen", name), readFileSync(join(fresh, name), "utf8")]),
  );
}
