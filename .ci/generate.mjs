/**
 * Writes what is generated and committed: docs/schemas and docs/reference from the schemas and types of the source, and
 * src/core/wire/gen from src/core/wire/*.proto (Debian's protoc with the generator of node_modules).
 * With --check it writes nothing and fails when something committed differs from what it would write.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { tsImport } from "tsx/esm/api";
import { root } from "./ready.mjs";

/** Each JSON Schema with the function that makes it. */
const schemas = [
  { file: "server.schema.json", module: "../src/adapters/config/schema.ts", make: "serverJsonSchema" },
  { file: "configcrate.schema.json", module: "../src/adapters/config/stacks-schema.ts", make: "crateJsonSchema" },
  { file: "envoys.schema.json", module: "../src/adapters/config/stacks-schema.ts", make: "envoysJsonSchema" },
  { file: "scenario.schema.json", module: "../sim/scenario/grammar.ts", make: "scenarioJsonSchema" },
];

const protoDir = join(root, "src", "core", "wire");
const genDir = join(protoDir, "gen");
const isCheck = process.argv.includes("--check");
const protos = existsSync(protoDir) ? readdirSync(protoDir).filter((name) => name.endsWith(".proto")) : [];

for (const schema of schemas) await putSchema(schema);
const outputs = await tsImport("../src/packaging/generate/output-schemas.ts", import.meta.url);
putDoc("schemas", "vigocli.schema.json", outputs.vigocliSchemaText(root));
putDoc("schemas", "vigo.schema.json", outputs.vigoSchemaText(root));
const { referencePages } = await tsImport("./reference.mjs", import.meta.url);
for (const [file, text] of Object.entries(referencePages())) putDoc("reference", file, text);
if (protos.length > 0) {
  const fresh = mkdtempSync(join(tmpdir(), "vigo-proto-"));
  try {
    generate(fresh);
    if (isCheck) compare(fresh);
    else replaceBy(fresh);
  } finally {
    rmSync(fresh, { recursive: true, force: true });
  }
}

function generate(target) {
  const plugin = join(root, "node_modules", ".bin", "protoc-gen-es");
  const options = [`--plugin=protoc-gen-es=${plugin}`, `--es_out=${target}`, "--es_opt=target=ts,import_extension=ts"];
  const done = spawnSync("protoc", [`-I${protoDir}`, ...options, ...protos.sort()], {
    cwd: protoDir,
    stdio: "inherit",
  });
  if (done.error?.code === "ENOENT") {
    process.stderr.write("generate: protoc is missing; Debian's package is protobuf-compiler.\n");
  }
  if (done.status !== 0) throw new Error("protoc failed");
}

function replaceBy(fresh) {
  rmSync(genDir, { recursive: true, force: true });
  cpSync(fresh, genDir, { recursive: true });
}

function compare(fresh) {
  const committed = existsSync(genDir) ? readdirSync(genDir) : [];
  const names = new Set([...committed, ...readdirSync(fresh)]);
  const changed = [...names].filter((name) => read(join(genDir, name)) !== read(join(fresh, name)));
  if (changed.length === 0) return;
  process.stderr.write(`generate: src/core/wire/gen is not what src/core/wire/*.proto gives: ${changed.join(", ")}\n`);
  process.stderr.write("generate: run `npm run generate` and commit the result.\n");
  process.exitCode = 1;
}

async function putSchema({ file, module, make }) {
  const made = (await tsImport(module, import.meta.url))[make]();
  putDoc("schemas", file, `${JSON.stringify(made, null, 2)}\n`);
}

function putDoc(folder, file, text) {
  const path = join(root, "docs", folder, file);
  if (read(path) === text) return;
  if (!isCheck) {
    mkdirSync(join(root, "docs", folder), { recursive: true });
    writeFileSync(path, text);
    return;
  }
  process.stderr.write(`generate: docs/${folder}/${file} is not what the source gives.\n`);
  process.stderr.write("generate: run `npm run generate` and commit the result.\n");
  process.exitCode = 1;
}

function read(path) {
  return existsSync(path) ? readFileSync(path, "utf8") : null;
}
