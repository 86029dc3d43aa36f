/**
 * `npm run generate`: writes the files that are generated and committed. These are docs/schemas and docs/reference,
 * from the declarations in the source, the routes of the verbs, the coverage points of the core, the types of the
 * library, and the code for protobuf, from the .proto files. With --check it writes nothing,
 * and fails when a committed file differs from what it would write.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { coveragePointsFile, coveragePointsSource } from "./coverage-points.ts";
import { protobufFiles, protoFolders } from "./protobuf.ts";

const isCheck = process.argv.includes("--check");

// The code for protobuf comes first, and the rest is imported only then, because the rest imports that code.
for (const folder of protoFolders) put(protobufFiles(folder), join(folder, "gen"));
put(new Map([[coveragePointsFile, coveragePointsSource()]]));
await putRoutes();
await putDocuments();

/** This has to come before the documents, because making those loads vigocli, which imports the routes. */
async function putRoutes(): Promise<void> {
  const { routesSource } = await import("../../programs/admin-api/routes-source.ts");
  put(new Map([["src/programs/admin-api/gen/routes.ts", routesSource()]]));
}

async function putDocuments(): Promise<void> {
  const { documents } = await import("./documents.ts");
  const { libraryTypesFile, libraryTypesSource } = await import("./library-types.ts");
  put(documents().set(libraryTypesFile, libraryTypesSource()));
}

/** `files` are texts by path. Other files in `ownedFolder` are left over from an earlier run, and go. */
function put(files: ReadonlyMap<string, string>, ownedFolder?: string): void {
  const present = ownedFolder === undefined ? [] : readdirSync(ownedFolder).map((name) => join(ownedFolder, name));
  for (const path of new Set([...files.keys(), ...present])) {
    const text = files.get(path);
    if (existsSync(path) && readFileSync(path, "utf8") === text) continue;
    if (isCheck) {
      process.stderr.write(`generate: ${path} is not what the source gives; run npm run generate and commit it.\n`);
      process.exitCode = 1;
    } else if (text === undefined) rmSync(path);
    else {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
  }
}
